"""A branch of a snapshot is the run from the start, or Orrery makes that run in its place."""
import json
import re

import pytest

HEAD = """
import ctypes, fcntl, mmap, os, select, shutil, signal, socket, struct, sys, threading, time
from pathlib import Path
libc = ctypes.CDLL(None)
def child(work):
    return os.fork() or os._exit(work() or 0)
def fails(call, *arguments):
    try: call(*arguments)
    except OSError: return True
    return False
def snapshot():
    print("up"); time.sleep(1)
"""

SEGMENTS = """
libc.shmat.restype = ctypes.c_long
def attach(segment, flags=0):
    return (ctypes.c_char * 9).from_address(libc.shmat(segment, None, flags))
def status(segment):  # The key, mode, size and number of attachments.
    fields = ctypes.create_string_buffer(112)
    return None if libc.shmctl(segment, 2, fields) else struct.unpack_from("i16xH26xq32xq", fields)
def remove(segment):
    assert libc.shmctl(segment, 0, None) == 0
"""

# As PostgreSQL does, it refuses to start while its last segment is attached, and replaces that after a backend's crash.
POSTMASTER = SEGMENTS + """
def start():
    if (old := libc.shmget(5432, 56, 0)) >= 0:
        assert status(old)[3] == 0; remove(old)
    segment = libc.shmget(5432, 56, 0o3600); header = attach(segment)
    assert header.value == b""
    header.value = b"%d" % segment; print("segment", segment)
    return segment, header, [child(lambda: time.sleep(999)) for _ in "ab"]
def restart(segment, header, backends):
    assert header.value == b"%d" % segment and status(segment) == (5432, 0o600, 56, 3)
    for backend in backends: os.kill(backend, 9); os.waitpid(backend, 0)
    header.value = b"stale"; libc.shmdt(header)
    return start()
running = restart(*start())
"""

