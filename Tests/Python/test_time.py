"""A busy program sees time pass, finite work stays cheap, and a limit of real time is no finding."""
import json
import re
import resource
import subprocess
import time

import pytest

PRELUDE = "import _socket, os, time\nfrom time import monotonic as now\n"

TICKER = """package main
import ("os"; "time")
func main() {
    time.AfterFunc(500*time.Millisecond, func() { os.Exit(1) })
    done := make(chan bool)
    go close(done)
    go func() { for range time.Tick(1) {} }()
    <-done
}"""

COLLECTOR = """package main
import ("os"; "time")
var garbage []byte
func main() {
    go func() {
        for lap := 0; lap < 200000; lap++ { garbage = make([]byte, 8192) }
        os.Exit(1)
    }()
    time.Sleep(20 * time.Millisecond)
}"""

# `busy KIND ROUNDS LAPS` computes and makes a call in each lap, and exits with 0 if its timer of 200 ms ends the loop.
BUSY = r"""
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
static void ring(int signal) { _exit(0); }
int main(int count, char **words) {
  struct sockaddr_in at = {AF_INET, htons(7000), {htonl(INADDR_LOOPBACK)}};
  int file = open("out", O_CREAT | O_WRONLY, 0644), server = socket(AF_INET, SOCK_STREAM, 0);
  int client = socket(AF_INET, SOCK_STREAM, 0), rounds = atoi(words[2]);
  bind(server, (void *)&at, sizeof at), listen(server, 1), connect(client, (void *)&at, sizeof at);
  server = accept(server, 0, 0);
  signal(SIGALRM, ring), ualarm(200000, 0);
  for (int lap = atoi(words[3]); lap > 0; lap--) {
    for (volatile int round = 0; round < rounds; round++) {}
    char byte = 0;
    switch (words[1][0]) {
      case 'w': write(file, &byte, 1); break;
      case 'o': time(0), close(open("out", O_RDONLY)); break;
      case 'a': access("out", F_OK); break;
      case 's': write(client, &byte, 1), read(server, &byte, 1); break;
    }
  }
  return 1;
}"""

# `bursts ROUNDS COUNT` computes so many times between two calls, and then spins until a sleeping thread releases it.
BURSTS = r"""
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>
static volatile unsigned long state = 1, is_released;
static void *release(void *unused) { usleep(100000), is_released = 1; return 0; }
int main(int count, char **words) {
  pthread_t other;
  pthread_create(&other, 0, release, 0), usleep(1000);
  for (int burst = atoi(words[2]); burst > 0; burst--) {
    unsigned long bits = state;
    for (long round = atol(words[1]); round > 0; round--) bits ^= bits << 13, bits ^= bits >> 7, bits ^= bits << 17;
    state = bits, access(".", F_OK);
  }
  if (is_released) return 1;
  while (!is_released) {}
}"""


def python(lab, name, text):
    lab.write(name, PRELUDE + text)
    return ["/usr/bin/python3", "-S", name]


def scenario(lab, client, server=None, count=1, script=(), **options):
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "5s", "quiet": "1s"}, "faults": {"script": script},
        "network": {"delay": {"kind": "exponential", "shortest": "100us", "mean": "200us"}},
        "system": {"protocol": "programs", "roles": {"db": count},
                   "options": {"programs": {"db": server or {"command": ["/bin/sleep", "999"]}}, **options}},
        "clients": {"command": python(lab, "c.py", client) if isinstance(client, str) else client}}))


def run(lab, code=0):
    return lab.orrery("run s.json5 --allow-scenario --no-story --follow", code)


@pytest.mark.parametrize("extra, most", [
    ("pass", 8000), ("os.write(2, b'.')", 8000), ("sum(range(9000)); os.pread(file, 1, 0)", 5000)])
