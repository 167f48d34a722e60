"""gdb at a node of a replay, which must stay the same run."""
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import time

import pytest

SERVER = r"""
#include <arpa/inet.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include <x86intrin.h>
pthread_mutex_t lock;
int total;
volatile int is_released;
int add(int amount) {
  pthread_mutex_lock(&lock);
  int sum = total += amount;
  pthread_mutex_unlock(&lock);
  return sum;
}
void *tick(void *unused) { for (;;) add(0), usleep(100000); }
void *release(void *unused) { usleep(200); is_released = 1; return 0; }
void spin(void) { while (!is_released); }
void child(void) { printf("child %d\n", total); }
void odd(void) {
  unsigned long flags, stamp = __rdtsc();
  asm volatile("mov $39, %%eax; syscall; mov $24, %%eax; syscall; xor %%eax, %%eax; cpuid; pushf; pop %0"
               : "=r"(flags) :: "rax", "rbx", "rcx", "rdx", "r11");
  printf("odd %lu %lu\n", stamp, flags & 0x100);
}
void handle(int peer, char amount) {
  int sum = add(amount);
  write(peer, &sum, sizeof sum);
  printf("sum %d\n", sum);
  if (amount == 2) odd();
  if (amount == 3 && !fork()) child(), exit(0);
  pthread_t other;
  if (amount == 4) pthread_create(&other, 0, release, 0), spin();
  if (amount == 5 && getenv("CRASH")) *(volatile int *)0 = 1;
  if (getenv("PEEK")) printf("code %d\n", *(char *)child);
  wait(0);
}
int ask(char amount) {
  struct addrinfo *found, hints = {.ai_family = AF_INET};
  int sum = 0, peer = socket(AF_INET, SOCK_STREAM, 0);
  getaddrinfo("n1", "7000", &hints, &found);
  if (!connect(peer, found->ai_addr, found->ai_addrlen)) write(peer, &amount, 1), read(peer, &sum, sizeof sum);
  return close(peer), sum;
}
int main(int count, char **words) {
  setbuf(stdout, 0);
  for (char amount = 1; count > 1; amount++, usleep(300000)) {
    printf("got %d\n", ask(amount));
    if (amount == 5) return 0;
  }
  pthread_t other;
  pthread_create(&other, 0, tick, 0), pthread_create(&other, 0, tick, 0);
  struct sockaddr_in address = {AF_INET, htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  bind(listener, (void *)&address, sizeof address), listen(listener, 8), puts("ready");
  for (char amount;;) {
    int peer = accept(listener, 0, 0);
    if (read(peer, &amount, 1) == 1) handle(peer, amount);
    close(peer);
  }
}
"""
AGREES = "another process agrees"
# Without the symbols of the C library, gdb starts ten times as fast.
GDB = ["gdb", "-nx", "-batch", "-iex", "set debug-file-directory /nowhere", "-iex", "set debuginfod enabled off"]


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    folder = tmp_path_factory.mktemp("server")
    (folder / "server.c").write_text(SERVER)
    subprocess.run(["clang", "-w", "-g", "-pthread", "-o", "server", "server.c"], cwd=folder, check=True)
    return (folder / "server").read_bytes()


class Replay:
    def __init__(self, lab):
        self.lab, self.processes = lab, []

    def scenario(self, server=None, faults=(), client=("./server", "client"), **options):
        self.lab.write("s.json5", json.dumps({
            "orrery": 1, "name": "s", "phases": {"chaos": "3s", "quiet": "1s"}, "faults": {"script": faults},
            "system": {"protocol": "programs", "roles": {"db": 1}, "options": {
                "programs": {"db": {"command": ["./server"], "ready": {"log": "ready"}, **(server or {})}},
                **options}},
            "clients": {"count": 1, "command": client}}))

    def spawn(self, command, **more):
        self.processes.append(subprocess.Popen(
            command, cwd=self.lab.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **more))
        return self.processes[-1]

    def start(self, flags):
        orrery = os.environ.get("ORRERY_PROGRAM") or shutil.which("orrery")
        self.process = self.spawn(
            [orrery, "replay", "s.json5@1", "--allow-scenario", "--no-story", *flags.split()],
            env={"PATH": f"{self.lab.folder}/tools", "XDG_CACHE_HOME": f"{self.lab.folder}/cache"})
        self.head = ""
        while "target remote" not in self.head:
            line = self.process.stdout.readline()
            assert line, self.head
            self.head += line
        self.script, self.socket = re.search(r"gdb -x (\S+)\n.*target remote (\S+)", self.head).groups()

    def gdb(self, flags, *commands):
        self.start(flags)
        options = [word for command in commands for word in ("-ex", command)]
        return self.spawn([*GDB, "-x", self.script, *options]).communicate(timeout=120)[0]

    def end(self, code=0):
        self.process.wait(120)
        text = self.process.stdout.read()
        assert self.process.returncode == code, text
        assert not os.path.exists(self.socket)
        return text


