//go:build !linux

package radius

import "net"

func tune(conn *net.UDPConn) { _ = conn.SetReadBuffer(receiveBuffer) } // the server works with less

func replyControl([]byte) []byte { return nil }