# Each program checks what it had at the snapshot, and then destroys that for the next branch.
STATES = {"files": """
kept = []
for top in ["/node/a", "/tmp/a", "/dev/shm/a", "/var/log/a"]:
    os.makedirs(top + "/b"); Path(top, "b/f").write_text("0123"); os.link(top + "/b/f", top + "/g")
    os.symlink("g", top + "/l")
    file = os.open(top + "/g", os.O_RDWR); os.read(file, 1)
    kept.append((top, file, os.dup(file), os.fstat(file), mmap.mmap(file, 4)))
os.chdir("a/b")
snapshot()
assert os.listdir() == ["f"]
for top, file, twin, status, pages in kept:
    assert sorted(os.listdir(top)) == ["b", "g", "l"] and os.stat(top + "/l") == status
    assert os.read(file, 1) + os.read(twin, 9) == b"123" and not os.get_inheritable(file) and os.get_inheritable(1)
    pages[:1] = b"x"
    assert Path(top, "b/f").read_text() == "x123"
    shutil.rmtree(top); Path(top).write_text("new")
""", "attributes": """
Path("f").touch(); os.mkdir("d")
for name in "fd": os.setxattr(name, "user.a", b"1")
snapshot()
for name in "fd":
    assert os.listxattr(name) == ["user.a"] and os.getxattr(name, "user.a") == b"1"
    os.setxattr(name, "user.a", b"2"); os.setxattr(name, "user.b", b"3")
os.unlink("f")
""", "contents": """
files = [os.memfd_create("m"), os.open("gone", os.O_RDWR | os.O_CREAT), os.open("f", os.O_RDWR | os.O_CREAT)]
os.unlink("gone")
for file in files: os.pwrite(file, b"end", 1 << 20)
snapshot()
for file in files:
    assert os.read(file, 2 << 20) == bytes(1 << 20) + b"end"
    os.pwrite(file, b"x" * (2 << 20), 0)
os.sync()
""", "files of O_TMPFILE": """
def unnamed(folder): return os.open(folder, os.O_TMPFILE | os.O_RDWR)
def name(file, path): assert libc.linkat(-100, b"/proc/self/fd/%d" % file, -100, path, 0x400) == 0
files = [unnamed("."), unnamed("/tmp")]
for file in files: os.write(file, b"draft")
name(unnamed("."), b"early")
snapshot()
for file in files:
    assert os.pread(file, 9, 0) == b"draft" and os.fstat(file).st_nlink == 0
    os.write(file, b"s"); os.fsync(file); os.close(file)
name(unnamed("."), b"late"); os.unlink("early")
""", "settings": """
server = socket.socket(socket.AF_UNIX); server.bind("s"); server.listen(1)
pages = mmap.mmap(-1, 1, mmap.MAP_PRIVATE); libc.mlock(ctypes.byref(ctypes.c_char.from_buffer(pages)), 1)
file = os.memfd_create("m"); os.fchmod(file, 0o640)
quiet = libc.syscall(56, 0, 0, 0, 0, 0) or os._exit(time.sleep(2) or 0)
os.waitpid(child(lambda: libc.mlockall(6)), 0)
libc.syscall(238, 4, 0, 0)  # set_mempolicy, as libnuma calls it
snapshot()
clients = [socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK) for _ in range(3)]
assert [fails(client.connect, "s") for client in clients] == [False, False, True]
assert fails(pages.madvise, mmap.MADV_DONTNEED) and os.fstat(file).st_mode & 0o777 == 0o640
assert fails(os.wait) and os.waitpid(quiet, -1 << 31) == (quiet, 0)
os.fchmod(file, 0o600)
""", "listing": """
os.mkdir("d")
for name in range(200): Path(f"d/{name:0200}").touch()
entries = os.scandir("d"); os.unlink(next(entries))
snapshot()
for entry in entries: os.unlink(entry)
os.rmdir("d")
""", "free space": """
for name in range(40): Path(str(name)).write_text("x")
free = os.statvfs(".").f_bfree
for name in range(20): os.unlink(str(name))
os.sync()
snapshot()
assert os.statvfs(".").f_bfree == free + 20
for name in range(20, 40): os.unlink(str(name))
os.sync()
""", "memory map": """
def grow():
    pages = mmap.mmap(-1, 1 << 24, mmap.MAP_PRIVATE, 7); pages[0] = 1
    return pages
first = grow()
snapshot()
second = grow()
assert Path("/proc/self/maps").read_text().count("rwxp") == 1
""", "memory": """
shared, wiped, hidden = mmap.mmap(-1, 1 << 24), *(mmap.mmap(-1, 4096, mmap.MAP_PRIVATE) for _ in "ab")
wiped.madvise(18); hidden.madvise(mmap.MADV_DONTFORK)
shared[0] = wiped[0] = hidden[0] = 7
writer = child(lambda: time.sleep(1.5) or shared.__setitem__(-1, 9))
snapshot()
assert (shared[0], shared[-1], wiped[0], hidden[0]) == (7, 0, 7, 7)
assert os.waitpid(child(lambda: wiped[0]), 0)[1] == os.waitpid(writer, 0)[1] == 0 and shared[-1] == 9
shared[0] = 1
""", "postmaster": POSTMASTER + """
snapshot()
for expected in [2, 3]:
    running = restart(*running)
    assert running[0] == expected and status(expected - 1) is None
""", "segments": SEGMENTS + """
removed = libc.shmget(-7, 9, 0o1600); kept = attach(removed); kept.value = b"kept"; remove(removed)
lone = libc.shmget(-7, 1 << 24, 0o1600); pages = attach(lone); pages.value = b"lone"; libc.shmdt(pages)
remove(libc.shmget(0, 9, 0o600))
viewed = libc.shmget(0, 9, 0o640); view, guarded = attach(viewed, 0o10000), attach(viewed)
libc.mprotect(guarded, 9, 0); libc.shmctl(viewed, 11, None)
closed = libc.shmget(0, 9, 0)
def state():
    maps = [line for line in Path("/proc/self/maps").read_text().splitlines() if "SYSV" in line]
    return [status(segment) for segment in range(-1, 99)], maps
before = state()
snapshot()
assert state() == before and libc.shmget(-7, 0, 0) == lone and libc.shmget(8, 0, 0) == -1
pages = attach(lone)
assert (kept.value, pages.value, view.value) == (b"kept", b"lone", b"")
assert libc.mprotect(view, 9, 3) == -1 and libc.mprotect(guarded, 9, 3) == 0
guarded.value = pages.value = b"new"; libc.shmdt(kept); remove(lone); remove(closed)
assert view.value == b"new" and status(removed) is None and libc.shmget(8, 9, 0o3600) == 5
# The real IDs of the later branches wrap around.
assert [remove(made := libc.shmget(0, 9, 0o600)) or made for _ in range(58)] == list(range(6, 64))
""", "pipes and sockets": """
(reader, writer), (one, other), listener = os.pipe(), socket.socketpair(), socket.socket(socket.AF_UNIX)
os.write(writer, b"unread"); listener.bind("door"); listener.listen(); one.setblocking(False)
counter, semaphore, many = os.eventfd(5), os.eventfd(2, os.EFD_SEMAPHORE), [os.dup(0) for _ in range(300)]
os.close(many[7])
snapshot()
assert os.dup(0) == many[7] and os.dup(0) == many[-1] + 1
os.close(writer)
assert (os.read(reader, 9), os.read(reader, 9)) == (b"unread", b"") and fails(one.recv, 1)
other.send(b"x"); other.close()
assert (one.recv(9), one.recv(9), os.eventfd_read(counter), os.eventfd_read(semaphore)) == (b"x", b"", 5, 1)
socket.socket(socket.AF_UNIX).connect("door"); listener.close()
assert fails(socket.socket(socket.AF_UNIX).connect, "door")
""", "epoll": """
poller, (seen, second, first, idle) = select.epoll(), [os.eventfd(0) for _ in range(4)]
for file in [seen, second, first, idle]: poller.register(file, select.EPOLLIN | select.EPOLLET)
os.eventfd_write(seen, 1); poller.poll(0); os.eventfd_write(first, 1); os.eventfd_write(second, 1)
snapshot()
assert poller.poll(0) == [(first, 1), (second, 1)]
os.eventfd_write(idle, 1)
assert poller.poll(0) == [(idle, 1)]
poller.unregister(idle)
""", "one-shot": """
poller, (reader, writer) = select.epoll(), os.pipe()
for file in [reader, os.eventfd(1)]: poller.register(file, select.EPOLLIN | select.EPOLLONESHOT)
os.write(writer, b"x"); poller.poll(0); os.read(reader, 1)
snapshot()
os.close(writer)
assert poller.poll(0) == []
poller.modify(reader, select.EPOLLIN)
assert poller.poll(0) == [(reader, select.EPOLLHUP)]
""", "locks": """
Path("f").write_text("0123")
def blocked(lock, *part):
    return os.waitpid(child(lambda: fails(lock, open("f", "r+"), fcntl.LOCK_EX | fcntl.LOCK_NB, *part)), 0)[1] != 0
file = open("f", "r+"); fcntl.flock(file, fcntl.LOCK_EX); fcntl.lockf(file, fcntl.LOCK_EX, 2, 1)
snapshot()
assert blocked(fcntl.flock) and [blocked(fcntl.lockf, 1, at) for at in range(4)] == [False, True, True, False]
file.close()
assert not blocked(fcntl.flock) and not blocked(fcntl.lockf)
""", "children": """
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
reader, writer = os.pipe()
def parent():
    child(lambda: libc.prctl(1, 9) or time.sleep(99)); time.sleep(99)
killed = child(parent); os.close(writer)
exiting = child(lambda: time.sleep(1.5) or 3)
snapshot()
assert os.waitpid(exiting, os.WNOHANG) == (0, 0) and Path("/proc/self/stat").read_text().split()[37] == "17"
info = signal.sigwaitinfo([signal.SIGCHLD])
assert (info.si_pid, info.si_status) == (exiting, 3) and os.wait() == (exiting, 3 << 8)
handle = os.pidfd_open(killed); signal.pidfd_send_signal(handle, signal.SIGTERM)
info = os.waitid(os.P_PIDFD, handle, os.WEXITED)
assert (info.si_pid, info.si_code, info.si_status) == (killed, os.CLD_KILLED, 15) and fails(os.wait)
assert os.read(reader, 1) == b""
""", "threads and signals": """
signal.pthread_sigmask(signal.SIG_BLOCK, [10, 12]); os.kill(os.getpid(), 12)
def work():
    libc.prctl(15, b"helper"); libc.fesetround(0x800); signal.sigwait([10])
    seen.extend([Path("/proc/thread-self/comm").read_text(), libc.fegetround()])
seen, thread = [], threading.Thread(target=work); thread.start(); time.sleep(0.1)
snapshot()
assert signal.sigpending() == {12} and signal.sigwaitinfo([12]).si_pid == os.getpid()
signal.pthread_kill(thread.ident, 10); thread.join()
assert seen == ["helper\\n", 0x800] and libc.fegetround() == 0
"""}

