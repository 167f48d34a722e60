"""Probes of descriptors, polling, processes and the machine, for a Maelstrom node."""
import ctypes
import fcntl
import mmap
import os
import resource
import select
import signal
import socket
import struct
import threading
import time

from probing import AT_FDCWD, MS, attempt, call, echo, in_child, later, mask, probe, report, room, vectors


@probe
def reads_and_writes():
    (reading, writing), first, second = os.pipe(), room("2x"), room("9x")
    parts = [room("3s", b"abc"), room("2s", b"de")]
    writer = later(call, "writev", writing, vectors(*parts), 2)
    seen = [call("readv", reading, vectors(first, second), 2), first.raw, second.raw]
    writer.join()
    seen += [os.write(writing, b"f"), call("pread64", reading, first, 1, 0), os.read(reading, 0), os.read(reading, 9)]
    seen += [call("close", writing), call("close", writing), os.read(reading, 9), attempt(os.write, reading, b"x")]
    with open(__file__, "rb") as file:
        return seen + [call("pread64", file.fileno(), second, 6, 3), second.raw]


@probe
def opening():
    file = call("open", b"opened", os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o600)
    seen = [os.write(file, b"text"), call("open", b"opened", os.O_CREAT | os.O_EXCL, 0o600), call("open", 8, 0)]
    folder = call("openat", AT_FDCWD, b".", os.O_DIRECTORY)
    seen += [os.read(call("openat", folder, b"opened", os.O_RDONLY), 9), call("openat", file, b"below", 0)]
    os.remove("opened")
    return seen + [call("openat", folder, b"opened", os.O_RDONLY)]


@probe
def copies_of_descriptors():
    reading, writing = os.pipe()
    copy = call("dup", writing)
    seen = [call("dup2", copy, 100), call("dup3", 100, 101, os.O_CLOEXEC), call("dup3", 100, 100, 0), call("dup", 99)]
    seen += [fcntl.fcntl(100, fcntl.F_DUPFD, 100), [fcntl.fcntl(number, fcntl.F_GETFD) for number in (100, 101, 102)]]
    os.close(writing)
    os.close(copy)
    fcntl.fcntl(reading, fcntl.F_SETFL, os.O_NONBLOCK)
    seen += [call("close_range", 100, 101, 0), attempt(os.read, reading, 1), call("close_range", 102, 100, 0)]
    return seen + [call("close_range", 102, 102, 0), os.read(reading, 1)]


@probe
def selects_and_polls():
    reading, writing = os.pipe()
    seen = []
    for name, short in (("select", 1000), ("pselect6", MS)):
        sets, timeout = room("Q", 1 << reading), room("2q", 0, short)
        seen += [call(name, 64, sets, 0, 0, timeout, 0), sets.raw == bytes(8), timeout.raw == bytes(16)]
        sets = room("Q", 1 << reading)
        later(os.write, writing, b"x")
        seen += [call(name, 64, sets, 0, 0, 0, 0), sets.raw == struct.pack("Q", 1 << reading), os.read(reading, 1)]
        seen += [call(name, 64, room("Q", 1 << 63), 0, 0, 0, 0), call(name, -1, 0, 0, 0, 0, 0)]
    for name, short, never in (("poll", 1, -1), ("ppoll", room("2q", 0, MS), 0)):
        requests = room("ihh" * 3, reading, select.POLLIN, 7, -1, select.POLLIN, 7, 99, select.POLLIN, 7)
        seen.append(call(name, requests, 2, short, 0, 8))
        later(os.write, writing, b"x")
        seen += [call(name, requests, 2, never, 0, 8), call(name, requests, 3, never, 0, 8)]
        seen += [struct.unpack("6xh" * 3, requests), os.read(reading, 1)]
    return seen


@probe
def epoll_waits():
    (reading, writing), poller, events = os.pipe(), select.epoll(), room("=IQ", 0, 0)
    interest = struct.pack("=IQ", select.EPOLLIN, 77)
    seen = [call("epoll_ctl", poller.fileno(), operation, reading, interest) for operation in (3, 1, 1)]
    for name, short, never in (("epoll_wait", 1, -1), ("epoll_pwait", 1, -1), ("epoll_pwait2", room("2q", 0, MS), 0)):
        seen.append(call(name, poller.fileno(), events, 1, short, 0, 8))
        later(os.write, writing, b"x")
        seen += [call(name, poller.fileno(), events, 1, never, 0, 8), struct.unpack("=IQ", events), os.read(reading, 1)]
    return seen


