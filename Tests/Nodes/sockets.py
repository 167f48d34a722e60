"""Makes socket calls on loopback and prints what it sees, so that Linux and the supervisor can be compared."""
import fcntl
import os
import select
import signal
import socket
import struct
import tempfile
import termios
import threading
import time

from loopback import error_of, events, listener, pair
from probing import attempt, call, probe, report, room


def closed_port():
    with listener() as server:
        return server.getsockname()


@probe
def unconnected():
    sock = socket.socket()
    return [events(sock), attempt(sock.recv, 1), attempt(sock.send, b"x"), attempt(sock.getpeername),
            sock.getsockname(), attempt(sock.shutdown, 2), attempt(sock.accept)]


@probe
def binding():
    server, other = listener(), socket.socket()
    return [attempt(other.bind, server.getsockname()), attempt(server.bind, ("127.0.0.1", 0)),
            attempt(other.bind, ("192.0.2.1", 0)), server.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN)]


@probe
def refused():
    blocking, other = socket.socket(), socket.socket()
    other.setblocking(False)
    return [attempt(blocking.connect, closed_port()), attempt(other.connect, closed_port()), events(other),
            error_of(other), error_of(other)]


@probe
def connecting():
    server, sock = listener(), socket.socket()
    sock.setblocking(False)
    address = server.getsockname()
    return [events(server), attempt(sock.connect, address), events(sock), events(server), error_of(sock),
            attempt(sock.connect, address), attempt(sock.connect, address), server.accept()[1] == sock.getsockname()]


@probe
def reading():
    a, b = pair()
    a.sendmsg([b"ab", b"cde"])
    return [events(b), struct.unpack("i", fcntl.ioctl(b, termios.FIONREAD, b"1234")), b.recv(2, socket.MSG_PEEK),
            b.recvfrom(1), b.recvmsg(2), os.read(b.fileno(), 9), attempt(b.recv, 1, socket.MSG_DONTWAIT)]


@probe
def urgent_data():
    def state(sock):
        marks = [struct.unpack("i", fcntl.ioctl(sock, request, b"1234")) for request in (0x8905, termios.FIONREAD)]
        return [list(map(len, select.select([sock], [], [sock], 0))), marks]

    seen = []
    for inline, takes in (0, True), (0, False), (1, True):
        a, b = pair()
        a.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        b.setsockopt(socket.SOL_SOCKET, socket.SO_OOBINLINE, inline)
        b.setblocking(False)
        seen += [attempt(b.recv, 1, socket.MSG_OOB), a.send(b"ab!", socket.MSG_OOB), a.send(b"cd"), state(b)]
        if takes:
            seen += [attempt(b.recv, 9, socket.MSG_OOB | flag) for flag in (socket.MSG_PEEK, 0, 0)]
        seen += [state(b), b.recv(9), state(b), b.recv(9, socket.MSG_PEEK), b.recv(9), state(b)]
        seen += [a.send(b"?", socket.MSG_OOB), state(b), attempt(b.recvmsg, 9, 0, socket.MSG_OOB), attempt(b.recv, 9)]
    return seen


@probe
def half_close():
    a, b = pair()
    a.send(b"x")
    a.shutdown(socket.SHUT_WR)
    seen = [events(a), events(b), b.recv(9), b.recv(9), attempt(a.send, b"y"), b.send(b"z"), a.recv(9)]
    b.close()
    return seen + [events(a), a.recv(9)]


@probe
def write_after_close():
    a, b = pair()
    b.close()
    return [events(a), a.send(b"x"), events(a), attempt(a.send, b"x"), attempt(a.recv, 1), attempt(a.getpeername)]


@probe
def close_with_unread_data():
    a, b = pair()
    a.send(b"x")
    b.send(b"y")
    events(b)
    b.close()
    return [events(a), attempt(a.recv, 1), attempt(a.recv, 1), attempt(a.recv, 1), events(a), attempt(a.send, b"x")]


@probe
def linger():
    a, b = pair()
    b.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    b.close()
    return [events(a), attempt(a.send, b"x"), attempt(a.send, b"x")]


@probe
def listener_closes():
    server = listener()
    sock = socket.create_connection(server.getsockname())
    server.close()
    return [events(sock), attempt(sock.recv, 1)]


@probe
def sigpipe():
    caught = []
    signal.signal(signal.SIGPIPE, lambda *_: caught.append(1))
    a, _ = pair()
    a.shutdown(socket.SHUT_WR)
    return [attempt(a.send, b"x", socket.MSG_NOSIGNAL), len(caught), attempt(a.send, b"x"), len(caught)]


@probe
def timeouts():
    a, _ = pair()
    a.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 100_000))
    start = time.monotonic()
    return [attempt(a.recv, 1), time.monotonic() - start >= 0.099]


@probe
def back_pressure():
    a, b = pair()
    a.setblocking(False)
    sent = 0
    while isinstance(count := attempt(a.send, bytes(100_000)), int):
        sent += count
    received = 0
    while received < sent:
        received += len(b.recv(1 << 20))
    return [count, received == sent, events(a)]