# It computes between its sleeps, so that snapshots pay, and it fails only if it is crashed late.
BUSY = """
assert not os.path.exists("late")
snapshot()
for lap in range(40):
    sum(range({})); time.sleep(0.02)
Path("late").touch()
"""
FAULTS = [{"at": "1850ms", "for": "10ms", "do": "pause", "node": "n1"},
          {"at": "2s", "for": "10ms", "do": "crash", "node": "n1"}]


def scenario(lab, program, runs_per_boot=4, **more):
    lab.write("server.py", HEAD + program + '\nprint("done"); time.sleep(999)')
    server = {"command": ["/usr/bin/python3", "-S", "server.py"], "ready": {"log": "up"}, "marks": {"done": "done"}}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "3s", "quiet": "2s"}, "check": {"sometimes": ["done"]},
        "system": {"protocol": "programs", "roles": {"db": 1},
                   "options": {"runs_per_boot": runs_per_boot, "programs": {"db": server}}},
        "clients": {"count": 1, "command": ["/bin/sleep", "4"]}, **more}))


def fuzz(lab, flags="--runs 4 --verify-every 1", code=0, mode="log"):
    return lab.orrery(f"fuzz s.json5 --allow-scenario --seed 1 --jobs 1 {flags}", code, ORRERY_SNAPSHOTS=mode)


