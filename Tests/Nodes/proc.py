"""Probes of /proc and /sys, for a real server."""
import ctypes
import mmap
import os
import signal
import socket
import stat
import struct
import subprocess
import threading
import time

from probing import AT_FDCWD, attempt, call, in_child, libc, probe, report, room, vectors

ACCESS, FACCESSAT, FACCESSAT2, PRCTL, IOPRIO_SET, IOPRIO_GET = 21, 269, 439, 157, 251, 252


def read(path, folder=None):
    with open(os.open(path, os.O_RDONLY, dir_fd=folder), errors="replace") as file:
        return file.read()


def write(path, text):
    with open(path, "w") as file:
        file.write(text)


def fields(who):
    """Those of `stat`, counted from 1."""
    head, rest = read(f"/proc/{who}/stat").rsplit(") ", 1)
    return ["", *head.split(" (", 1), *rest.split()]


def table(path):
    return {name: value.strip() for name, value in (line.split(":", 1) for line in read(path).splitlines())}


def await_state(who, state):
    for _ in range(1000):
        if fields(who)[3] == state:
            return state
        time.sleep(0.01)


def sleeper():
    child = subprocess.Popen(["sleep", "100"], env={"A": "b", "PATH": "/usr/bin:/bin"}, cwd="/usr")
    await_state(child.pid, "S")
    return child


@probe
def life_of_a_child():
    child, own = sleeper(), os.getpid()
    folder, facts = f"/proc/{child.pid}", fields(child.pid)
    seen = [len(facts), facts[1] == str(child.pid), facts[2:4], facts[4] == str(own), facts[20]]
    seen += [facts[5:7] == [str(os.getpgid(child.pid)), str(os.getsid(child.pid))]]
    seen += [os.stat(folder).st_uid == os.getuid(), "bin" in os.listdir(f"{folder}/cwd")]
    seen += [read(f"{folder}/{name}") for name in ("cmdline", "environ", "comm")]
    seen += [os.readlink(f"{folder}/{name}") for name in ("exe", "cwd", "root")]
    seen += [str(child.pid) in os.listdir("/proc"), read(f"/proc/self/task/{own}/children") == f"{child.pid} "]
    born = int(read("/proc/stat").split("btime ")[1].split()[0]) + int(facts[22]) / 100
    seen.append(abs(time.time() - born) < 30 and int(facts[22]) >= int(fields("self")[22]))
    held = os.open(f"{folder}/stat", os.O_RDONLY)
    child.kill()
    seen += [await_state(child.pid, "Z"), fields(child.pid)[2], read(f"{folder}/cmdline"), read(f"{folder}/statm")]
    seen += [attempt(os.readlink, f"{folder}/exe"), "VmRSS" in table(f"{folder}/status"), child.wait()]
    return seen + [os.path.exists(folder), str(child.pid) in os.listdir("/proc"), attempt(os.read, held, 9)]


@probe
def own_status():
    os.umask(0o27)
    signal.pthread_sigmask(signal.SIG_SETMASK, [signal.SIGUSR1])
    status, own = table("/proc/self/status"), str(os.getpid())
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    seen = [status[name] for name in ("Umask", "State", "Threads", "SigBlk", "TracerPid")]
    seen += [status["Pid"] == status["Tgid"] == own, status["PPid"] == str(os.getppid())]
    seen += [status["Uid"].split() == [str(os.getuid())] * 4, os.readlink("/proc/self") == own]
    seen += [os.readlink("/proc/thread-self") == f"{own}/task/{own}", "Max open files" in read("/proc/self/limits")]
    return seen + [list(table("/proc/self/io")), read("/proc/self/cgroup").count("0::")]


@probe
def names_of_threads():
    seen, named = [], threading.Event()

    def work():
        named.wait()
        name = room("16x")
        seen.extend([call(PRCTL, 16, name), name.value, call(PRCTL, 15, b"own"), read("/proc/thread-self/comm")])

    thread = threading.Thread(target=work)
    thread.start()
    handle, name, task = ctypes.c_ulong(thread.ident), room("16x"), f"self/task/{thread.native_id}"
    seen += [libc.pthread_setname_np(handle, b"a) b"), libc.pthread_getname_np(handle, name, 16), name.value]
    seen += [fields(task)[2], await_state(task, "S"), os.stat("/proc/self/task").st_nlink]
    seen.append(os.listdir("/proc/self/task") == [str(os.getpid()), str(thread.native_id)])
    seen += [str(thread.native_id) in os.listdir("/proc"), os.path.isdir(f"/proc/{thread.native_id}")]
    named.set()
    thread.join()
    return seen


