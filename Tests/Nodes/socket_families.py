"""Probes of IPv6, netlink and interfaces, for a real server; they look only at loopback, which every machine has."""
import ctypes
import fcntl
import itertools
import os
import socket
import struct
from socket import AF_INET, AF_INET6, AF_NETLINK, IPPROTO_IP, IPPROTO_IPV6, SOCK_DGRAM, SOCK_STREAM, SOL_SOCKET

from loopback import events
from probing import attempt, call, probe, report, room

# The family, the address, and whether the socket is for IPv6 only.
BINDINGS = [(AF_INET, "", 0), (AF_INET, "127.0.0.1", 0), (AF_INET6, "::", 0), (AF_INET6, "::", 1), (AF_INET6, "::1", 0),
            (AF_INET6, "::ffff:127.0.0.1", 0), (AF_INET6, "::ffff:127.0.0.2", 0), (AF_INET6, "::ffff:0.0.0.0", 0)]
REQUEST, ACKNOWLEDGE, DUMP = 1, 4, 0x300


def made(family, kind=SOCK_STREAM, only=0):
    sock = socket.socket(family, kind)
    if family == AF_INET6:
        sock.setsockopt(IPPROTO_IPV6, socket.IPV6_V6ONLY, only)
    return sock


def bound(family, host, only=0, kind=SOCK_STREAM):
    sock = made(family, kind, only)
    sock.bind((host, 0))
    return sock, sock.getsockname()[1]


@probe
def ports_of_two_families():
    seen = []
    for kind, binding in itertools.product((SOCK_STREAM, SOCK_DGRAM), BINDINGS):
        first, port = bound(*binding, kind)
        seen.append([attempt(made(family, kind, only).bind, (host, port)) is None for family, host, only in BINDINGS])
        first.close()
    return seen


@probe
def connections_of_two_families():
    seen = []
    targets = [(AF_INET, "127.0.0.1"), (AF_INET6, "::1"), (AF_INET6, "::"), (AF_INET6, "::ffff:127.0.0.1")]
    for binding, (family, host) in itertools.product(BINDINGS, targets):
        (server, port), client = bound(*binding), made(family)
        server.listen()
        error = attempt(client.connect, (host, port))
        if not error:
            accepted, peer = server.accept()
            client.send(b"x")
            seen += [peer[0], accepted.getsockname()[0], client.getsockname()[0], client.getpeername()[0],
                     accepted.recv(1), accepted.getsockopt(SOL_SOCKET, socket.SO_DOMAIN)]
        seen.append(error)
    return seen


@probe
def mistakes_with_ipv6():
    (sock, port), old = bound(AF_INET6, "::1"), struct.pack("H14x", AF_INET)
    fresh = made(AF_INET6)
    return [sock.getsockopt(IPPROTO_IPV6, socket.IPV6_V6ONLY), fresh.getsockname(),
            attempt(sock.setsockopt, IPPROTO_IPV6, socket.IPV6_V6ONLY, 0), attempt(fresh.bind, ("2001:db8::1", 0)),
            call(49, fresh.fileno(), old, 16), call(42, fresh.fileno(), old, 16),
            attempt(made(AF_INET6, only=1).bind, ("::ffff:127.0.0.1", 0)),
            attempt(made(AF_INET6, only=1).connect, ("::ffff:127.0.0.1", port)),
            [attempt(made(AF_INET6, SOCK_DGRAM).sendto, bytes(size), ("::1", port)) for size in (65_527, 65_528)]]


@probe
def options_of_ipv6():
    seen = []
    for kind, name in itertools.product((SOCK_STREAM, SOCK_DGRAM), (16, 18, 19, 23, 25, 26, 49, 51, 62, 66, 67, 199)):
        sock = made(AF_INET6, kind)
        for value in (0, 1, 5, 256):
            seen.append(attempt(sock.setsockopt, IPPROTO_IPV6, name, value) or sock.getsockopt(IPPROTO_IPV6, name))
    return seen


@probe
def connecting_a_datagram_socket_anew():
    """This is how `getaddrinfo` sorts addresses."""
    sock, seen = made(AF_INET6, SOCK_DGRAM), []
    for address in (struct.pack("H2s4x15xB4x", AF_INET6, b"\0\t", 1), bytes(16),
                    struct.pack("H2s4s8x", AF_INET, b"\0\t", b"\x7f\0\0\1"), bytes(16)):
        seen += [call(42, sock.fileno(), address, len(address)), sock.getsockname()[0], sock.getsockname()[1] > 0]
    return seen