@pytest.mark.parametrize("state", STATES)
def test_every_branch_has_the_state_of_the_snapshot(lab, state):
    scenario(lab, STATES[state])
    text = fuzz(lab)
    assert text.count("snapshot 0 restored") == 4 and "without a snapshot" not in text, text


@pytest.mark.parametrize("fault", ["crash", "power-loss"])
def test_a_server_with_a_segment_restarts_in_a_branch(lab, fault):
    script = [{"at": "1500ms", "for": "10ms", "do": fault, "node": "n1"}]
    scenario(lab, STATES["postmaster"], faults={"script": script})
    text = fuzz(lab)
    assert text.count("snapshot 0 restored") == 4 and "without a snapshot" not in text, text


@pytest.mark.parametrize("program, reason", [
    ("os.mkfifo('p'); os.open('p', os.O_RDWR); snapshot()", "a process has /node/p open"),
    ("child(int); time.sleep(0.1); snapshot(); os.wait()", "a process is a zombie"),
    ("libc.semget(1, 1, 0o1600); snapshot()", "a node has System V semaphores"),
    ("snapshot(); assert libc.semget(1, 1, 0o3600) >= 0", "a process has a new System V semaphore"),
    ("snapshot(); [libc.shmget(0, 9, 0o600) for _ in range(65)]", "a program has made over 64 System V segments"),
    ("snapshot(); libc.shmctl(0, 14, ctypes.create_string_buffer(99))", "a process lists the System V segments"),
    ("libc.shmget(0, 9, 0o4600); snapshot()", "a process has a segment of huge pages"),
    pytest.param(SEGMENTS + "libc.mprotect(attach(libc.shmget(0, 8192, 0o600)), 1, 0); snapshot()",
                 "a process has attached only a part of a System V segment", id="split segment"),
    ("snapshot(); assert libc.mq_open(b'/q', os.O_CREAT | os.O_EXCL, 0o600, None) >= 0",
     "a process has a POSIX message queue (mq_open)"),
    ("f = os.memfd_create('m', os.MFD_ALLOW_SEALING); snapshot(); fcntl.fcntl(f, fcntl.F_ADD_SEALS, fcntl.F_SEAL_SEAL)",
     "a process has seals"),
    ("f = os.memfd_create('m'); snapshot(); fails(os.setxattr, f, 'user.a', b'1')",
     "a process has extended attributes on a deleted file"),
    ("f = os.open('.', os.O_TMPFILE | os.O_RDWR); snapshot(); "
     "assert libc.linkat(-100, b'/proc/self/fd/%d' % f, -100, b'f', 0x400) == 0",
     "a run names a file that had no name at the snapshot"),
    ("os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0)); snapshot()", "a process has a scheduling policy"),
    ("os.waitpid(child(lambda: os.sched_setscheduler(os.getppid(), os.SCHED_BATCH, os.sched_param(0))), 0); snapshot()",
     "a process has a scheduling policy"),
    ("os.pipe2(os.O_DIRECT); snapshot()", "a pipe is in packet mode"),
    ("libc.mlockall(6); snapshot()", "a process has locks on future pages"),
    ("kind, lock = (ctypes.create_string_buffer(64) for _ in 'ab'); libc.pthread_mutexattr_setrobust(kind, 1); "
     "libc.pthread_mutex_init(lock, kind); libc.pthread_mutex_lock(lock); snapshot()", "a thread owns a robust mutex"),
    ("libc.syscall(56, 0x400 | signal.SIGCHLD, 0, 0, 0, 0) or time.sleep(999); snapshot()", "two processes share"),
    ("snapshot(); os.unlink('/etc/profile')", "a run has changed its private copy of /etc/profile"),
    ("snapshot(); os.chmod('/etc/default', 0o700)", "a run has changed its private copy of /etc/default"),
    ("Path('/etc/default/a').touch(); snapshot(); shutil.rmtree('/etc/default'); os.mkdir('/etc/default')",
     "a run has changed its private copy of /etc/default"),
    # An ACL that names a user, and so is more than a mode.
    ("Path('f').touch(); snapshot(); os.setxattr('f', 'system.posix_acl_access', bytes.fromhex("
     "'02000000 01000600ffffffff 02000400e8030000 04000400ffffffff 10000400ffffffff 20000400ffffffff'))",
     "a run has changed its private copy of /f"),
    ("pages = mmap.mmap(-1, 1, prot=mmap.PROT_READ); snapshot()", "shared memory is write-protected"),
    ("snapshot(); libc.prctl(36, 1)", "a process calls prctl"),
    ("Path('f').write_text('a'); pages = mmap.mmap(os.open('f', 0), 1, mmap.MAP_PRIVATE); snapshot(); open('f', 'w')",
     "a run has changed a file that is mapped privately"),
])
@pytest.mark.slow
def test_a_state_that_cannot_be_copied_runs_from_the_start(lab, program, reason):
    scenario(lab, program)
    assert f"running without a snapshot: {reason}" in fuzz(lab)


