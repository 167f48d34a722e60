"""The mechanism in a story of real servers: what files and traffic show between the fault and the failure."""
import json
import re
from pathlib import Path

import pytest

PYTHON = ["/usr/bin/python3", "-S"]
STORE = """\
import socket, threading, time
items, holder = [], []
def answer(verb, key, value=b""):
    if verb == b"RPUSH":
        items.append(value)
    if verb == b"LPOP":
        return items.pop(0) if items else b""
    if verb == b"LRANGE":
        return b" ".join(items)
    if verb == b"CREATE":
        holder.append(b"%s/ticket-%d" % (key, len(holder)))
        return holder[-1]
    return b"OK"
def serve(stream):
    try:
        while head := stream.readline():
            words = [stream.readline() and stream.readline().strip() for _ in range(int(head[1:]))]
            stream.write(b"+%s\\r\\n" % answer(*words))
    except OSError:
        pass
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0].makefile("rwb", 0)]).start()
"""
CLIENT = """\
import os, socket, time
from driver import CRASH, errors_as, serve
def connect():
    global peer
    peer = socket.create_connection(("store", 7000), 0.3)
def ask(*words):
    peer.sendall((f"*{len(words)}\\r\\n" + "".join(f"${len(word)}\\r\\n{word}\\r\\n" for word in words)).encode())
    line = b""
    while not line.endswith(b"\\n"):
        line += peer.recv(1)
    return line[1:].decode().strip()
def insist(*words):
    try:
        return ask(*words)
    except OSError:
        connect()
        return ask(*words)
connect()
"""
WORKER = """\
reports = open(os.environ["ORRERY_JOBS"], "a", 1)
while not time.sleep(0.05):
    if job := ask("LPOP", "jobs"):
        time.sleep(0.1)
        ask("HSET", "results", job)
        reports.write(f"done {job[4:]}\\n")
"""


def mechanism(lab, programs, client, script, **clients):
    lab.write("driver.py", (Path(__file__).parents[2] / "python/orrery_sim/driver.py").read_text())
    for name, source in {**programs, "client": client}.items():
        lab.write(f"{name}.py", source)
    roles = {name: {"command": [*PYTHON, f"{name}.py"], "after": list(programs)[:place]}
             for place, name in enumerate(programs)}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": script}, "phases": {"chaos": "6s", "quiet": "2s"},
        "check": {"duplicates": "fail"} if clients.get("workload") == "jobs" else {},
        "system": {"protocol": "programs", "roles": dict.fromkeys(programs, 1), "options": {"programs": roles}},
        "clients": {"command": [*PYTHON, "client.py"], "count": 1, **clients}}))
    text = lab.orrery("fuzz s.json5 --allow-scenario --seeds 1..20 --max-failures 1 --jobs 1", 1)
    assert "MECHANISM" in text, text
    return text.split("MECHANISM")[1].split("WHY THIS IS WRONG")[0]


def fault(kind, node, at="2s", length="1s", **more):
    return {"at": at, "for": length, "do": kind, "node": node, **more}


def test_a_removal_that_overtakes_a_write(lab):
    server = """import os, time
if os.path.exists("table"):
    assert os.path.exists("journal") or open("table").read() == "new", "the table is corrupt"
    time.sleep(99)
open("table", "w").write("old"), open("journal", "w").write("new"), os.sync(), time.sleep(2)
open("table", "r+").write("new"), os.remove("journal"), os.fsync(os.open(".", 0)), time.sleep(99)
"""
    text = mechanism(lab, {"db": server}, "import time\ntime.sleep(6)", [fault("power-loss", "db", "3s")])
    assert "The write to table was not synced before the removal of journal, which survived" in text, text
    assert re.search(r"writes 3 bytes to table at offset 0 \[LOST\] .* removes journal .* LOSES POWER \(F1\)", text)


def test_a_short_write_that_only_a_later_restart_reveals(lab):
    server = """import contextlib, time
log = open("log", "ab", 0)
assert log.tell() % 3000 == 0, "the file is corrupt"
while not time.sleep(0.4):
    with contextlib.suppress(OSError):
        log.write(b"x" * 3000)
"""
    text = mechanism(lab, {"db": server}, "import time\ntime.sleep(6)",
                     [fault("full-disk", "db", "1s", "2s"), fault("crash", "db", "4s")])
    assert re.search(r"tries to write 3000 bytes to log .* only the first \d+ are written .* writes", text), text


def test_a_subscription_that_is_not_renewed(lab):
    client = CLIENT + 'ask("SUBSCRIBE", "news"), time.sleep(4), insist("GET", "mode"), os.read(os.pipe()[0], 1)'
    text = mechanism(lab, {"store": STORE}, client, [fault("connection-reset", "store")])
    assert "n2 never renews its subscription" in text and "`SUBSCRIBE news` for the last time" in text, text


def test_a_lock_whose_ticket_was_never_read(lab):
    client = CLIENT + ('time.sleep(2.5)\nif insist("CREATE", "/lock") != "/lock/ticket-0":\n'
                       '    ask("GET", "/lock/ticket-0", "watch"), os.read(os.pipe()[0], 1)')
    text = mechanism(lab, {"store": STORE}, client, [fault("lost-reply", "store", request="CREATE")])
    assert "`ticket-0`, which comes from a request of its own whose reply it never read" in text, text


@pytest.mark.parametrize("send, expected", [
    ("ask", r"job \d+ never reaches these stages.* `HSET results job-\d+`"),
    ("insist", r"retries a request, although n1 has read it")])
def test_a_job_beside_one_that_ran_once(lab, send, expected):
    client = CLIENT + f'serve(lambda request: {send}("RPUSH", "jobs", "job-%d" % request["job"]) and None)'
    trouble = fault("lost-reply", "store", request="RPUSH") if send == "insist" else fault("crash", "worker")
    text = mechanism(lab, {"store": STORE, "worker": CLIENT + WORKER}, client, [trouble], workload="jobs", rate=4)
    assert re.search(expected, text, re.IGNORECASE), text


def test_a_reply_that_the_next_request_takes_for_its_own(lab):
    client = CLIENT + """
def perform(request):
    with errors_as(CRASH, OSError):
        if request["type"] == "read":
            return {"value": [int(word) for word in ask("LRANGE", "set").replace("OK", "-1").split()]}
        ask("RPUSH", "set", str(request["element"]))
serve(perform)
"""
    text = mechanism(lab, {"store": STORE}, client, [fault("pause", "store", length="500ms")], workload="set", rate=10)
    assert "gives up on a request, but keeps its connection" in text and "the reply to the first" in text, text
