"""What the files of probes share.

A probe makes some system calls and returns what came of them. A test runs each file on Linux and under the
supervisor, and compares the results, so none may depend on the machine or on how long a call takes.
"""
import ctypes
import errno
import json
import os
import struct
import sys
import threading

libc = ctypes.CDLL(None, use_errno=True)
MS = 1_000_000
probes = []
# The numbers of x86-64, for the calls that libc avoids or makes in another form.
NUMBERS = dict(
    open=2, close=3, stat=4, fstat=5, lstat=6, poll=7, pread64=17, pwrite64=18, readv=19, writev=20, select=23,
    sched_yield=24, dup=32, dup2=33, pause=34, getitimer=36, alarm=37, accept=43, execve=59, exit=60, truncate=76,
    ftruncate=77, rename=82, mkdir=83, rmdir=84, creat=85, link=86, unlink=87, symlink=88, readlink=89,
    gettimeofday=96, sysinfo=99, times=100, setpgid=109, getpgrp=111, setsid=112, getgroups=115, getpgid=121,
    getsid=124, rt_sigsuspend=130, statfs=137, fstatfs=138, sync=162, tkill=200, time=201, sched_setaffinity=203,
    sched_getaffinity=204, io_setup=206, epoll_create=213, getdents64=217, clock_gettime=228, clock_getres=229,
    epoll_wait=232, epoll_ctl=233, openat=257, mkdirat=258, newfstatat=262, unlinkat=263, renameat=264, linkat=265,
    symlinkat=266, readlinkat=267, pselect6=270, ppoll=271, sync_file_range=277, utimensat=280, epoll_pwait=281,
    signalfd=282, fallocate=285, dup3=292, pwritev=296, rt_tgsigqueueinfo=297, recvmmsg=299, syncfs=306, sendmmsg=307,
    getcpu=309, sched_setattr=314, sched_getattr=315, renameat2=316, getrandom=318, execveat=322, pwritev2=328,
    statx=332, rseq=334, close_range=436, openat2=437, epoll_pwait2=441)
AT_FDCWD = -100
# For another architecture, scripts/checks/guests writes its number for each one of x86-64 that it has.
TRANSLATION_FILE = os.path.join(os.path.dirname(__file__), "numbers.json")
TRANSLATION = dict(json.load(open(TRANSLATION_FILE))) if os.path.exists(TRANSLATION_FILE) else None


def probe(function):
    probes.append(function)
    return function


def call(number, *arguments):
    """Makes a system call by its name or number; returns its result, or the name of its error."""
    words = (ctypes.c_long(a) if isinstance(a, int) else a for a in arguments)
    libc.syscall.restype = ctypes.c_long
    number = NUMBERS.get(number, number)
    result = libc.syscall(TRANSLATION[number] if TRANSLATION else number, *words)
    return errno.errorcode[ctypes.get_errno()] if result < 0 else result


def attempt(function, *arguments):
    try:
        return function(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def later(function, *arguments):
    thread = threading.Timer(0.03, function, arguments)
    thread.start()
    return thread


def in_child(work):
    """What some work returns in a child process."""
    reading, writing = os.pipe()
    if (child := os.fork()) == 0:
        try:
            os.write(writing, repr(work()).encode())
        finally:
            os._exit(0)
    os.close(writing)
    os.waitpid(child, 0)
    result = os.read(reading, 999)
    assert result, "the child raised"
    return result


def mask(number):
    return struct.pack("Q", 1 << number - 1)


def room(layout="256x", *values):
    """Memory that a call may write to."""
    return ctypes.create_string_buffer(struct.pack(layout, *values), struct.calcsize(layout))


def vectors(*buffers):
    return b"".join(struct.pack("Pq", ctypes.addressof(buffer), len(buffer)) for buffer in buffers)


def report():
    """Prints one line on stderr for each probe; one that raises does not keep the others from running."""
    for function in probes:
        try:
            result = f"returned {function()!r}"
        except Exception as error:
            result = f"raised {error!r}"
        print(f"probe {function.__name__} {result}", file=sys.stderr, flush=True)


def echo():
    """Goes on as a Maelstrom node until stdin ends."""
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        body.update(type=body["type"] + "_ok", in_reply_to=body.pop("msg_id"))
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