@pytest.mark.parametrize("condition, code", [("==", 2), ("!=", 1)])
def test_a_wrong_branch_is_neither_a_finding_nor_a_pass(lab, condition, code):
    # set_tid_address tells the real thread ID, which is another in a branch.
    scenario(lab, f"real = libc.syscall(218, 0); snapshot(); assert libc.syscall(218, 0) {condition} real")
    assert "differed when it ran from a snapshot" in fuzz(lab, "--runs 4 --no-story", code)


# The real parent of a branch is its frozen original, which has the page faults of all earlier branches.
LEAK = """
def real(process): return Path(f"/orrery/proc/{process}/stat").read_text().split()
own = real("self")[0]; snapshot(); now = real("self")
is_new = real(now[3])[10] == "0" or now[0] == own
"""


def test_a_leak_between_branches_is_no_pass_even_if_findings_are_accepted(lab):
    # Seed 3 is the last of its boot, so the third branch is the first after a rewind.
    scenario(lab, LEAK + "time.sleep(is_new)")
    flags = "fuzz s.json5 --allow-scenario --jobs 1 --no-story --fail-on none --seeds"
    assert "seed 0x5 differed" in lab.orrery(f"{flags} 3..6", 2)
    scenario(lab, LEAK + "assert not is_new")
    assert "others may be wrong" in lab.orrery(f"{flags} 0..3", 2)


@pytest.mark.parametrize("verb", ["explain", "why --futures 5 --jobs 1"])
@pytest.mark.slow
def test_a_leak_between_reruns_changes_no_cause(lab, verb):
    scenario(lab, LEAK + "assert is_new and not os.path.exists('f'); Path('f').touch()", 1, faults={"script": FAULTS})
    fast, slow = (lab.orrery(f"{verb} s.json5@1 --allow-scenario --json", ORRERY_SNAPSHOTS=mode)
                  for mode in ["on", "off"])
    assert "differed when it ran from a snapshot" in fast and fast[fast.index("{"):] == slow[slow.index("{"):]


def test_a_pass_says_how_few_boots_it_had(lab):
    scenario(lab, "snapshot()")
    assert "6 runs of s shared 2 boots" in fuzz(lab, "--runs 6 -q")
    assert "shared" not in fuzz(lab, "--runs 1")


def test_a_preempted_process_is_restored_where_it_spins(lab):
    scenario(lab, """
pages = mmap.mmap(-1, 4); lock = ctypes.byref(ctypes.c_int.from_buffer(pages))
libc.pthread_spin_init(lock, 1); libc.pthread_spin_lock(lock)
child(lambda: libc.pthread_spin_lock(lock)); time.sleep(0.01)
snapshot()
libc.pthread_spin_unlock(lock)
assert os.wait()[1] == 0
""")
    assert fuzz(lab).count("snapshot 0 restored") == 4


