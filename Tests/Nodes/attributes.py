"""Probes of the user, and of the owners, times and names of files, for a real server."""
import os
import socket
import struct
import tempfile
import time

from probing import AT_FDCWD, NUMBERS, attempt, call, libc, probe, report, room

NUMBERS.update(write=1, setuid=105, setfsuid=122, setfsgid=123, capget=125, capset=126, utime=132, utimes=235,
               futimesat=261, fchmodat=268, fchownat=260)


def on_disk_and_off(work):
    """The results of some work on a new file in the node's directory, and on one in /tmp."""
    seen = []
    for parent in (".", "/tmp"):
        with tempfile.TemporaryDirectory(dir=parent) as folder:
            os.close(os.open(f"{folder}/file", os.O_CREAT | os.O_WRONLY))
            seen.append(work(folder, f"{folder}/file"))
    return seen


@probe
def time_of_day_in_the_vdso():
    def lies_between_two_readings():
        now, before = room("2q", 0, 0), time.time_ns()
        result, (seconds, microseconds) = libc.gettimeofday(now, None), struct.unpack("2q", now)
        time.sleep(0.001)
        return result == 0 and before // 1000 <= seconds * 10**6 + microseconds <= time.time_ns() // 1000

    return [all(lies_between_two_readings() for _ in range(50)), libc.gettimeofday(None, None)]