@pytest.mark.slow
def test_a_consumer_reaches_its_checkpoint(lab, extra, most):
    scenario(lab, f"""
due, file = now() + 1, os.open(__file__, 0)
for record in range({most}):
    sum(range(1000))
    {extra}
    if now() > due: break
else: raise SystemExit(1)
""")
    run(lab)


@pytest.mark.parametrize("work", ["for _ in range(50000): now()", "for _ in range(12000): os.pread(file, 1, 0)"])
def test_finite_work_stays_cheap(lab, work):
    scenario(lab, f"file, start = os.open(__file__, 0), now()\n{work}\nassert now() - start < 0.01")
    run(lab)


@pytest.mark.parametrize("words, code", [
    pytest.param("write 50000 3000", 0, marks=pytest.mark.slow),
    pytest.param("open 50000 3000", 0, marks=pytest.mark.slow),
    pytest.param("access 50000 3000", 0, marks=pytest.mark.slow),
    pytest.param("send 0 20000", 0, marks=pytest.mark.slow),
    ("write 100 3000", 1), ("write 50000 1500", 1)])
def test_only_a_long_or_heavy_loop_lets_a_timer_fire(lab, words, code):
    lab.write("busy.c", BUSY)
    subprocess.run(["gcc", "-w", "-o", "busy", "busy.c"], cwd=lab.folder, check=True)
    scenario(lab, ["./busy", *words.split()])
    assert ("exited with code 1" in run(lab, code)) == bool(code)


@pytest.mark.slow
def test_the_search_for_spins_backs_off_and_still_finds_one(lab):
    lab.write("bursts.c", BURSTS)
    subprocess.run(["gcc", "-O1", "-pthread", "-o", "bursts", "bursts.c"], cwd=lab.folder, check=True)
    # A burst takes about 20 ms, which is long enough to be interrupted. Only a search can end the final spin.
    scenario(lab, ["./bursts", "10000000", "150"], spin_limit="1h")
    before, start = resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw, time.monotonic()
    lab.orrery("fuzz s.json5 --allow-scenario --jobs 1 --seeds 1..1 --run-timeout 120s")
    # Each ptrace stop causes one or two voluntary context switches, and a vain search takes over 128 stops.
    switches = resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw - before
    # The watchdog adds one every 4 ms of real time, however loaded the machine is.
    switches -= int((time.monotonic() - start) / 0.004)
    assert switches < 20_000


@pytest.mark.slow
def test_a_busy_test_is_named(lab):
    lab.write("test_it.py", "import unittest\nclass T(unittest.TestCase):\n def test_spins(_):\n  while 1: pass\n")
    output = lab.orrery("test --seed 1 --runs 1 --for 8s -- /usr/bin/python3 -m unittest", 2)
    assert re.search(r"test_spins \S+ \(the main thread of python3\) is using the CPU", output)


def test_many_broken_connections_are_no_retry_loop(lab):
    scenario(lab, """
server, ends = _socket.socket(), []
server.bind((b"127.0.0.1", 7000))
server.listen()
for _ in range(800):
    client = _socket.socket()
    client.connect((b"127.0.0.1", 7000))
    ends.append(server._accept()[0])
    os.write(ends[-1], b"unread")
    time.sleep(0.001)
    client.close()
time.sleep(1)
start, resets = now(), 0
for end in ends:
    try: os.read(end, 1)
    except ConnectionResetError: resets += 1
assert resets == 800 and now() - start < 0.01
""")
    run(lab)


@pytest.mark.slow
def test_a_busy_thread_does_not_slow_the_others(lab):
    scenario(lab, """
if os.fork() == 0:
    while now(): sum(range(1000))
time.sleep(1)
start = now()
for _ in range(100): os.getppid()
assert now() - start < 0.001
""")
    run(lab)


