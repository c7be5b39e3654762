// Package asn looks up the autonomous system of an address in a local file in the MaxMind DB format
// (maxmind.github.io/MaxMind-DB). It reads the layouts of GeoLite2-ASN, GeoIP2-ISP, DB-IP and IPinfo.
package asn

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"runtime/debug"
	"strconv"
	"strings"

	"github.com/oschwald/maxminddb-golang/v2"
)

// System is an autonomous system. Either field is zero if the database lacks it.
type System struct {
	Number uint32
	Owner  string // the organisation
}

// String returns "AS64500 Example", without the parts that are not known.
func (s System) String() string {
	if s.Number == 0 {
		return s.Owner
	}
	return strings.TrimSpace(fmt.Sprintf("AS%d %s", s.Number, s.Owner))
}

// Database is an open file. It is mapped into memory, so opening it for one request is cheap. No error
// of it has an address. Its methods are safe for concurrent use until Close.
type Database struct {
	path   string
	reader *maxminddb.Reader
}

// Open opens the database at a path. It reads only the metadata: [Check] reads the rest.
func Open(path string) (*Database, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() { // opening a pipe would block
		return nil, fmt.Errorf("%s: not a regular file", path)
	}
	d := &Database{path: path}
	err = d.read(func() (err error) {
		d.reader, err = maxminddb.Open(path)
		return err
	})
	if err != nil {
		return nil, err
	}
	return d, nil
}

// Close releases the file.
func (d *Database) Close() {
	_ = d.reader.Close() // nothing was written
}

// Lookup returns the system of an address, which is zero if the database has no entry for it.
func (d *Database) Lookup(a netip.Addr) (System, error) {
	a = a.Unmap()
	lacksFamily := a.Is6() && d.reader.Metadata.IPVersion == 4
	if !a.IsValid() || lacksFamily {
		return System{}, nil
	}
	var r record
	if err := d.read(func() error { return d.reader.Lookup(a).Decode(&r) }); err != nil {
		return System{}, err
	}
	return r.system(), nil
}

// Check reads all entries of the database at a path. It reports a damaged file, and a database of
// something else, such as cities.
func Check(path string) error {
	d, err := Open(path)
	if err != nil {
		return err
	}
	defer d.Close()
	var hasSystems bool
	err = d.read(func() (err error) {
		hasSystems, err = d.decodeAll()
		return err
	})
	if err != nil {
		return err
	}
	if !hasSystems {
		return fmt.Errorf("%s: the database %q has no autonomous systems: want one such as GeoLite2-ASN", path, d.reader.Metadata.DatabaseType)
	}
	return nil
}

// decodeAll decodes each record once. The library's Verify is stricter than a lookup: it refuses a
// file without a description.
func (d *Database) decodeAll() (hasSystems bool, err error) {
	decoded := map[uintptr]bool{}
	for network := range d.reader.Networks() {
		if err := network.Err(); err != nil {
			return false, err
		}
		if decoded[network.Offset()] {
			continue
		}
		decoded[network.Offset()] = true
		var r record
		if err := network.Decode(&r); err != nil {
			return false, err
		}
		hasSystems = hasSystems || r.system() != System{}
	}
	return hasSystems, nil
}

// read calls f, which reads the mapped file. An update that overwrites the file in place truncates it
// first, and a read of the lost pages would end the process with SIGBUS.
func (d *Database) read(f func() error) (err error) {
	before := debug.SetPanicOnFault(true)
	defer debug.SetPanicOnFault(before)
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case interface{ Addr() uintptr }: // a memory fault
			err = fmt.Errorf("%s: the file was truncated while it was read", d.path)
		default:
			panic(cause)
		}
	}()
	err = f()
	if err == nil || errors.Is(err, os.ErrPermission) { // which has the path
		return err
	}
	return fmt.Errorf("%s: damaged, or not a MaxMind DB file: %w", d.path, err)
}

// record has the fields of all layouts.
type record struct {
	// MaxMind and DB-IP.
	Number       uint32 `maxminddb:"autonomous_system_number"`
	Organisation string `maxminddb:"autonomous_system_organization"`
	Provider     string `maxminddb:"isp"`

	// IPinfo. Other vendors use these keys for values of other types.
	ASN    any `maxminddb:"asn"`     // "AS64500"
	ASName any `maxminddb:"as_name"` // in its Lite database
	Name   any `maxminddb:"name"`    // in its ASN database
}

func (r record) system() System {
	s := System{Number: r.Number, Owner: cmp.Or(r.Provider, r.Organisation)}
	if s != (System{}) {
		return s
	}
	digits := strings.TrimPrefix(fmt.Sprint(r.ASN), "AS")
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return System{}
	}
	asName, _ := r.ASName.(string)
	name, _ := r.Name.(string)
	return System{Number: uint32(number), Owner: cmp.Or(asName, name)}
}