@probe
def socket_pair():
    ours, theirs = socket.socketpair()
    seen = [attempt(ours.recv, 1, socket.MSG_DONTWAIT)]
    later(theirs.send, b"abc")
    seen += [ours.recv(1, socket.MSG_PEEK), ours.recv(9)]
    later(theirs.sendmsg, [b"de", b"f"])
    seen.append(ours.recvmsg(9))
    later(theirs.shutdown, socket.SHUT_WR)
    return seen + [ours.recv(9), attempt(theirs.send, b"x", socket.MSG_NOSIGNAL)]


@probe
def wrong_ends():
    (reading, writing), seen = os.pipe(), []
    for blocking in (True, False):
        os.set_blocking(reading, blocking)
        os.set_blocking(writing, blocking)
        seen += [attempt(os.read, writing, 1), attempt(os.write, reading, b"x")]
        seen += [attempt(os.readv, writing, [bytearray(1)]), attempt(os.writev, reading, [bytes(9000)])]
    # That is recvfrom.
    return seen + [call(45, os.pipe()[0], room(), 1, 0, 0, 0)]


@probe
def normal_data():
    poll, (reading, writing) = select.poll(), os.pipe()
    os.write(writing, b"x")
    for number in (reading, writing, 2, os.open(__file__, os.O_RDONLY), os.open("/dev/null", os.O_RDWR)):
        poll.register(number, select.POLLRDNORM | select.POLLWRNORM)
    return [events for _, events in poll.poll(0)]


@probe
def long_unix_transfers():
    (ours, theirs), data = socket.socketpair(), bytes(range(256)) * 4000
    later(lambda: (theirs.sendmsg([data]), theirs.send(b"end"), theirs.close()))
    return [ours.recv(len(data), socket.MSG_WAITALL) == data, ours.recv(9, socket.MSG_WAITALL)]