@pytest.fixture
def replay(lab, program):
    lab.write("server", program)
    made = Replay(lab)
    made.scenario()
    yield made
    for process in made.processes:
        process.kill()
        process.wait()
        process.stdout.close()


def in_order(text, *patterns):
    assert re.search(".*?".join(patterns), text, re.S), text


@pytest.mark.parametrize("preemption", [False, True])
@pytest.mark.slow
def test_breakpoints_steps_and_watchpoints_leave_the_digest(replay, preemption):
    replay.scenario(preemption=preemption, spin_limit="300ms")
    digest = replay.lab.report(replay.lab.orrery("replay s.json5@1 --allow-scenario --json"))["digest"]
    text = replay.gdb(
        "--gdb n1", "break add if amount", "continue", "backtrace", "info threads", "shell sleep 1.5", "next", "next",
        "print sum", "finish", "next", "next", "delete", "watch total", "continue", "delete",
        "break odd", "continue", "next", "next", "next", "break child", "continue", "backtrace", "print total",
        "break spin", "continue", "stepi 20", "finish", "info sharedlibrary", "continue")
    in_order(text, r"add \(amount=1\)", r"#1 [^\n]* handle ", r"#2 [^\n]* main ", r"\n  3 +Thread", r"\$1 = 1\n",
             r"returned is \$2 = 1", r'printf\("sum', "Old value = 1\nNew value = 3", r"odd \(\)", r'printf\("odd',
             r"child \(\)", r"#1 [^\n]* handle ", r"\$3 = 6", r"spin \(\)", r"handle \(", r"libc\.so",
             "the run is over")
    assert f"digest {digest}: {AGREES}" in replay.end()


def test_code_reads_as_in_the_file_beside_failpoints(replay):
    crash = {"at": "0s", "for": "3s", "do": "aimed-crash", "after": "handled", "probability": 0.001,
             "down": ["10ms", "20ms"]}
    replay.scenario({"marks": {"handled": {"function": "handle"}}}, faults=[crash], preemption=True)
    reads = ["x/300xb handle", "x/100xb odd"]
    text = replay.gdb("--gdb n1", "break *handle", "ignore 1 2", "continue", *reads, "ignore 1 9", "continue",
                      "info breakpoints")
    plain = replay.spawn([*GDB, "server", "-ex", reads[0], "-ex", reads[1]]).communicate()[0]
    assert re.findall(r"\t0x\w\w\b", text) == re.findall(r"\t0x\w\w\b", plain) != []
    assert "already hit 5 times" in text
    assert AGREES in replay.end()


def test_breakpoints_outlast_a_wrapper_and_a_restart(replay):
    replay.lab.write("start.sh", "#!/bin/sh\nexec /scenario/server\n")
    replay.scenario({"command": ["./start.sh"]}, faults=[{"at": "400ms", "for": "100ms", "do": "crash", "node": "n1"}])
    text = replay.gdb("--gdb n1:start.sh", "break handle", "continue", "continue", "continue", "print total", "detach")
    in_order(text, "executing new program", r"amount=1 ", r"amount=2 ", "n1 starts it again", r"amount=3 ", r"\$1 = 0")
    assert AGREES in replay.end()


def test_a_crash_stops_gdb_and_stays_a_finding(replay):
    replay.scenario({"env": {"CRASH": "1"}})
    log = replay.lab.orrery("replay s.json5@1 --allow-scenario --log --no-story", 1)
    event = re.findall(r"#(\d+) [^#]*<#[^#]*sum 6", log)
    text = replay.gdb(f"--debug {event[0]}", "print total", "continue", "backtrace", "continue")
    assert f"server on n1 is stopped before event {event[0]}." in replay.head
    in_order(text, r"\$1 = 3", "received signal SIGSEGV", r"#0 [^\n]*handle ", "terminated with signal SIGSEGV")
    in_order(replay.end(1), AGREES, "FAIL  reproduced")