@probe
def headers_of_datagrams():
    (server, port), seen = bound(AF_INET6, "::", kind=SOCK_DGRAM), []
    for level, name in [(IPPROTO_IPV6, 49), (IPPROTO_IPV6, 51), (IPPROTO_IPV6, 66), (IPPROTO_IP, 8), (IPPROTO_IP, 13)]:
        server.setsockopt(level, name, 1)
    for space in (0, 18, 40, 60, 200):
        made(AF_INET6, SOCK_DGRAM).sendmsg([b"x"], [(IPPROTO_IPV6, 52, struct.pack("i", 7))], 0, ("::1", port))
        source = struct.pack("i4s4x", 0, socket.inet_aton("127.0.0.3"))
        made(AF_INET, SOCK_DGRAM).sendmsg([b"y"], [(IPPROTO_IP, 8, source)], 0, ("127.0.0.2", port))
        for _ in range(2):
            *received, sender = server.recvmsg(9, space)
            seen += [received, sender[0]]
    return seen


def ask(kind, flags, body):
    """The type, flags and body of each reply."""
    with socket.socket(AF_NETLINK, socket.SOCK_RAW) as sock:
        sock.send(struct.pack("IHHII", 16 + len(body), kind, flags, 77, 0) + body)
        replies = []
        while events(sock)[0] & 1:
            data = sock.recv(sock.recv_into(bytearray(1), 1, socket.MSG_PEEK | socket.MSG_TRUNC))
            while data:
                length, kind, flags, sequence, port = struct.unpack_from("IHHII", data)
                assert (sequence, port) == (77, sock.getsockname()[0])
                replies.append((kind, flags, data[16:length]))
                data = data[length + 3 & ~3:]
        return replies


def attributes(data, *wanted):
    found = {}
    while data:
        length, kind = struct.unpack_from("HH", data)
        found[kind], data = data[4:length], data[length + 3 & ~3:]
    return [found.get(kind) for kind in wanted]


@probe
def ports_of_netlink():
    first, second = (socket.socket(AF_NETLINK, socket.SOCK_DGRAM) for _ in range(2))
    seen = [first.getsockname(), first.bind((0, 1)), first.getsockname() == (os.getpid(), 1), first.getpeername()]
    return seen + [attempt(second.bind, (os.getpid(), 0)), second.bind((0, 0)), second.getsockname()[0] > 1 << 31,
                   attempt(second.recv, 1, socket.MSG_DONTWAIT), second.getsockopt(SOL_SOCKET, socket.SO_TYPE)]


@probe
def links_by_netlink():
    dump, one = ask(18, REQUEST | DUMP, bytes(16)), ask(18, REQUEST | ACKNOWLEDGE, struct.pack("4xi8x", 1))
    absent = ask(18, REQUEST, struct.pack("4xi8x", 999))
    return [(kind, flags, body[:16], attributes(body[16:], 1, 3, 4, 16)) for kind, flags, body in (dump[0], one[0])] + [
        dump[-1], one[1], absent]


@probe
def addresses_and_routes_by_netlink():
    addresses = [(kind, body[:8], attributes(body[8:], 1, 2, 3)) for family in (0, AF_INET, AF_INET6)
                 for kind, _, body in ask(22, REQUEST | DUMP, struct.pack("B7x", family)) if body[4:8] == b"\1\0\0\0"]
    (kind, _, body), = ask(26, REQUEST, struct.pack("BB10xHH4s", AF_INET, 32, 8, 1, b"\x7f\0\0\1"))
    return addresses + [kind, body[7], attributes(body[12:], 1, 4, 7), socket.if_nameindex()[0]]


@probe
def interfaces_by_ioctl():
    seen, entries = [], room("4000x")
    for sock in (socket.socket(), socket.socket(socket.AF_UNIX)):
        seen += [attempt(fcntl.ioctl, sock, request, name.ljust(40, b"\0"))
                 for request in (0x8913, 0x891d, 0x8921, 0x8927, 0x8933) for name in (b"lo", b"absent")]
    sock = socket.socket()
    seen += [fcntl.ioctl(sock, request, b"lo".ljust(40, b"\0")) for request in (0x8915, 0x8919, 0x891b)]
    size = fcntl.ioctl(sock, 0x8912, struct.pack("iP", 50, ctypes.addressof(entries)))[:4]
    return seen + [size, entries.raw[:41], socket.if_indextoname(1),
                   attempt(fcntl.ioctl, os.pipe()[0], 0x8933, bytes(40))]


report()
