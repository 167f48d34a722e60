"""Retry storms, leaks, and the faults `fd-exhaustion` and `connection-limit`."""
import re
import subprocess

import pytest
from test_process_faults import driver, fault, python, run, server

JSON = "run --seed 1 --json"
SERVER = """
import _thread
def serve(file):
    try:
        while request := os.read(file, 99): os.write(file, request)
    except OSError: pass
    os.close(file)
listener = listen()
while True: _thread.start_new_thread(serve, (listener._accept()[0],))
"""
RETRIES = """
def refused():
    try: connect(b"10.0.0.1", 7001)
    except OSError: pass
def unknown():
    try: _socket.getaddrinfo(b"nowhere", 1, _socket.AF_INET)
    except OSError: pass
def echo(*replies):
    for reply in replies: connection.send(reply); connection.recv(len(reply), _socket.MSG_WAITALL)
def repeat(attempt, count=250):
    end = time.monotonic() + 0.3
    while (count := count - 1) > 0 or time.monotonic() < end: attempt()
connection = connect(); connection.settimeout(None)
"""


def warnings(lab, output):
    return lab.report(output).get("warnings", [])


@pytest.mark.parametrize("attempt, target, error", [
    ("refused()", "n1:7001", "connection refused"), ("(unknown(), time.sleep(0.001))", "nowhere", "NXDOMAIN"),
    ("echo(b'HTTP/1.1 429 Slow down')", "n1:7000", "HTTP 429"), ("echo(b'-LOADING data')", "n1:7000", "-LOADING"),
    (r"echo(b'BEGIN', b'1\0\0\0\4E\0\0\0\x13SERROR\0C25006\0\0')", "n1:7000", "SQLSTATE 25006"),
    (r"echo(b'\x0d\0\0\1\xff\x0a\x05#HY000read')", "n1:7000", "MySQL error 1290"),
], ids=["connect", "lookup", "http", "redis", "postgres", "mysql"])
@pytest.mark.slow
def test_a_retry_without_backoff_is_a_warning(lab, attempt, target, error):
    [warning] = warnings(lab, run(lab, server(lab, SERVER), RETRIES + f"repeat(lambda: {attempt})", verb=JSON))
    assert (warning["name"], warning["node"], warning["targets"]) == ("retry-storm", "n2", [target])
    assert f"({error})" in warning["detail"] and warning["per_second"] > 50


def test_a_campaign_names_the_seed_of_a_storm_and_a_key_makes_it_fail(lab):
    scenario = lab, server(lab, SERVER), RETRIES + "repeat(refused, 120)"
    fuzz = "fuzz --seeds 3..4 --jobs 1 --verify-every 0"
    assert re.search(r"retry-storm in 2 runs, first in seed 0x3: n2 .* \d+ times a second", run(*scenario, verb=fuzz))
    output = run(*scenario, code=1, verb=JSON, severity={"retry-storm": "fail"})
    assert lab.finding(output)["property"] == "no-retry-storm"


@pytest.mark.parametrize("client", [
    "import _thread\nfor _ in range(20): _thread.start_new_thread(repeat, (lambda: (refused(), time.sleep(0.05)),))\n"
    "time.sleep(1)",
    "repeat(lambda: echo(b'HTTP/1.1 404 Not found'))",
], ids=["tasks that sleep", "an answer"])
def test_many_failures_need_be_no_storm(lab, client):
    assert warnings(lab, run(lab, server(lab, SERVER), RETRIES + client, verb=JSON)) == []


def test_the_operations_of_a_workload_are_no_retries(lab):
    work = "def work():\n    try: return connect(b'10.0.0.1') and not time.sleep(0.1)\n    except OSError: pass"
    refusal = fault("connection-limit", 0, 1, error="refused")
    output = run(lab, server(lab, SERVER), driver(lab, work, rate=1000), refusal, chaos=1, verb=JSON)
    assert lab.report(output)["operations"]["fail"] > 150 and warnings(lab, output) == []


RECONNECTS = """
import _thread
kept, lock = [], _thread.allocate_lock()
lock.acquire()
def beat():
    while True: time.sleep(1)
def start(work): kept.append(_thread.start_new_thread(work, ()))
connection = connect()
def work():
    global connection
    try: return ask(connection)
    except OSError:
        %s
        connection = connect()
"""


def reconnecting(lab, handler, kind="connection-reset", **keys):
    script = [fault(kind, 1 + 2 * number, 1, "n2") for number in range(9)]
    return run(lab, server(lab, SERVER), driver(lab, RECONNECTS % handler), *script, chaos=24, verb=JSON, **keys)


@pytest.mark.parametrize("handler, kind", [("kept.append(connection)", "sockets"), ("start(beat)", "threads")])
def test_a_plain_leak_at_each_reconnect_is_a_finding(lab, handler, kind):
    finding = lab.finding(reconnecting(lab, handler, code=1))
    assert (finding["property"], finding["kind"]) == ("no-leak", f"client leaks {kind}")
    assert re.search(r"^n2 .* had 0 at the start, 1 at .* 9 at .* n1:7000", finding["detail"])


@pytest.mark.parametrize("handler, kind, keys", [
    ("start(lock.acquire)", "threads", {}), ("os.dup(0)", "descriptors", {}),
    ("os.fork() or os._exit(0)", "child processes", {}),
    ("kept.append(connection)", "connections", {"kind": "connection-drop"}),
    ("kept.append(connection)", "sockets", {"severity": {"leak": "warn"}}),
], ids=["threads", "descriptors", "children", "timeouts", "by its key"])
def test_another_leak_is_a_warning(lab, handler, kind, keys):
    [warning] = warnings(lab, reconnecting(lab, handler, **keys))
    assert warning["kind"] == f"client leaks {kind}" and warning["counts"][-1] == warning["counts"][0] + 9


