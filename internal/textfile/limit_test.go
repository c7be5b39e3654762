package textfile

import (
	"io"
	"testing"
)

func TestLimit(t *testing.T) {
	const limit = 1 << 20
	for _, size := range []int64{0, limit - 1, limit, limit + 1, 3 * limit} {
		r := Limit(io.LimitReader(zeros{}, size), limit)
		n, err := io.Copy(io.Discard, r)
		_, again := r.Read(make([]byte, 1))
		if n != min(size, limit) || (err != nil) != (size > limit) || (again != io.EOF) != (size > limit) {
			t.Errorf("%d bytes: got %d, %v, and then %v", size, n, err, again)
		}
	}
}