@probe
def clock_readings():
    first, coarse, fine, last, resolution = room("q", 0), room("2q", 0, 0), room("2q", 0, 0), room("2q", 0, 0), room()
    seen = [call("time", first) == struct.unpack("q", first)[0], call("clock_gettime", time.CLOCK_REALTIME, fine)]
    seen += [call("gettimeofday", coarse, 0), call("clock_gettime", time.CLOCK_REALTIME, last)]
    microseconds = [(seconds, rest // 1000) for seconds, rest in (struct.unpack("2q", fine), struct.unpack("2q", last))]
    seen += [struct.unpack("q", first) <= microseconds[0] <= struct.unpack("2q", coarse) <= microseconds[1]]
    seen += [call("clock_getres", time.CLOCK_MONOTONIC, resolution), (0, 0) < struct.unpack_from("2q", resolution)]
    return seen + [call("clock_gettime", time.CLOCK_MONOTONIC, 8)]


@probe
def alarms():
    setting = room("4q", 0, 0, 0, 0)
    signal.signal(signal.SIGALRM, lambda *_: None)
    seen = [call("alarm", 1000), call("getitimer", signal.ITIMER_REAL, setting)]
    seen += [800 < struct.unpack("4q", setting)[2] <= 1000, 800 < call("alarm", 0) <= 1000]
    seen += [signal.setitimer(signal.ITIMER_REAL, 0.005, 0.005), call("pause")]
    return seen + [signal.setitimer(signal.ITIMER_REAL, 0)[1], signal.getitimer(signal.ITIMER_REAL)]


@probe
def signals_to_a_thread():
    own, number, caught = threading.get_native_id(), signal.SIGUSR2, []
    signal.signal(number, lambda *_: caught.append(1))
    signal.pthread_sigmask(signal.SIG_BLOCK, [number])
    seen = [call("tkill", own, number), len(caught), call("rt_sigsuspend", bytes(8), 8), len(caught)]
    file, info = call("signalfd", -1, mask(number), 8), struct.pack("3i4x2iq96x", 0, 0, -1, os.getpid(), 0, 42)
    seen.append(call("rt_tgsigqueueinfo", os.getpid(), own, number, info))
    seen.append(struct.unpack("i4xi32xi80x", os.read(file, 128)))
    return seen + [call("tkill", own, 65), call("signalfd", -1, mask(number), 4)]


@probe
def processors():
    allowed, processor = room(), room("I", 999_999)
    size = call("sched_getaffinity", 0, 256, allowed)
    seen = [size % 8, call("sched_setaffinity", 0, size, allowed), call("getcpu", processor, 0, 0)]
    seen.append(int.from_bytes(allowed.raw, "little") >> struct.unpack("I", processor)[0] & 1)
    return seen + [call("sched_getaffinity", 0, 4, allowed), call("sched_yield")]


@probe
def usage_and_memory():
    ticks, facts, before = room("4q", -1, -1, -1, -1), room(), resource.getrusage(resource.RUSAGE_SELF)
    start = call("times", ticks)
    time.sleep(0.03)
    seen = [call("times", 0) - start >= 2, min(struct.unpack("4q", ticks)) >= 0, call("sysinfo", facts)]
    uptime, total, free, unit = struct.unpack_from("q24x2q56xI", facts)
    after = resource.getrusage(resource.RUSAGE_SELF)
    return seen + [uptime > 0, 0 < free <= total, unit, 0 < sum(before[:2]) <= sum(after[:2]), call("sysinfo", 8)]


@probe
def random_bytes():
    one, other = room("16x"), room("16x")
    seen = [call("getrandom", one, 16, 0), call("getrandom", other, 13, os.GRND_NONBLOCK), call("getrandom", 8, 8, 0)]
    return seen + [one.raw[:13] != other.raw[:13], other.raw[13:]]


@probe
def scheduling_by_identifier():
    def work():
        own, attributes = os.getpid(), room()
        os.setpriority(os.PRIO_PROCESS, own, 19)
        os.sched_setscheduler(own, os.SCHED_BATCH, os.sched_param(0))
        os.sched_setparam(own, os.sched_param(0))
        resource.prlimit(own, resource.RLIMIT_NOFILE, (200, 300))
        seen = [os.getpriority(os.PRIO_PROCESS, own), os.sched_getscheduler(own), os.sched_getparam(own)]
        seen += [call("sched_getattr", own, attributes, 48, 0), struct.unpack_from("2I8xi", attributes)]
        return seen + [call("sched_setattr", own, attributes, 0), resource.getrlimit(resource.RLIMIT_NOFILE)]

    return in_child(work)


@probe
def advice_and_fences():
    pages, membarrier = mmap.mmap(-1, 2 << 20, mmap.MAP_PRIVATE), 324
    pages[0] = 7
    pages.resize(8 << 20)
    seen = [pages[0], attempt(pages.madvise, 99), pages.madvise(mmap.MADV_DONTNEED), pages[0]]
    return seen + [call(membarrier, 0, 0, 0) & 24] + [call(membarrier, command, 0, 0) for command in (16, 8, 1 << 20)]


@probe
def groups_and_sessions():
    group, session = call("getpgrp"), call("getsid", 0)
    seen = [call("getpgid", 0) == group, call("getpgid", os.getpid()) == group]
    seen.append(in_child(lambda: [call("getpgrp") == group, call("getsid", 0) == session, call("setpgid", 0, 0)]))
    return seen + [in_child(lambda: isinstance(call("setsid"), int))]


@probe
def exec_and_exit():
    words = (ctypes.c_char_p * 4)(b"sh", b"-c", b"exit $CODE", None)
    variables = (ctypes.c_char_p * 2)(b"CODE=5", None)
    seen = [call("execve", b"absent", words, variables), call("execveat", AT_FDCWD, b"absent", words, variables, 0, 0)]
    for ending in (("execve", b"/bin/sh", words, variables), ("exit", 6),
                   ("execveat", os.open("/bin", os.O_RDONLY), b"sh", words, variables, 0, 0)):
        if (child := os.fork()) == 0:
            call(*ending)
            os._exit(1)
        seen.append(os.wait4(child, 0)[1])
    return seen + [attempt(os.wait4, -1, 0)]


@probe
def syncs_of_a_node():
    with open("synced", "wb", 0) as file:
        os.remove("synced")
        file.write(b"x")
        return [attempt(os.fsync, file), attempt(os.fdatasync, file), call("syncfs", file.fileno()), call("sync")]


@probe
def restartable_sequences():
    """A kernel may lack the call; one that has it refuses a null pointer."""
    return call("rseq", 0, 0, 0, 0) in ("EINVAL", "ENOSYS")


report()
echo()