@pytest.mark.parametrize("handler, kind, code", [
    ("start(lock.acquire)", "connection-reset", 1), ("len(kept) < 5 and start(lock.acquire)", "connection-reset", 0),
    ("pass", "connection-drop", 0),
], ids=["a leak", "a bounded pool", "half-open connections"])
def test_the_key_fails_only_a_leak(lab, handler, kind, code):
    properties = lab.report(reconnecting(lab, handler, kind, code=code, severity={"leak": "fail"}))["properties"]
    assert [entry["status"] for entry in properties if entry["name"] == "no-leak"] == ["violated" if code else "holds"]


def test_a_pool_that_keeps_its_broken_sockets_for_a_while_does_not_leak(lab):
    work = """
pool = [connect() for _ in range(8)]
def work():
    for connection in pool:
        try: ask(connection)
        except OSError: pass
    return True"""
    script = [fault("connection-reset", 1 + 2 * number, 1, "n2") for number in range(6)]
    output = run(lab, server(lab, SERVER), driver(lab, work), *script, chaos=16, verb=JSON)
    assert [warning["kind"] for warning in warnings(lab, output)] == ["client leaks sockets"]


PROBE = """
import fcntl, resource, select
def errno(call):
    try: call()
    except OSError as error: return error.errno
listener = listen(b"127.0.0.1", 0); idle = listen(b"127.0.0.1", 0)
client = connect(b"127.0.0.1", listener.getsockname()[1]); client.send(b"queued")
spare = os.dup(1)
%s
calls = [listener._accept, idle._accept, _socket.socket, _socket.socketpair, os.pipe, select.epoll, lambda: os.dup(1),
         lambda: os.open("absent", 0), lambda: os.eventfd(0), lambda: os.memfd_create("m")]
assert [errno(call) for call in calls] == [24] * len(calls)
assert select.select([listener], [], [], 0)[0] and not errno(lambda: os.dup2(1, spare))
os.close(spare)
assert errno(os.pipe) == 24 and os.read(listener._accept()[0], 9) == b"queued" and errno(_socket.socket) == 24
print("as on Linux")
"""


def test_descriptors_run_out_as_on_linux(lab):
    limit = "resource.setrlimit(resource.RLIMIT_NOFILE, (spare + 1, spare + 1))"
    subprocess.run(python(lab, "native.py", PROBE % limit), cwd=lab.folder, check=True)
    output = run(lab, server(lab, SERVER), PROBE % "time.sleep(2)" + "time.sleep(2); os.pipe()",
                 fault("fd-exhaustion", 1, 2, "n2"), verb=JSON + " --follow")
    report = lab.report(output)
    assert "as on Linux" in output and report["faults"]["descriptor-limits-hit"] == 1
    assert "waived" not in report.get("clients", {})


ACCEPTS = """
import select
listener = listen()
while select.select([listener], [], []):
    try: file = listener._accept()[0]
    except OSError: %s
    try: os.write(file, os.read(file, 9)); os.read(file, 9)
    except OSError: pass
    os.close(file)
"""
ASKS = "def work():\n    try: return ask(connect())\n    except OSError: pass"


@pytest.mark.parametrize("handler, code, words", [
    ("raise", 0, "exited for lack of descriptors"), ("time.sleep(999)", 1, "never served again"),
], ids=["exits", "stays stuck"])
def test_a_server_may_exit_for_lack_of_descriptors_but_must_serve_again(lab, handler, code, words):
    script = fault("fd-exhaustion", 1, 2)
    assert words in run(lab, server(lab, ACCEPTS % handler), driver(lab, ASKS), script, chaos=5, code=code)


def test_a_spin_on_accept_takes_virtual_time(lab):
    spinner = "spins = 0" + ACCEPTS % "spins += 1; continue" + "    print('spins', spins)"
    output = run(lab, server(lab, spinner), driver(lab, ASKS), fault("fd-exhaustion", 1, 2), chaos=4)
    assert 300 < int(re.findall(r"spins (\d+)", output)[-1]) < 600


@pytest.mark.parametrize("error, seen", [
    ("closed", "b''"), ("refused", "ConnectionRefusedError"), ("timeout", "TimeoutError")])
def test_a_connection_limit_spares_open_connections(lab, error, seen):
    output = run(lab, server(lab, SERVER), """
old = connect(); time.sleep(1.5)
try: new = connect()
except OSError as error: print("saw", type(error).__name__)
else: print("saw", new.recv(9))
assert ask(old) == "?"
time.sleep(2); assert ask(connect()) == "?"
""", fault("connection-limit", 1, 2, error=error), fault("connection-limit", 1, 5, port=7001), verb=JSON + " --follow")
    assert f"saw {seen}" in output and lab.report(output)["faults"]["connection-limits-hit"] == 1


def test_a_retry_of_an_outside_service_is_seen_through_tls(lab):
    for tool in "python3", "openssl":
        (lab.folder / "tools" / tool).symlink_to(f"/usr/bin/{tool}")
    mock = SERVER.replace("99", "999").replace(
        "(file, request)", r"(file, b'HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n')")
    lab.write("tls.py", """
import socket, ssl, time
name = "api.example.com"
connection = ssl.create_default_context().wrap_socket(socket.create_connection((name, 443)), server_hostname=name)
for _ in range(250): connection.send(b"GET / HTTP/1.1\\r\\n\\r\\n"); connection.recv(999); time.sleep(0.001)
""")
    [warning] = warnings(lab, run(lab, server(lab, mock, stands_for="https://api.example.com"),
                                  {"command": ["/usr/bin/python3", "-S", "tls.py"]}, verb=JSON))
    assert warning["node"] == "n2" and "n1:443 (HTTP 503)" in warning["detail"]