@probe
def own_user():
    user, group = os.getuid(), os.getgid()
    seen = [os.getresuid() == (os.geteuid(),) * 3, os.getresgid() == (os.getegid(),) * 3]
    seen += [os.setuid(user), os.setreuid(-1, user), os.setresuid(user, -1, user), call("setuid", -1)]
    seen += [os.setgid(group), os.setregid(group, -1), os.setresgid(-1, group, -1)]
    seen += [call("setfsuid", user) == user, call("setfsgid", -1) == group, libc.prctl(8, 0, 0, 0, 0)]
    header, sets = room("Ii", 0x20080522, os.getpid()), room("24x")
    seen += [call("capget", header, sets), call("capset", header, sets), any(sets.raw) == (user == 0)]
    one, _ = socket.socketpair()
    peer = struct.unpack("3i", one.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    return seen + [peer == (os.getpid(), user, group), (attempt(os.setgroups, []) is None) == (user == 0)]


@probe
def own_files():
    def work(folder, file):
        own = (os.getuid(), os.getgid())
        os.symlink("absent", link := f"{folder}/link")
        seen = [os.chown(file, *own), os.lchown(link, -1, own[1]), attempt(os.chown, link, *own)]
        seen += [os.fchown(os.open(file, os.O_RDONLY), -1, -1), attempt(os.fchown, 999, *own)]
        seen += [call("fchownat", AT_FDCWD, link.encode(), *own, flags) for flags in (0, 0x100, 1)]
        return seen + [os.lstat(path)[4:6] == own for path in (folder, file, link)]

    return on_disk_and_off(work)


@probe
def given_times():
    def work(folder, file):
        def times(result, path=file):
            status = os.lstat(path)
            return result, status.st_atime_ns, status.st_mtime_ns, abs(status.st_ctime - time.time()) < 60

        name, omitted = file.encode(), (1 << 30) - 2
        os.symlink("file", link := f"{folder}/link")
        return [times(os.utime(file, ns=(1_000_000_002, -3_000_000_004))),
                times(call("utimensat", AT_FDCWD, name, struct.pack("4q", 0, omitted, 7, 8), 0)),
                times(call("utimes", name, struct.pack("4q", 1, 2, 3, 4))),
                times(call("futimesat", AT_FDCWD, name, struct.pack("4q", 5, 6, 7, 8))),
                times(call("utime", name, struct.pack("2q", 9, 10))),
                times(os.utime(link, (11, 12), follow_symlinks=False), link), times(None),
                times(os.utime(folder, (13, 14)), folder)]

    return on_disk_and_off(work)


@probe
def times_follow_changes():
    def work(folder, file):
        def moved(function, *arguments):
            before = [os.stat(folder), os.fstat(number)]
            time.sleep(0.03)
            attempt(function, *arguments)
            return [[name for name in ("st_atime", "st_mtime", "st_ctime") if getattr(new, name) > getattr(old, name)]
                    for old, new in zip(before, [os.stat(folder), os.fstat(number)])]

        number, other = os.open(file, os.O_RDWR), f"{folder}/other"
        return [abs(os.stat(file).st_mtime - time.time()) < 60, moved(os.write, number, b"x"),
                moved(os.ftruncate, number, 1), moved(os.open, file, os.O_TRUNC | os.O_WRONLY),
                moved(os.open, file, os.O_CREAT), moved(os.chmod, file, 0o600), moved(os.fchmod, number, 0o640),
                moved(os.link, file, other), moved(os.rename, other, other + "2"), moved(os.unlink, other + "2"),
                moved(os.mkdir, other), moved(os.mkdir, other), moved(os.rmdir, other),
                moved(socket.socket(socket.AF_UNIX).bind, other), moved(os.utime, file),
                moved(call, "fchmodat", AT_FDCWD, file.encode(), 0o600)]

    return on_disk_and_off(work)


@probe
def names_of_any_bytes():
    def work(folder, _):
        inner = folder.encode() + b"/\xff\xfe"
        os.mkdir(inner)
        # The second is valid UTF-8, and the supervisor's way to spell the first.
        for name in (b"\xe9", "\U0010ffe9".encode()):
            with open(inner + b"/" + name, "wb") as file:
                file.write(name)
                os.fsync(file.fileno())
        os.rename(inner + b"/\xe9", inner + b"/\xe9\xe9")
        os.symlink(b"\xe9\xe9", inner + b"/\x80")
        os.utime(inner + b"/\x80", (1, 2))
        return [(name, os.stat(inner + b"/" + name).st_size, os.stat(inner + b"/" + name).st_mtime == 2)
                for name in sorted(os.listdir(inner))]

    return on_disk_and_off(work)


@probe
def write_from_a_bad_address():
    def work(_, file):
        number = os.open(file, os.O_RDWR)
        result, status = call("write", number, 8, 1 << 20), os.fstat(number)
        # Orrery simulates Linux 6.1, which frees the blocks of a failed write; 6.18 keeps them.
        return [result, status.st_size, status.st_blocks if os.uname().release.startswith("6.1.") else 0]

    return on_disk_and_off(work)


@probe
def extended_attributes():
    NUMBERS.update(getxattr=191, listxattr=194)
    file, seen = os.open("marked", os.O_CREAT | os.O_RDWR, 0o644), []
    os.mkdir("marked.d")
    os.symlink("marked", "marked.l")
    for target in ("marked", "marked.d", "marked.l", file, os.open("marked", os.O_PATH), "absent", ""):
        for value, flags in ((b"0", os.XATTR_REPLACE), (b"", os.XATTR_CREATE), (b"2", os.XATTR_CREATE), (b"3", 0)):
            seen += [attempt(os.setxattr, target, "user.a", value, flags), attempt(os.getxattr, target, "user.a")]
        seen.append(attempt(lambda: [name for name in os.listxattr(target) if name.startswith("user.")]))
        seen += [attempt(os.removexattr, target, "user.a") for _ in range(2)]
    seen += [attempt(os.setxattr, file, name, b"abc") for name in ("", "user.", "a.b", "user." + "a" * 251, "user.b")]
    seen += [call("getxattr", b"marked", b"user.b", room(), size) for size in (0, 2, 3)]
    seen += [call("listxattr", b"marked", room(), 1), attempt(os.setxattr, file, "user.b", bytes(65537))]
    for function, *rest in ((os.setxattr, b"1"), (os.getxattr,), (os.removexattr,)):
        seen.append(attempt(lambda: function("marked.l", "user.b", *rest, follow_symlinks=False)))
    seen.append([name for name in os.listxattr("marked.l", follow_symlinks=False) if name.startswith("user.")])
    return seen


report()
