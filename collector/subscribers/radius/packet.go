package radius

import (
	"crypto/hmac"
	"crypto/md5"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"layeh.com/radius"
)

var errSecret = errors.New("the authenticator does not match the shared secret")

// request reads a datagram, and returns its record and the response to it. The error is errSecret
// for a packet that is not authentic, and holds nothing of a subscriber.
func (d *decoder) request(datagram, secret []byte, source netip.Addr, arrival time.Time) (record, []byte, error) {
	packet, err := radius.Parse(datagram, secret)
	if err != nil {
		return record{}, nil, err
	}
	// Bytes beyond the Length field are padding (RFC 2866 §3).
	datagram = datagram[:binary.BigEndian.Uint16(datagram[2:])]

	switch packet.Code {
	case radius.CodeStatusServer:
		response, err := answerStatus(packet)
		return record{}, response, err
	case radius.CodeAccountingRequest:
		if !radius.IsAuthenticRequest(datagram, secret) {
			return record{}, nil, errSecret
		}
	default:
		return record{}, nil, fmt.Errorf("%v, want Accounting-Request", packet.Code)
	}

	r, err := d.decode(packet.Attributes, source, arrival)
	if err != nil {
		return record{}, nil, err
	}
	response, err := responseTo(packet).Encode()
	return r, response, err
}

// responseTo returns an Accounting-Response with the request's Proxy-State (RFC 2865 §5.33).
func responseTo(request *radius.Packet) *radius.Packet {
	response := request.Response(radius.CodeAccountingResponse)
	for _, a := range request.Attributes {
		if a.Type == typeProxyState {
			response.Attributes = append(response.Attributes, a)
		}
	}
	return response
}

// answerStatus returns the response to a Status-Server, whose only proof of origin is its
// Message-Authenticator (RFC 5997 §3).
func answerStatus(request *radius.Packet) ([]byte, error) {
	got := request.Get(typeMessageAuthenticator)
	if len(got) != md5.Size {
		return nil, errors.New("no Message-Authenticator in Status-Server")
	}
	if err := sign(request); err != nil {
		return nil, err
	}
	if !hmac.Equal(got, request.Get(typeMessageAuthenticator)) {
		return nil, errSecret
	}
	response := responseTo(request)
	if err := sign(response); err != nil {
		return nil, err
	}
	return response.Encode()
}

// sign sets the Message-Authenticator of a packet (RFC 3579 §3.2).
func sign(p *radius.Packet) error {
	p.Set(typeMessageAuthenticator, make([]byte, md5.Size))
	b, err := p.MarshalBinary()
	if err != nil {
		return err
	}
	mac := hmac.New(md5.New, p.Secret)
	mac.Write(b)
	p.Set(typeMessageAuthenticator, mac.Sum(nil))
	return nil
}
