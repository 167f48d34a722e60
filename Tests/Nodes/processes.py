"""Probes of sessions, process groups, pidfds and interval timers, for any program."""
import os
import select
import signal
import struct
import time

from probing import NUMBERS, attempt, call, echo, in_child, libc, probe, report, room

NUMBERS.update(setitimer=38, clone=56, pidfd_send_signal=424, pidfd_open=434)


def paused(prepare=lambda: None):
    """A child that waits for a signal, once it has prepared itself."""
    reading, writing = os.pipe()
    if (child := os.fork()) == 0:
        prepare()
        os.close(writing)
        while True:
            signal.pause()
    os.close(writing)
    os.read(reading, 1)
    os.close(reading)
    return child


@probe
def sessions():
    def lead():
        own, before = os.getpid(), os.getsid(0)
        seen = [call("setsid") == own, os.getsid(0) == os.getpgrp() == own, os.getsid(os.getppid()) == before]
        seen += [call("setsid"), call("setpgid", 0, 0), in_child(lambda: os.getsid(0) == own)]
        # Not the group of the caller's session: its ID is 0 where init or another PID namespace has started the tests.
        return seen + [in_child(lambda: call("setpgid", 0, child))]

    child = paused(os.setsid)
    seen = [in_child(lead), os.getsid(child) == child, call("setpgid", child, os.getpgrp())]
    os.killpg(child, signal.SIGKILL)
    return seen + [os.waitpid(child, 0)[1], call("getsid", child), attempt(os.kill, child, 0)]


@probe
def process_groups():
    leader, member, other = paused(), paused(), paused()
    seen = [call("setpgid", member, leader), call("setpgid", leader, 0), call("setpgid", member, leader)]
    seen += [os.getpgid(member) == leader, call("setpgid", 0, -1), call("setpgid", os.getppid(), 0)]
    seen += [os.waitpid(-leader, os.WNOHANG), attempt(os.waitpid, -other, 0), attempt(os.killpg, other, 0)]
    os.killpg(leader, signal.SIGTERM)
    ended = [os.waitpid(-leader, 0)[0], os.waitid(os.P_PGID, leader, os.WEXITED).si_pid]
    seen += [sorted(ended) == sorted([leader, member]), attempt(os.waitpid, -leader, 0), os.waitpid(0, os.WNOHANG)]
    os.kill(other, signal.SIGKILL)
    reader, writer = os.pipe()
    executed = os.posix_spawn("/bin/sh", ["sh", "-c", "echo; exec /bin/sleep 900"], {},
                              file_actions=[(os.POSIX_SPAWN_DUP2, writer, 1)])
    # The parent resumes a moment before the child counts as executed, so it waits for the child's output.
    os.close(writer)
    os.read(reader, 1)
    seen += [os.waitpid(0, 0) == (other, 9), call("setpgid", executed, 0)]
    os.kill(executed, signal.SIGKILL)
    return seen + [os.waitpid(executed, 0)[1]]


@probe
def signals_to_the_own_group():
    def signal_group():
        outsider = paused()
        os.setpgid(outsider, 0)
        os.setpgid(0, 0)
        insider = paused()
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        os.kill(0, signal.SIGTERM)
        os.kill(outsider, signal.SIGKILL)
        return [os.waitpid(child, 0)[1] for child in (insider, outsider)]

    return in_child(signal_group)


@probe
def orphans():
    def adopt():
        libc.prctl(36, 1, 0, 0, 0)
        own = os.getpid()
        if (child := os.fork()) == 0:
            if os.fork() == 0:
                while os.getppid() != own:
                    time.sleep(0.005)
                os._exit(7)
            os._exit(0)
        return [os.waitpid(child, 0)[1], os.wait()[1], attempt(os.wait)]

    return in_child(adopt)


