package kea

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/subscribers"
)

const (
	// The sub-options of DHCPv4's option 82 (RFC 3046 §3).
	subOptionCircuitID = 1
	subOptionRemoteID  = 2
	// The options of a DHCPv6 relay (RFC 8415 §21.18, RFC 4649 §3).
	optionInterfaceID = 18
	optionRemoteID    = 37
	// enterpriseSize is the vendor's number before the remote-id of DHCPv6, in bytes. DHCPv4 has none.
	enterpriseSize = 4
)

// extendedInfo is what store-extended-info puts into a lease's user_context.
type extendedInfo struct {
	ISC struct {
		// Agent is option 82: up to Kea 2.2 its sub-options in hex, then an object that has them.
		Agent any `json:"relay-agent-info"`
		// The relays of DHCPv6, from the server towards the client.
		Relays    []relay `json:"relay-info"`
		OldRelays []relay `json:"relays"` // up to Kea 2.2
	} `json:"ISC"`
}

type relay struct {
	Options string `json:"options"` // in hex
}

// relayName returns the name by RemoteID or CircuitID, "" if the user context has no such id.
func relayName(context []byte, name string) string {
	var info extendedInfo
	if json.Unmarshal(context, &info) != nil {
		return ""
	}
	if info.ISC.Agent != nil {
		return idName(agentID(info.ISC.Agent, name))
	}
	// The relay nearest to the client knows the line; the others know only the next relay.
	for _, r := range slices.Backward(slices.Concat(info.ISC.OldRelays, info.ISC.Relays)) {
		if id := r.id(name); len(id) > 0 {
			return idName(id)
		}
	}
	return ""
}

func agentID(agent any, name string) []byte {
	if object, ok := agent.(map[string]any); ok {
		agent = object["sub-options"]
	}
	subOptions, _ := agent.(string)
	if name == CircuitID {
		return findOption(fromHex(subOptions), 1, subOptionCircuitID)
	}
	return findOption(fromHex(subOptions), 1, subOptionRemoteID)
}

func (r relay) id(name string) []byte {
	if name == CircuitID {
		return findOption(fromHex(r.Options), 2, optionInterfaceID)
	}
	id := findOption(fromHex(r.Options), 2, optionRemoteID)
	return id[min(enterpriseSize, len(id)):]
}

// findOption returns the value of an option, nil if there is none. Code and length have width bytes each.
func findOption(options []byte, width, code int) []byte {
	field := func(b []byte) int {
		if width == 1 {
			return int(b[0])
		}
		return int(binary.BigEndian.Uint16(b))
	}
	for len(options) >= 2*width {
		size, rest := field(options[width:]), options[2*width:]
		if size > len(rest) {
			return nil
		}
		if field(options) == code {
			return rest[:size]
		}
		options = rest[size:]
	}
	return nil
}

// fromHex returns the bytes of a text such as 0x01AB, nil if it is none.
func fromHex(text string) []byte {
	b, err := hex.DecodeString(strings.TrimPrefix(text, "0x"))
	if err != nil {
		return nil
	}
	return b
}

// hardwareName returns the name by HWAddress, "" if the cell has none.
func hardwareName(cell string) string {
	return hexName(fromHex(strings.ReplaceAll(cell, ":", "")))
}

// idName returns an id as text if it is printable ASCII, and otherwise in hex.
func idName(id []byte) string {
	isBinary := slices.ContainsFunc(id, func(c byte) bool { return c < ' ' || c > '~' })
	if isBinary {
		return hexName(id)
	}
	return fitting(string(bytes.TrimSpace(id)))
}

// hexName returns an id in the form 00:1a:2b. One of only zeros is a placeholder, and names nobody.
func hexName(id []byte) string {
	if len(bytes.Trim(id, "\x00")) == 0 {
		return ""
	}
	var text []byte
	for i := range id {
		text = append(text, ':')
		text = hex.AppendEncode(text, id[i:i+1])
	}
	return fitting(string(text[1:]))
}

// fitting returns "" for a name that is too long: cut short, it could be another line's.
func fitting(name string) string {
	if len(name) > subscribers.MaxText {
		return ""
	}
	return name
}
