// Command image packs the program into an OCI image that holds nothing else but
// Mozilla's root certificates, as an archive that `docker load` and `podman load`
// read. The same program, name and time make the same bytes.
//
//	image PROGRAM NAME:TAG ARCHIVE
package main

import (
	"archive/tar"
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strconv"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	user     = 65532 // as in other images without a user database
	stateDir = "/var/lib/flowhound"

	programFile = "usr/bin/flowhound"
	rootsFile   = "etc/ssl/certs/ca-certificates.crt" // where crypto/x509 looks first
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 3 {
		return errors.New("want PROGRAM NAME:TAG ARCHIVE")
	}
	program, err := os.ReadFile(args[0])
	if err != nil {
		return err
	}
	ref, err := name.NewTag(args[1])
	if err != nil {
		return err
	}
	seconds, err := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64)
	if err != nil {
		return fmt.Errorf("SOURCE_DATE_EPOCH: %w", err)
	}
	image, err := build(program, time.Unix(seconds, 0).UTC())
	if err != nil {
		return err
	}
	return tarball.WriteToFile(args[2], ref, image)
}

// build returns an image with one layer: the program, the root certificates and the state directory.
func build(program []byte, date time.Time) (v1.Image, error) {
	base, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS:           "linux",
		Architecture: runtime.GOARCH,
		Created:      v1.Time{Time: date},
		RootFS:       v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Entrypoint: []string{"/usr/bin/flowhound"},
			Cmd:        []string{"run"},
			User:       fmt.Sprintf("%d:%d", user, user),
			Env:        []string{"PATH=/usr/bin", "FLOWHOUND_STATE_DIR=" + stateDir},
			Volumes:    map[string]struct{}{stateDir: {}},
		},
	})
	if err != nil {
		return nil, err
	}
	files, err := archive(program, date)
	if err != nil {
		return nil, err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(files)), nil
	})
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(base, layer)
}

// archive returns the files of the layer as tar(5) has them.
func archive(program []byte, date time.Time) ([]byte, error) {
	contents := map[string][]byte{programFile: program, rootsFile: rootCertificates()}
	var files bytes.Buffer
	w := tar.NewWriter(&files)
	for _, h := range []tar.Header{
		// Engines make directories that are missing here readable for root only.
		{Name: "etc/", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: "etc/ssl/", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: "etc/ssl/certs/", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: "usr/", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: "usr/bin/", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: "var/", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: "var/lib/", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: rootsFile, Mode: 0o644},
		{Name: programFile, Mode: 0o755},
		{Name: stateDir[1:] + "/", Typeflag: tar.TypeDir, Mode: 0o700, Uid: user, Gid: user},
	} {
		h.ModTime = date
		h.Size = int64(len(contents[h.Name]))
		if err := w.WriteHeader(&h); err != nil {
			return nil, err
		}
		if _, err := w.Write(contents[h.Name]); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return files.Bytes(), nil
}

// rootCertificates returns Mozilla's roots for TLS servers in PEM format. They come from a Go
// module, so that the image does not depend on the machine that builds it.
func rootCertificates() []byte {
	var roots []byte
	for root := range bundle.Roots() {
		if root.Constraint != nil {
			continue // distrusted after a date, which PEM cannot express
		}
		block := pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}
		roots = append(roots, pem.EncodeToMemory(&block)...)
	}
	return roots
}
