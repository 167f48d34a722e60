"""Probes of socket options, for a real server; they leave out what depends on privileges, sysctls or the version."""
import socket
import struct
import time
from socket import IPPROTO_IP, IPPROTO_IPV6, IPPROTO_TCP, IPPROTO_UDP, SOCK_DGRAM, SOCK_STREAM, SOL_SOCKET

from loopback import listener, pair
from probing import attempt, probe, report

VALUES = (0, 1, 5, 100_000, -1)


def tried(level, names, values=VALUES, has_default=True):
    """For TCP and UDP, the default of each option, and what it reads after each value."""
    seen = []
    for kind in (SOCK_STREAM, SOCK_DGRAM):
        for name in names:
            with socket.socket(type=kind) as sock:
                seen += [name, attempt(sock.getsockopt, level, name) if has_default else None]
                for value in values:
                    seen.append(attempt(sock.setsockopt, level, name, value) or attempt(sock.getsockopt, level, name))
    return seen


@probe
def options_of_sockets():
    names = [2, 3, 4, 5, 6, 9, 10, 11, 13, 14, 15, 19, 20, 21, 28, 29, 30, 35, 38, 39, 40, 49, 60]
    return tried(SOL_SOCKET, names) + tried(SOL_SOCKET, [12, 18], (0, 1, 5))


@probe
def sizes_of_buffers():
    return tried(SOL_SOCKET, [socket.SO_SNDBUF, socket.SO_RCVBUF], (0, 1, 3000, 100_000), has_default=False)


@probe
def options_of_ip():
    return tried(IPPROTO_IP, [1, 3, 6, 7, 8, 11, 12, 13, 14, 15, 20, 21, 24, 33, 34]) + tried(
        IPPROTO_IP, [2, 10], (1, 5, 256, b"\3"), has_default=False)


@probe
def options_of_tcp_and_udp():
    # The largest value of TCP_DEFER_ACCEPT differs between kernels.
    deferral = tried(IPPROTO_TCP, [9], (0, 1, 5, 10_000, -1))
    return deferral + tried(IPPROTO_TCP, [1, 2, 3, 12, 16, 18, 27]) + tried(IPPROTO_UDP, [1, 103, 104]) + tried(
        IPPROTO_TCP, [4, 5, 6, 7], has_default=False) + tried(IPPROTO_TCP, [8, 23], (1, 5), has_default=False)


@probe
def unknown_options():
    # From 200 on, the options of IP belong to multicast routing, which not every kernel has.
    return [tried(level, [199], [1]) for level in (SOL_SOCKET, IPPROTO_IP, IPPROTO_TCP, IPPROTO_UDP, IPPROTO_IPV6, 99)]


@probe
def structured_options():
    sock, seen = socket.socket(), []
    for level, name, value in (
            (SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 7, 3)), (SOL_SOCKET, socket.SO_LINGER, bytes(8)),
            (SOL_SOCKET, socket.SO_SNDTIMEO, struct.pack("ll", 2, 500_000)),
            (SOL_SOCKET, socket.SO_SNDTIMEO, struct.pack("ll", 0, 1_000_000)), (SOL_SOCKET, socket.SO_KEEPALIVE, b"x"),
            (IPPROTO_TCP, socket.TCP_CONGESTION, b"reno"), (IPPROTO_TCP, socket.TCP_CONGESTION, b"absent"),
            (SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo"), (IPPROTO_IP, socket.IP_OPTIONS, b"")):
        seen += [attempt(sock.setsockopt, level, name, value), sock.getsockopt(level, name, 32)]
    return seen


def information(sock):
    """The state, the segment size, the unacknowledged and the selectively acknowledged packets, and the RTT."""
    time.sleep(0.06)
    return struct.unpack("B15xI4xII36xI32x", sock.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 104))


@probe
def tcp_information():
    (a, b), server = pair(), listener()
    with socket.create_connection(server.getsockname()):
        seen = [information(socket.socket())[0], information(server)]
    a.send(b"x")
    state, size, unacknowledged, _, round_trip = information(a)
    seen += [state, 30_000 < size < 65_536, unacknowledged, round_trip > 0, a.getsockopt(IPPROTO_IP, 14)]
    a.shutdown(socket.SHUT_WR)
    # It is in FIN_WAIT1 until the acknowledgement comes, which Linux may delay.
    return seen + [information(a)[0] in (4, 5), information(b)[0]]


report()