@pytest.mark.parametrize("host", ["127.0.0.1", "10.0.0.1", "nowhere"])
def test_retries_without_a_pause_become_slow(lab, host):
    scenario(lab, f"""
def hundred():
    start = now()
    for _ in range(100):
        try: _socket.socket().connect((b"{host}", 1))
        except OSError: os.write(2, b".")
    return now() - start
first = hundred()
assert any(hundred() > first + 0.08 for _ in range(12))
""")
    run(lab)


@pytest.mark.parametrize("source", [TICKER, COLLECTOR], ids=["ticker", "collector"])
def test_go_preempts_a_busy_goroutine(lab, source):
    lab.write("main.go", source)
    subprocess.run(["go", "build", "main.go"], cwd=lab.folder, check=True)
    scenario(lab, ["./main"])
    run(lab)


@pytest.mark.parametrize("limit, flags, words", [
    ("200ms", "", "--limit spin=800ms; it was in"),
    ("1h", "--run-timeout 2s", "seed 0x7 was busy in the main thread of python3 on n2"),
    ("1h", "--for 2s", "seed 0x7 has not ended")])
@pytest.mark.slow
def test_a_limit_of_real_time_leaves_the_run_undecided(lab, limit, flags, words):
    scenario(lab, "while True: pass", spin_limit=limit)
    output = lab.orrery(f"fuzz s.json5 --allow-scenario --jobs 1 --seeds 7..7 {flags}", 2)
    assert words in output and "s.json5@0x7" in output


def suite(lab, text, flags="--runs 1"):
    """Runs a Python program as a suite that announces no tests, and must pass."""
    command = " ".join(python(lab, "t.py", text))
    lab.orrery(f"test --seed 1 --jobs 1 --control off {flags} -- {command}")


@pytest.mark.slow
def test_readings_in_a_test_differ_by_a_microsecond_and_never_go_back(lab):
    suite(lab, """
there, back, last = os.pipe(), os.pipe(), 0
def read_often(last, count):
    for lap in range(count):
        reading = time.time_ns()
        assert reading - last >= 1000, (lap, reading - last)
        last = reading
        if lap % 41 == 40: os.stat("."), os.getcwd(), os.write(2, b"")
    return last
if os.fork() == 0:
    while text := os.read(there[0], 99).strip(b"."): os.write(back[1], b"%d" % read_often(int(text), 7))
    os._exit(0)
os.close(back[1])
for count in range(1, 100):
    os.write(there[1], b"%d" % read_often(last, count))
    last = int(os.read(back[0], 99))
os.write(there[1], b".")
""", "--runs 3")


POLLER = """
server, client = _socket.socket(), _socket.socket()
server.bind((b"127.0.0.1", 7000))
server.listen()
client.connect((b"127.0.0.1", 7000))
end = server._accept()[0]
def exchange(count, reply):
    start = now()
    for lap in range(count):
        client.send(b"ready?"), os.read(end, 9), os.write(end, reply(lap)), client.recv(9)
    return now() - start
"""


@pytest.mark.parametrize("reply, check", [('b"no"', "> 0.5"), ('b"%d" % lap', "< 0.1")], ids=["same", "changing"])
@pytest.mark.slow
def test_time_runs_faster_only_while_a_long_poll_gets_the_same_reply(lab, reply, check):
    suite(lab, f"""{POLLER}
assert exchange(10500, lambda lap: {reply}) < 1
assert exchange(1000, lambda lap: {reply}) {check}
""")


@pytest.mark.slow
def test_a_test_that_computes_until_a_deadline_reaches_it(lab):
    suite(lab, "due = now() + 1\nassert any(sum(range(1000)) and now() > due for _ in range(8000))")


def test_nodes_that_start_together_differ_by_a_millisecond(lab):
    server = {"command": python(lab, "s.py", "print('born', time.time_ns() // 10**6); time.sleep(99)")}
    scenario(lab, ["/bin/sleep", "3"], server, 5, [{"at": "1s", "for": "1s", "do": "crash", "node": "db"}])
    assert len(set(re.findall(r"born (\d+)", run(lab)))) == 10