@probe
def memory_of_a_process():
    before = [int(word) for word in read("/proc/self/statm").split()]
    block = mmap.mmap(-1, 32 << 20, mmap.MAP_PRIVATE)
    block.write(bytes(1) * (32 << 20))
    after = [int(word) for word in read("/proc/self/statm").split()]
    seen = [len(after), after[0] - before[0] >= 8192, after[1] - before[1] >= 8000, after[2] < after[1] <= after[0]]
    program = os.readlink("/proc/self/exe")
    line = next(line for line in read("/proc/self/maps").splitlines() if line.endswith(program))
    seen += [line.index("/"), line.split()[1:3], int(line.split()[4]) == os.stat(program).st_ino]
    seen += [read("/proc/self/smaps").count("\nRss:") > 9, read("/proc/self/smaps_rollup").count("\nPss:")]
    attributes, start, size = room(), ctypes.c_size_t(), ctypes.c_size_t()
    seen.append(libc.pthread_getattr_np(ctypes.c_ulong(threading.get_ident()), attributes))
    libc.pthread_attr_getstack(attributes, ctypes.byref(start), ctypes.byref(size))
    return seen + [start.value < int(fields("self")[28]) <= start.value + size.value]


@probe
def memory_of_a_fork():
    block = mmap.mmap(-1, 3 * 4096, mmap.MAP_PRIVATE)
    start = ctypes.addressof(ctypes.c_char.from_buffer(block))
    # Its neighbours keep the page a mapping of its own.
    for offset in (0, 8192):
        libc.mprotect(ctypes.c_size_t(start + offset), 4096, mmap.PROT_READ)
    block[4096] = 1

    def dirty():
        lines = read("/proc/self/smaps").partition(f"\n{start + 4096:08x}-")[2].partition("VmFlags")[0].splitlines()
        return [line.split()[:2] for line in lines if line.startswith(("Shared_Dirty", "Private_Dirty"))]

    return [dirty(), in_child(dirty)]


@probe
def descriptors_in_proc():
    file, (reading, writing) = os.open("shown", os.O_CREAT | os.O_RDWR), os.pipe()
    os.write(file, b"abc")
    seen = []
    for folder in ("/proc/self/fd", f"/proc/{os.getpid()}/fd", "/dev/fd", f"/proc/self/task/{os.getpid()}/fd"):
        seen += [os.readlink(f"{folder}/{file}") == os.path.abspath("shown"), read(f"{folder}/{file}")]
        seen += [os.readlink(f"{folder}/{reading}") == f"pipe:[{os.fstat(writing).st_ino}]"]
        seen += [str(file) in os.listdir(folder), os.stat(f"{folder}/{file}").st_size, attempt(read, f"{folder}/999")]
    os.chmod(f"/proc/self/fd/{file}", 0o400)
    seen += [os.stat("shown").st_mode, table(f"/proc/self/fdinfo/{file}")["pos"]]
    with socket.create_server(("127.0.0.1", 0)) as listener, socket.socket(socket.AF_UNIX) as local:
        link = f"/proc/self/fd/{listener.fileno()}"
        seen += [os.readlink(link) == f"socket:[{os.stat(link).st_ino}]", stat.S_ISSOCK(os.stat(link).st_mode)]
        local.bind("shown.sock")
        seen.append(f" {os.fstat(local.fileno()).st_ino} shown.sock\n" in read("/proc/net/unix"))
    return seen + [subprocess.run(["/proc/self/exe", "-c", "exit(7)"]).returncode]


@probe
def ways_into_proc():
    top, own, before = os.open("/proc", os.O_RDONLY), str(os.getpid()), os.getcwd()
    folder = os.open("self", os.O_RDONLY, dir_fd=top)
    seen = [read("stat", folder).split()[0] == own, os.readlink("self", dir_fd=top) == own]
    seen += [os.stat("statm", dir_fd=folder).st_mode, os.fstat(folder).st_mode, os.lstat("/proc/self").st_mode]
    seen += [os.fstat(folder).st_ino == os.stat(f"/proc/{own}").st_ino, own in os.listdir(top)]
    seen += [call(ACCESS, b"/proc/self/stat", mode) for mode in (os.F_OK, os.R_OK, os.X_OK)]
    seen += [call(FACCESSAT, folder, b"status", os.R_OK), call(FACCESSAT2, AT_FDCWD, b"/proc/0", 0, 0)]
    seen += [attempt(read, path) for path in ("/proc/self", "/proc/uptime/", "/proc/99999999/stat")]
    seen += [attempt(os.mkdir, "/proc/new"), attempt(os.mkdir, "/proc/sys"), attempt(os.readlink, "/proc/stat")]
    for follows in (True, False):
        seen.append(attempt(lambda: os.getxattr("/proc/self/stat", "user.a", follow_symlinks=follows)))
        seen.append(os.listxattr("/proc/self/stat", follow_symlinks=follows))
    facts = room()
    seen += [call("fstatfs", folder, facts), struct.unpack_from("q", facts), read("//proc/./self/../sys/kernel/ostype")]
    os.chdir("/proc/self/task")
    seen += [os.getcwd() == f"/proc/{own}/task", os.listdir() == [own], read(f"{own}/../../comm") == read("../comm")]
    os.chdir(before)
    return seen


