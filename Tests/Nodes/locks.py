"""Probes of the waits for record locks, System V semaphores and message queues, and of System V segments."""
import ctypes
import fcntl
import os
import signal
import struct
import tempfile
import time

from probing import MS, attempt, call, in_child, later, probe, report, room

SEMGET, SEMOP, SEMCTL, MSGGET, MSGSND, MSGRCV, MSGCTL, FCNTL, SEMTIMEDOP = 64, 65, 66, 68, 69, 70, 71, 72, 220
SHMGET, SHMAT, SHMCTL, SHMDT, STAT = 29, 30, 31, 67, 2
REMOVE, GETPID, GETVAL, NOWAIT, UNDO = 0, 11, 12, 0o4000, 0o10000


def record(kind):
    return room("hhqqi4x", kind, 0, 0, 0, 0)


def holding(take, end):
    """Starts a child that takes something, and gives it up once a byte is written to the returned pipe."""
    (taken, told), (asked, asking) = os.pipe(), os.pipe()
    if (child := os.fork()) == 0:
        take()
        os.write(told, b"x")
        os.read(asked, 1)
        end()
        signal.pause()
    os.read(taken, 1)
    return child, asking


def bury(child):
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)


def interrupted(*arguments, restarts=False):
    """What a call returns if a signal arrives every 5 ms."""
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.siginterrupt(signal.SIGALRM, not restarts)
    signal.setitimer(signal.ITIMER_REAL, 0.005, 0.005)
    result = call(*arguments)
    signal.setitimer(signal.ITIMER_REAL, 0)
    return result


@probe
def record_locks():
    seen = []
    for end in (lambda file: fcntl.lockf(file, fcntl.LOCK_UN), os.close, lambda _: os._exit(0)):
        with tempfile.TemporaryFile() as opened:
            file, found = opened.fileno(), record(fcntl.F_WRLCK)
            # Both read, so the lock of this process must not hide the child's.
            fcntl.lockf(file, fcntl.LOCK_SH)
            child, asking = holding(lambda: fcntl.lockf(file, fcntl.LOCK_SH), lambda: end(file))
            seen += [call(FCNTL, file, fcntl.F_GETLK, found), struct.unpack_from("24xi", found)[0] == child]
            waiting = (FCNTL, file, fcntl.F_SETLKW, record(fcntl.F_WRLCK))
            seen += [call(FCNTL, file, fcntl.F_SETLK, record(fcntl.F_WRLCK)), interrupted(*waiting)]
            later(os.write, asking, b"x")
            seen += [interrupted(*waiting, restarts=True)]
            seen += [in_child(lambda: attempt(fcntl.lockf, file, fcntl.LOCK_SH | fcntl.LOCK_NB))]
            bury(child)
    return seen + [call(FCNTL, 999, fcntl.F_SETLKW, record(fcntl.F_WRLCK))]


@probe
def locks_of_open_files():
    with tempfile.NamedTemporaryFile() as first, open(first.name, "w") as second:
        order = [call(FCNTL, first.fileno(), fcntl.F_OFD_SETLKW, record(fcntl.F_WRLCK))]

        def unlock():
            order.append("unlocks")
            call(FCNTL, first.fileno(), fcntl.F_OFD_SETLK, record(fcntl.F_UNLCK))
        later(unlock)
        order.append(call(FCNTL, second.fileno(), fcntl.F_OFD_SETLKW, record(fcntl.F_WRLCK)))
        return order


@probe
def semaphores():
    group = call(SEMGET, 0, 1, 0o600)

    def change(amount, flags=0):
        return SEMOP, group, room("Hhh", 0, amount, flags), 1
    start = time.monotonic_ns()
    seen = [call(*change(-1, NOWAIT)), call(SEMTIMEDOP, *change(-1)[1:], room("2q", 0, 20 * MS))]
    seen += [time.monotonic_ns() - start >= 20 * MS, call(SEMTIMEDOP, *change(-1)[1:], room("2q", 0, -1))]
    seen += [interrupted(*change(-1), restarts=True), call(SEMOP, group, 0, 1), call(SEMOP, group, 0, 0)]
    later(call, *change(2))
    seen += [call(*change(-1)), call(SEMCTL, group, 0, GETVAL), call(SEMCTL, group, 0, GETPID) == os.getpid()]
    child, asking = holding(lambda: call(*change(-1, UNDO)), lambda: os._exit(0))
    later(os.write, asking, b"x")
    seen += [call(*change(-1)), call(*change(0))]
    bury(child)
    later(call, SEMCTL, group, 0, REMOVE)
    # On a busy machine the removal may come before the wait.
    return seen + [call(*change(-1)) in ("EIDRM", "EINVAL"), call(*change(1))]


@probe
def message_queues():
    queue, message = call(MSGGET, 0, 0o600), room("q4096x", 0)
    seen = [call(MSGRCV, queue, message, 9, 0, NOWAIT), interrupted(MSGRCV, queue, message, 9, 0, 0, restarts=True)]
    seen.append(call(MSGSND, queue, room("q5s", 1, b"other"), 5, 0))
    later(call, MSGSND, queue, room("q6s", 2, b"wanted"), 6, 0)
    seen += [call(MSGRCV, queue, message, 9, 2, 0), message.raw[8:14]]
    while call(MSGSND, queue, message, 4096, NOWAIT) == 0:
        pass
    later(call, MSGRCV, queue, room("q4096x", 0), 4096, 2, 0)
    return seen + [call(MSGSND, queue, message, 4096, 0), call(MSGCTL, queue, REMOVE, 0)]


@probe
def segments():
    segment, status = call(SHMGET, 0, 56, 0o600), room()

    def state():
        """The segment's mode, size and number of attachments."""
        return call(SHMCTL, segment, STAT, status) or struct.unpack_from("20xH26xq32xq", status)
    first, second = call(SHMAT, segment, 0, 0), call(SHMAT, segment, 0, 0)
    ctypes.memmove(first, b"shared", 6)
    seen = [ctypes.string_at(second), state(), in_child(state), call(SHMCTL, segment, REMOVE, 0), state()]
    seen += [call(SHMDT, first), call(SHMDT, second), state()]
    return seen + [call(SHMAT, segment, 0, 0), call(SHMGET, 0, 0, 0o600)]


report()