@probe
def pidfds():
    child = paused()
    file, hasty, watcher = os.pidfd_open(child), os.pidfd_open(child, os.O_NONBLOCK), select.epoll()
    watcher.register(file, select.EPOLLIN)
    seen = [watcher.poll(0), select.select([file], [], [], 0)[0], attempt(os.waitid, os.P_PIDFD, hasty, os.WEXITED)]
    seen += [call("pidfd_send_signal", os.open(f"/proc/{child}", os.O_DIRECTORY), 0, 0, 0)]
    seen += [call("pidfd_send_signal", file, number, 0, 0) for number in (0, 99, signal.SIGTERM)]
    seen += [watcher.poll() == [(file, select.EPOLLIN)], select.select([file], [], [])[0] == [file]]
    ended = os.waitid(os.P_PIDFD, file, os.WEXITED)
    seen += [ended.si_pid == child, ended.si_status, attempt(os.waitid, os.P_PIDFD, file, os.WEXITED)]
    seen += [call("pidfd_send_signal", number, 0, 0, 0) for number in (file, watcher.fileno(), 999)]
    return seen + [call("pidfd_open", child, 0), call("pidfd_open", 0, 0), call("pidfd_open", os.getpid(), 1)]


@probe
def pidfd_of_clone():
    place = room("i", -1)
    if (child := call("clone", 0x1000 | signal.SIGCHLD, 0, place, 0, 0)) == 0:
        time.sleep(0.01)
        os._exit(3)
    ended = os.waitid(os.P_PIDFD, struct.unpack("i", place)[0], os.WEXITED)
    return [ended.si_pid == child, ended.si_status]


@probe
def interval_timers():
    seen = [call("setitimer", 3, bytes(32), 0), call("getitimer", -1, room())]
    seen += [call("setitimer", 0, struct.pack("4q", 0, 0, *time), 0) for time in ((-1, 0), (0, 10**6))]
    for kind, number in ((signal.ITIMER_VIRTUAL, signal.SIGVTALRM), (signal.ITIMER_PROF, signal.SIGPROF)):
        rings = []
        signal.signal(number, lambda *_: rings.append(1))
        signal.setitimer(kind, 0.05, 0.01)
        time.sleep(0.1)
        seen += [len(rings), 0 < signal.getitimer(kind)[0] < 0.1]
        while len(rings) < 3:
            os.getppid()
        seen += [signal.setitimer(kind, 0)[1], signal.getitimer(kind)]
    return seen


@probe
def children_with_other_exit_signals():
    own, seen = os.getpid(), []
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR2])
    for number, options in [(0, 1 << 30), (signal.SIGUSR2, -1 << 31)]:
        reading, writing = os.pipe()
        if (child := call("clone", number, 0, 0, 0, 0)) == 0:
            os.read(reading, 1)
            os._exit(7 if os.getppid() == own != os.getpid() else 9)
        seen.append(attempt(os.waitpid, child, 0))
        os.write(writing, b"x")
        seen.append(os.waitpid(child, options) == (child, 7 << 8))
    return seen + [signal.sigwaitinfo([signal.SIGUSR2]).si_pid == child]


@probe
def child_of_the_parent():
    def work():
        return call("clone", 0x8000 | signal.SIGCHLD, 0, 0, 0, 0) or os._exit(time.sleep(0.05) or 5)
    return os.waitpid(int(in_child(work)), 0)[1]


@probe
def stopped_children():
    reading, writing = os.pipe()
    if (child := os.fork()) == 0:
        os.kill(os.getpid(), signal.SIGSTOP)
        while True:
            os.write(writing, b"x")
            time.sleep(0.01)

    def is_silent():
        while select.select([reading], [], [], 0)[0]:
            os.read(reading, 999)
        return not select.select([reading], [], [], 0.1)[0]

    seen = [os.waitpid(child, os.WUNTRACED)[1], os.waitpid(child, os.WUNTRACED | os.WNOHANG), is_silent()]
    os.kill(child, signal.SIGCONT)
    seen += [os.waitpid(child, os.WCONTINUED)[1], os.read(reading, 1)]
    os.kill(child, signal.SIGSTOP)
    for options in (os.WNOWAIT, 0):
        info = os.waitid(os.P_PID, child, os.WSTOPPED | options)
        seen.append((info.si_pid == child, info.si_code, info.si_status))
    os.kill(child, signal.SIGTERM)
    seen += [is_silent(), os.waitpid(child, os.WNOHANG)]
    os.kill(child, signal.SIGCONT)
    seen.append(os.waitpid(child, 0)[1])
    os.kill(other := paused(), signal.SIGSTOP)
    os.kill(other, signal.SIGKILL)
    return seen + [os.waitpid(other, 0)[1]]


report()
echo()
