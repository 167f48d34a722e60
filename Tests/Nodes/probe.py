#!/usr/bin/env python3
"""Probes of timers, signals, locks and pipes, for a Maelstrom node."""
import ctypes
import fcntl
import os
import select
import signal
import socket
import struct
import threading
import time

from probing import MS, attempt, call, echo, later, libc, mask, probe, report


def setting(value, interval=0):
    return struct.pack("4q", *divmod(interval, 10**9), *divmod(value, 10**9))


def is_ready(descriptor, timeout=0):
    return bool(select.select([descriptor], [], [], timeout)[0])


@probe
def clocks_and_sleeps():
    before = time.monotonic()
    time.sleep(0.02)
    return [
        time.monotonic() - before >= 0.02, call(35, struct.pack("2q", 0, 10**9), 0),
        call(35, struct.pack("2q", -1, 0), 0), call(230, 1, 1, struct.pack("2q", 0, 1), 0),
        len(os.urandom(9)), len(open("/dev/urandom", "rb", 0).read(9))]


@probe
def timerfd_once():
    timer, old = call(283, 1, os.O_NONBLOCK), ctypes.create_string_buffer(32)
    seen = [attempt(os.read, timer, 8), call(286, timer, 0, setting(1000 * 10**9), 0), is_ready(timer)]
    call(286, timer, 0, setting(MS), old)
    seen += [900 < struct.unpack("4q", old)[2] < 1000, is_ready(timer, 9), attempt(os.read, timer, 4)]
    seen += [os.read(timer, 8).hex(), is_ready(timer), call(287, timer, old), old.raw.hex()]
    return seen + [attempt(os.write, timer, bytes(8)), call(283, 2, 0), call(286, 0, 0, setting(1), 0)]


@probe
def timerfd_periodic():
    timer = call(283, 1, 0)
    call(286, timer, 1, setting(time.monotonic_ns() - 250 * 10**9, 100 * 10**9), 0)
    seen = [struct.unpack("q", os.read(timer, 8))]
    call(286, timer, 0, setting(MS, MS), 0)
    time.sleep(0.02)
    seen += [struct.unpack("q", os.read(timer, 8))[0] >= 19, is_ready(timer, 9)]
    call(286, timer, 0, setting(0), 0)
    return seen + [is_ready(timer)]


@probe
def timerfd_in_epoll_and_copies():
    timer, poller = call(283, 1, 0), select.epoll()
    poller.register(timer, select.EPOLLIN | select.EPOLLET)
    copies = [os.dup(timer), call(32, timer), os.dup2(timer, 200)]
    os.close(timer)
    seen = []
    for copy in copies:
        seen += [call(286, copy, 0, setting(MS), 0), len(poller.poll(9)), len(poller.poll(0))]
    if (child := os.fork()) == 0:
        os._exit(call(286, 200, 0, setting(MS, MS), 0))
    seen += [os.waitpid(child, 0)[1], len(os.read(200, 8))]
    for copy in copies:
        os.close(copy)
    return seen + [poller.poll(0.01)]


@probe
def posix_timer():
    number, info, timer = signal.SIGRTMIN + 1, ctypes.create_string_buffer(128), ctypes.c_int()
    signal.pthread_sigmask(signal.SIG_BLOCK, [number])
    seen = [call(222, 1, struct.pack("qii48x", 77, number, 0), ctypes.byref(timer))]
    call(223, timer.value, 1, setting(time.monotonic_ns() - 250 * 10**9, 100 * 10**9), 0)
    seen += [call(128, mask(number), info, 0, 8), struct.unpack_from("3i8xiq", info), call(225, timer.value)]
    seen += [call(224, timer.value, info), struct.unpack_from("q", info), call(226, timer.value)]
    return seen + [call(226, timer.value)]


@probe
def posix_timer_in_a_thread():
    fired, timer = threading.Event(), ctypes.c_void_p()
    function = ctypes.CFUNCTYPE(None, ctypes.c_long)(lambda value: value == 5 and fired.set())
    event = struct.pack("qiiQ40x", 5, 0, 2, ctypes.cast(function, ctypes.c_void_p).value)
    seen = [libc.timer_create(1, event, ctypes.byref(timer)), libc.timer_settime(timer, 0, setting(MS), None)]
    seen.append(fired.wait(9))
    time.sleep(0.05)
    return seen


@probe
def signalfd_and_sigqueue():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    file, poller = call(289, -1, mask(signal.SIGUSR1), 8, os.O_NONBLOCK), select.epoll()
    poller.register(file, select.EPOLLIN)
    seen = [attempt(os.read, file, 128), poller.poll(0)]
    for send in (os.kill, lambda *both: libc.sigqueue(*both, ctypes.c_long(42))):
        later(send, os.getpid(), signal.SIGUSR1)
        seen += [len(poller.poll(9)), is_ready(file)]
        record = struct.unpack("32i", os.read(file, 256))
        seen += [record[0], record[2], record[3] == os.getpid(), record[11], poller.poll(0)]
    return seen