@probe
def long_blocking_write():
    (a, b), data = pair(), os.urandom(20 << 20)
    threading.Thread(target=lambda: (a.send(data), a.close())).start()
    return b.makefile("rb").read() == data


@probe
def wait_all():
    a, b = pair()
    a.send(b"ab")
    threading.Timer(0.05, a.send, [b"cd"]).start()
    seen = [b.recv(4, socket.MSG_WAITALL)]
    threading.Thread(target=a.sendall, args=[bytes(3 << 20) + b"end"]).start()
    seen.append(len(b.recv(3 << 20, socket.MSG_WAITALL)))
    b.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 300_000))
    return seen + [b.recv(10, socket.MSG_WAITALL)]


@probe
def epoll_modes():
    seen = []
    for mode in (0, select.EPOLLET, select.EPOLLONESHOT):
        (a, b), epoll = pair(), select.epoll()
        epoll.register(b, select.EPOLLIN | mode)
        for data in (b"", b"x", b"", b"y"):
            a.send(data)
            time.sleep(0.02)
            seen.append(len(epoll.poll(0)))
    return seen


@probe
def epoll_interests():
    (a, b), (reading, writing), epoll, outer = pair(), os.pipe(), select.epoll(), select.epoll()
    epoll.register(b, select.EPOLLIN)
    epoll.register(reading, select.EPOLLIN)
    outer.register(epoll, select.EPOLLIN)
    seen = [attempt(epoll.register, b), attempt(epoll.modify, a, 1), attempt(epoll.register, outer),
            len(outer.poll(0))]
    a.send(b"x")
    os.write(writing, b"x")
    seen += [events(epoll), len(outer.poll(0)), len(epoll.poll(0))]
    b.close()
    return seen + [len(epoll.poll(0))]


@probe
def epoll_reports_in_the_order_of_adding():
    pairs, epoll = [pair() for _ in range(4)], select.epoll()
    numbers = [b.fileno() for _, b in pairs]
    for a, _ in pairs:
        a.send(b"x")
    time.sleep(0.02)
    epoll.register(numbers[1], select.EPOLLPRI)
    for place in 2, 0, 3:
        epoll.register(numbers[place], select.EPOLLIN)
    for place in 1, 2:
        epoll.modify(numbers[place], select.EPOLLIN)
    return [numbers.index(number) for number, _ in epoll.poll(0)]


@probe
def last_descriptor_closes():
    a, b = pair()
    copy = b.dup()
    child = os.fork()
    if child == 0:
        time.sleep(0.5)
        os._exit(0)
    b.close()
    copy.close()
    before = events(a)
    os.waitpid(child, 0)
    return [before, events(a)]


@probe
def datagrams():
    a, b = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM)
    b.bind(("127.0.0.1", 0))
    seen = [attempt(a.send, b"x"), a.sendto(b"abc", b.getsockname()), a.sendto(b"", b.getsockname()), events(b),
            b.recvmsg(2)[:3], b.recvfrom(9)[1][1] == a.getsockname()[1],
            attempt(a.sendto, bytes(65_508), b.getsockname())]
    a.connect(b.getsockname())
    b.close()
    return seen + [a.send(b"x"), events(a), attempt(a.recv, 1)]


@probe
def send_file():
    a, b = pair()
    with tempfile.TemporaryFile() as file:
        file.write(b"0123456789")
        file.flush()
        return [os.sendfile(a.fileno(), file.fileno(), 3, 4), b.recv(9)]


@probe
def unix_sockets():
    with tempfile.TemporaryDirectory() as folder:
        server, sock = socket.socket(socket.AF_UNIX), socket.socket(socket.AF_UNIX)
        server.bind(f"{folder}/s")
        server.listen()
        threading.Timer(0.05, lambda: (sock.connect(f"{folder}/s"), sock.send(b"x"))).start()
        peer = server.accept()[0]
        return [peer.recv(1), peer.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED) == os.getpid()]


@probe
def files():
    with open("script", "w") as file:
        file.write("#!/bin/sh\nexit 3\n")
    os.chmod("script", 0o755)
    os.utime("script", (5, 5))
    os.link("script", "link")
    seen = [os.system("./script"), os.stat("link").st_mtime, os.stat("link").st_nlink]
    os.remove("link")
    return seen + [os.stat("script").st_nlink]


@probe
def older_forms_of_calls():
    server, name, length = listener(), room("16x"), room("i", 16)
    sock, epoll = socket.create_connection(server.getsockname()), call("epoll_create", 1)
    peer = call("accept", server.fileno(), name, length)
    seen = [struct.unpack("!2xH12x", name)[0] == sock.getsockname()[1], length.raw, call("epoll_create", 0)]
    seen += [call("epoll_ctl", epoll, 1, peer, struct.pack("=IQ", select.EPOLLIN, 5)), sock.send(b"x")]
    return seen + [call("epoll_wait", epoll, name, 1, -1), name.raw[:12], sock.getpeername() == server.getsockname()]


report()