@pytest.mark.parametrize("early", [
    "early = b'a' * (40 << 20)", SEGMENTS + "ctypes.memset(attach(libc.shmget(0, 40 << 20, 0o600)), 1, 40 << 20)",
], ids=["heap", "segment"])
def test_a_snapshot_hides_no_memory_from_the_limit(lab, early):
    scenario(lab, early + "; snapshot(); late = b'a' * (28 << 20)")
    output = lab.orrery("fuzz s.json5?system.options.memory_mib=64 --allow-scenario --runs 1 --no-story --json", 1)
    assert lab.finding(output)["property"] == "node-within-limits"


def test_runs_per_boot_cannot_vary(lab):
    scenario(lab, "snapshot()", varies={"system.options.runs_per_boot": [2, 4]})
    assert "runs_per_boot cannot vary" in fuzz(lab, code=65)


def test_seeds_share_their_boot_and_nothing_after_it(lab):
    scenario(lab, "print('drew', os.urandom(8).hex()); snapshot(); print('drew', os.urandom(8).hex())")
    logs = [lab.orrery(f"run s.json5 --seed {seed} --follow --allow-scenario") for seed in [4, 7, 8]]
    boots, rests = zip(*(re.findall(r"drew (\w+)", log) for log in logs))
    assert boots[0] == boots[1] != boots[2] and len(set(rests)) == 3


@pytest.mark.slow
def test_a_campaign_with_shared_boots_can_be_split_and_merged(lab):
    scenario(lab, "snapshot(); assert os.urandom(1)[0] < 128")
    for part in [1, 2]:
        fuzz(lab, f"--runs 16 --part {part}/2 --results {part}.jsonl/ --no-story", 1)
    outputs = fuzz(lab, "--runs 16 --no-story --json", 1, mode="off"), lab.orrery("merge 1.jsonl 2.jsonl --json", 1)
    assert [lab.report(output)["runs"] for output in outputs] == [16, 16]
    whole, merged = map(lab.finding, outputs)
    assert (merged["runs"], merged["seed"]) == (whole["runs"], whole["seed"])


@pytest.mark.parametrize("verb, load, depth", [("explain", 2_000_000, 1), ("why --futures 5 --jobs 1", 1, 0)])
@pytest.mark.slow
def test_reruns_begin_at_a_snapshot_and_say_the_same(lab, verb, load, depth):
    scenario(lab, BUSY.format(load), runs_per_boot=1, faults={"script": FAULTS})
    fast, slow = (lab.orrery(f"{verb} s.json5@1 --allow-scenario --json", ORRERY_SNAPSHOTS=mode)
                  for mode in ["log", "off"])
    assert f"snapshot {depth} restored" in fast and "snapshot" not in slow
    assert fast[fast.index("{"):] == slow[slow.index("{"):]


@pytest.mark.slow
def test_a_later_snapshot_keeps_the_ids_of_segments(lab):
    laps = BUSY.format(2_000_000).replace("time.sleep", "running = restart(*running); time.sleep")
    scenario(lab, POSTMASTER + laps.replace("Path(", "assert running[0] == 41; Path("), 1, faults={"script": FAULTS})
    fast, slow = (lab.orrery("explain s.json5@1 --allow-scenario --json", ORRERY_SNAPSHOTS=mode)
                  for mode in ["log", "off"])
    assert "snapshot 1 restored" in fast and "without a snapshot" not in fast and "differed" not in fast
    assert fast[fast.index("{"):] == slow[slow.index("{"):]


@pytest.mark.slow
def test_a_capsule_shrunk_from_snapshots_replays_from_the_start(lab):
    scenario(lab, BUSY.format(1), runs_per_boot=1, faults={"script": FAULTS})
    text = lab.orrery("shrink s.json5@1 --allow-scenario --jobs 1 --for 45s", ORRERY_SNAPSHOTS="log")
    assert "snapshot 0 restored" in text and "does not replay" not in text and "crash" in text and "pause" not in text


def test_a_study_starts_its_programs_once(lab):
    # The real thread ID differs with every start.
    scenario(lab, "snapshot(); print('real', libc.syscall(218, 0))", runs_per_boot=1)
    lab.write("steps", "goto 1500ms\ngoto 0s\nrun\ngoto 1500ms\n")
    seen = re.findall(r"real (\d+)", lab.orrery("study s.json5@1 --allow-scenario --script steps"))
    assert len(seen) == 2 and seen[0] == seen[1]