def test_a_test_program_can_be_debugged_but_not_changed(replay):
    text = replay.gdb("--gdb n2", "break ask", "continue", "set var amount = 9", "print add(1)", "print amount",
                      "delete", "continue")
    in_order(text, r"ask \(amount=1 ", "not allowed", "Cannot call functions", r"\$1 = 1 ", "exited normally")
    assert AGREES in replay.end()


def test_a_run_that_gdb_has_changed_is_not_judged(replay):
    replay.scenario({"env": {"PEEK": "1"}})
    replay.gdb("--gdb n1", "break *child", "continue", "continue")
    text = replay.end(2)
    assert "NOT JUDGED" in text and "digest" not in text and "valid" not in text


def test_symbols_come_from_the_image_and_kill_gives_no_verdict(replay, program):
    libraries = re.findall(r"/\S+", subprocess.check_output(["ldd", replay.lab.folder / "server"], text=True))
    replay.lab.image({"opt/inside": program, **{path[1:]: open(path, "rb").read() for path in libraries}})
    replay.scenario({"image": "./images", "command": ["/opt/inside"]})
    text = replay.gdb("--gdb n1", "break handle", "continue", "info inferiors", "kill")
    in_order(text, r"handle \(peer", "target:/opt/inside", "killed")
    assert replay.end(2) == "NOT JUDGED  gdb has killed the run\n"


def test_malformed_packets_and_ctrl_c(replay):
    replay.start("--gdb n1")
    assert os.stat(os.path.dirname(replay.socket)).st_mode & 0o777 == 0o700
    with socket.socket(socket.AF_UNIX) as link:
        link.settimeout(60)
        link.connect(replay.socket)
        answers = link.makefile("rb")

        def ask(body, after=b""):
            link.sendall(b"$%s#%02x%s" % (body, sum(body) % 256, after))
            assert answers.read(2) == b"+$", body
            reply = b"".join(iter(lambda: answers.read(1), b"#"))
            assert int(answers.read(2), 16) == sum(reply) % 256
            return reply

        for broken in [b"$g#00", b"noise$$g#zz", b"$" + b"a" * 70_000 + b"#70"]:
            link.sendall(broken)
            assert answers.read(1) == b"-"
        huge = b"7fffffffffffffff"
        for body in [b"m", b"m0,8", b"m-1,8", b"m" + huge + b"," + huge, b"m3fffffffffffffff,3fffffffffffffff", b"Z0",
                     b"Z0,0,1", b"Z2,1,3fffffffffffffff", b"Z2,1,20", b"Hgp1.1", b"Tzz", b"vCont;", b"vCont;x",
                     b"vCont;C", b"vCont;s:p1.1", b"qXfer:auxv:read::1", b"M0,1:00", b"P0=00", b"G", b"X0,0:"]:
            assert ask(body).startswith(b"E"), body
        for body in [b"", b"\xff\xfe", b"qXfer:", b"qXfer:auxv:write::0,1", b"c1234", b"vFile:unlink:2f", b"Z9,1,1"]:
            assert ask(body) == b"", body
        for body in [b"open:", b"open:2,0,0", b"open:zz,0,0", b"open:2f,0,0", b"open:%s,1,0" % b"/x".hex().encode(),
                     b"pread:0,1,0", b"pread:1", b"close:1", b"fstat:" + huge]:
            assert ask(b"vFile:" + body).startswith(b"F-1,"), body
        assert ask(b"qXfer:auxv:read::3fffffffffffffff,3fffffffffffffff") == b"l"
        assert b'name="server"' in ask(b"qXfer:threads:read::0,1000")
        assert ask(b"vCont;c", after=b"\x03").startswith(b"T02")
        link.sendall(b"$m12")
        answers.close()
    in_order(replay.end(), "may not write", "gdb has left", AGREES)


def test_ctrl_c_while_nobody_has_connected(replay):
    replay.start("--gdb n1")
    time.sleep(0.2)
    replay.process.send_signal(signal.SIGINT)
    assert "digest" not in replay.end(130)


@pytest.mark.parametrize("flags, complaint", [
    ("--gdb n7", "the nodes are n1, n2"), ("--gdb n1:other", "n1:other never ran"),
    ("--debug 999999", "the run ends after"), ("--gdb n1 --json", "excludes --json")])
def test_bad_targets(replay, flags, complaint):
    assert complaint in replay.lab.orrery(f"replay s.json5@1 --allow-scenario {flags}", 64)