@probe
def rereading_proc():
    file, other = os.open("/proc/uptime", os.O_RDONLY), os.open("/proc/sys/kernel/random/uuid", os.O_RDONLY)
    times = [os.read(file, 99)]
    time.sleep(0.03)
    seen = [os.read(file, 99), os.fstat(file).st_size, os.lseek(file, 0, os.SEEK_SET)]
    times.append(os.read(file, 99))
    time.sleep(0.03)
    first, second, third = (float(text.split()[0]) for text in times + [os.pread(file, 99, 0)])
    seen += [first < second < third, len({os.pread(other, 99, 0) for _ in range(3)}), len(os.read(other, 99))]
    return seen + [len({read("/proc/sys/kernel/random/boot_id") for _ in range(2)})]


@probe
def settings_of_a_process():
    path = "/proc/self/oom_score_adj"
    seen = [attempt(write, path, text) for text in ("900\n", "1001", "x")]
    seen += [call(IOPRIO_SET, 1, os.getpid(), 2 << 13 | 6), call(IOPRIO_GET, 1, os.getpid())]
    return seen + [read(path), subprocess.check_output(["cat", path])]


@probe
def files_of_the_machine():
    count, facts = os.sysconf("SC_NPROCESSORS_ONLN"), room()
    call("sysinfo", facts)
    seen = [read("/proc/cpuinfo").count("processor\t:") == count, read("/proc/stat").count("\ncpu") == count]
    seen.append(table("/proc/meminfo")["MemTotal"] == f"{struct.unpack_from('32xq', facts)[0] >> 10} kB")
    seen += [read(f"/proc/sys/kernel/{name}").strip() == value
             for name, value in zip(["ostype", "hostname", "osrelease", "version"], os.uname())]
    seen += [int(read("/proc/sys/kernel/pid_max")) > os.getpid(), len(read("/proc/loadavg").split())]
    seen += [" /proc proc " in read("/proc/mounts"), "\tproc\n" in read("/proc/filesystems")]
    return seen + [os.path.isdir("/sys/devices/system/cpu/cpu0/topology"), "\npgfault " in read("/proc/vmstat")]


@probe
def polled_files():
    def poll(take=lambda number: os.read(number, 4096)):
        number = os.open("/proc/self/stat", os.O_RDONLY)
        text = take(number)
        os.close(number)
        return text

    def size():
        return int(poll().rsplit(b") ", 1)[1].split()[20])

    sizes = [size() for _ in range(3)]
    with mmap.mmap(-1, 64 << 20):
        seen = [size() - sizes[-1] >= 64 << 20]
    seen.append(size() - sizes[-1] < 32 << 20)
    start, buffer = poll()[:8], bytearray(8)
    seen.append(poll(lambda number: os.pread(number, 6, 2)) == start[2:])
    size()
    return seen + [poll(lambda number: os.preadv(number, [buffer], 0)), buffer == start]


@probe
def affinity_of_threads():
    allowed, seen = os.sched_getaffinity(0), []
    one = {max(allowed)}

    def work():
        os.sched_setaffinity(0, one)
        seen.extend([os.sched_getaffinity(0) == one, {libc.sched_getcpu()} == one, subprocess.check_output("nproc")])
        seen.append(table("/proc/thread-self/status")["Cpus_allowed_list"] == str(max(allowed)))

    thread = threading.Thread(target=work)
    thread.start()
    thread.join()
    seen += [os.sched_getaffinity(0) == allowed, attempt(os.sched_setaffinity, 0, [])]
    return seen + [attempt(os.sched_getaffinity, 99999999), attempt(os.sched_setaffinity, 99999999, one)]


@probe
def every_way_to_read_proc():
    file, buffer, (reading, writing) = os.open("/proc/uptime", os.O_RDONLY), room("64x"), os.pipe()
    seen = []
    for number, offset in [(295, 0), (327, 0), (327, -1), (19, 0)]:
        last = float(os.pread(file, 64, 0).split()[0])
        time.sleep(0.05)
        os.lseek(file, 0, os.SEEK_SET)
        call(number, file, vectors(buffer), 1, offset, 0, 0)
        seen.append(float(buffer.raw.split()[0]) > last)
    time.sleep(0.1)
    os.sendfile(writing, file, 0, 64)
    return seen + [float(os.read(reading, 64).split()[0]) > last + 0.12]


report()
