package seeds

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/netip"
)

// isJSON reports whether a list that begins so is JSON, and no IPv6 address in brackets.
func isJSON(begin []byte) bool {
	begin = bytes.TrimSpace(begin)
	return len(begin) > 0 && (begin[0] == '{' || begin[0] == '[' && (len(begin) == 1 || bytes.IndexByte([]byte(" \r\n\t\"{[]"), begin[1]) >= 0))
}

// json reads one JSON value or several: each address in a list or as a key, and of an
// object the first value that is one, for the others tell more of it.
func (p *parsed) json(r io.Reader) error {
	text, err := io.ReadAll(r)
	if err != nil {
		p.line = 1 + bytes.Count(text, []byte("\n"))
		return err
	}
	d := json.NewDecoder(bytes.NewReader(text))
	for err == nil {
		err = p.value(d, text, 0)
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	p.line = 1 + bytes.Count(text[:d.InputOffset()], []byte("\n"))
	return err
}

// deepest bounds how far values are within others.
const deepest = 100

// value reads the next value, if it is no string that an object tells.
func (p *parsed) value(d *json.Decoder, text []byte, depth int) error {
	token, err := d.Token()
	if err != nil {
		return err
	}
	return p.token(d, text, token, depth)
}

func (p *parsed) token(d *json.Decoder, text []byte, token json.Token, depth int) error {
	switch token := token.(type) {
	case json.Delim:
		if depth == deepest {
			return errors.New("JSON with too many values within others")
		}
		if token == '{' {
			return p.object(d, text, depth+1)
		}
		for d.More() {
			if err := p.value(d, text, depth+1); err != nil {
				return unfinished(err)
			}
		}
		_, err := d.Token()
		return unfinished(err)
	case string:
		_, err := p.string(d, text, token)
		return err
	}
	return nil
}

func (p *parsed) object(d *json.Decoder, text []byte, depth int) error {
	found := false
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return unfinished(err)
		}
		if name, ok := key.(string); ok {
			if list, err := only(name); err == nil {
				if err := p.add(list); err != nil {
					return err
				}
			}
		}
		value, err := d.Token()
		if err != nil {
			return unfinished(err)
		}
		if s, ok := value.(string); ok && !found {
			found, err = p.string(d, text, s)
		} else if !ok {
			err = p.token(d, text, value, depth)
		}
		if err != nil {
			return err
		}
	}
	_, err := d.Token()
	return unfinished(err)
}

// string takes a text if it is an address.
func (p *parsed) string(d *json.Decoder, text []byte, s string) (found bool, err error) {
	list, err := only(s)
	switch {
	case err == nil:
		return true, p.add(list)
	case err != errNoAddress:
		if p.bad == 0 {
			p.line = 1 + bytes.Count(text[:d.InputOffset()], []byte("\n"))
		}
		p.fault(err)
	}
	return false, nil
}

// only returns the address that a text is, with a port perhaps: a sentence with an address
// in it is an error message.
func only(s string) ([]netip.Prefix, error) {
	words := splitWords(s)
	if len(words) == 0 {
		return nil, errNoAddress
	}
	list, used, err := read(words)
	if len(words) > used+1 {
		return nil, errNoAddress
	}
	return list, err
}

// unfinished says that a file ends within a value.
func unfinished(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
