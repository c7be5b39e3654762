"""Exports NetFlow v5 to the local collector: a host's web visits, and its unanswered Telnet probes."""
import random
import socket
import struct
import sys
import time

UPTIME_MS = 600_000
SYN, SESSION = 0x02, 0x1B
PER_PACKET = 30


def record(src, dst, src_port, dst_port, packets, octets, flags):
    when = UPTIME_MS - 1000
    return struct.pack("!4s4s8x4I2HxBB9x", src, dst, packets, octets, when, when, src_port, dst_port, flags, socket.IPPROTO_TCP)


random.seed(sys.argv[1])
host = socket.inet_aton(sys.argv[1])
records = []
for i in range(150):  # replies show that the router exports both directions
    server = bytes([192, 0, 2, 1 + i])
    records.append(record(host, server, 40000 + i, 443, 10, 1500, SESSION))
    records.append(record(server, host, 443, 40000 + i, 20, 25000, SESSION))
for i in range(1500):
    target = bytes([random.randrange(32, 96)]) + random.randbytes(3)
    records.append(record(host, target, 50000 + i, 23, 1, 40, SYN))

out = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
for first in range(0, len(records), PER_PACKET):
    header = struct.pack("!2H4I4x", 5, PER_PACKET, UPTIME_MS, int(time.time()), 0, first)
    out.sendto(header + b"".join(records[first : first + PER_PACKET]), ("127.0.0.1", 2055))