@probe
def named_pipe():
    def write():
        with open("pipe", "w") as pipe:
            pipe.write("text")

    os.mkfifo("pipe")
    seen = [attempt(os.open, "pipe", os.O_WRONLY | os.O_NONBLOCK)]
    later(write)
    seen.append(open("pipe").read())
    reader = later(lambda: seen.append(open("pipe").read()))
    write()
    reader.join()
    os.remove("pipe")
    return seen


@probe
def pipes_and_polls():
    reading, writing = os.pipe()
    poller = select.poll()
    poller.register(reading)
    seen = [poller.poll(1), call(7, 0, 0, 1)]
    later(lambda: (os.write(writing, bytes(100_000)), os.close(writing)))
    return seen + [len(open(reading, "rb").read())]


@probe
def socket_timeouts():
    ours, theirs = socket.socketpair()
    for option in (socket.SO_RCVTIMEO, socket.SO_SNDTIMEO):
        ours.setsockopt(socket.SOL_SOCKET, option, struct.pack("2q", 0, 20_000))
    return [attempt(ours.recv, 1), 0 < ours.send(bytes(5_000_000)) < 5_000_000, attempt(ours.sendall, bytes(10**6))]


@probe
def file_lock():
    one, other = open("lock", "w"), open("lock", "w")
    fcntl.flock(one, fcntl.LOCK_EX)
    later(fcntl.flock, one, fcntl.LOCK_UN)
    fcntl.flock(other, fcntl.LOCK_EX)
    os.remove("lock")
    return attempt(fcntl.flock, one, fcntl.LOCK_SH | fcntl.LOCK_NB)


@probe
def restart_after_a_handler():
    seen = []
    signal.signal(signal.SIGALRM, lambda *_: None)
    for interrupts in (False, True):
        semaphore = ctypes.create_string_buffer(64)
        libc.sem_init(semaphore, 0, 0)
        signal.siginterrupt(signal.SIGALRM, interrupts)
        signal.setitimer(signal.ITIMER_REAL, 0.005, 0.005)
        if not interrupts:
            later(libc.sem_post, semaphore)
        seen.append(libc.sem_wait(semaphore))
        signal.setitimer(signal.ITIMER_REAL, 0)
    return seen


def contended(configure, releases):
    """What locking a mutex returns while another thread holds it, which then releases it or ends."""
    mutex, attributes, held = ctypes.create_string_buffer(64), ctypes.create_string_buffer(8), threading.Event()
    for function in configure:
        function(attributes, 1)

    def hold():
        libc.pthread_mutex_lock(mutex)
        held.set()
        time.sleep(0.03)
        if releases:
            libc.pthread_mutex_unlock(mutex)

    seen = [libc.pthread_mutex_init(mutex, attributes)]
    threading.Thread(target=hold).start()
    held.wait()
    return seen + [libc.pthread_mutex_lock(mutex), libc.pthread_mutex_unlock(mutex)]


@probe
def robust_and_priority_mutexes():
    robust, inheriting = libc.pthread_mutexattr_setrobust, libc.pthread_mutexattr_setprotocol
    return [contended([robust], False), contended([inheriting], True), contended([robust, inheriting], False)]


@probe
def futex_operations():
    word, other = ctypes.c_int(1), ctypes.c_int(5)
    first, second = ctypes.byref(word), ctypes.byref(other)
    seen = [call(202, first, 0, 2, 0), call(202, first, 0, 1, struct.pack("2q", 0, MS))]
    seen += [call(202, first, 0, 1, struct.pack("2q", 0, -1)), call(202, first, 1, 1)]
    return seen + [call(202, first, 5, 1, 1, second, 1 << 28 | 3 << 12), other.value]


@probe
def identifiers():
    reading, writing = os.pipe()
    if (child := os.fork()) == 0:
        os.write(writing, b"%d %d %d" % (os.getpid(), threading.get_native_id(), os.getppid()))
        os._exit(3)
    seen = [os.read(reading, 99).split() == [b"%d" % n for n in (child, child, os.getpid())]]
    seen += [os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT).si_pid == child, os.wait() == (child, 3 << 8)]

    def look():
        own = threading.get_native_id()
        seen.extend([own != os.getpid(), call(234, os.getpid(), own, 0), os.sched_getscheduler(own)])
        seen.append(bool(open(f"/proc/{os.getpid()}/task/{own}/comm").read()))

    later(look).join()
    return seen


@probe
def short_write():
    os.set_blocking(2, False)
    count = os.write(2, b"x" * 200_000)
    os.set_blocking(2, True)
    os.write(2, b"\n")
    return count < 200_000


report()
echo()
