"""The steps that lead from the fault to a failed test or a hang."""
import json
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
# Just enough of ZooKeeper's protocol for a lock: a session, sequential znodes (1), and getData (4) with a watch.
JUTE = """\
import itertools, os, socket, struct, threading, time
def sized(data):
    return struct.pack(">i", len(data)) + data
def frame(stream):
    return stream.read(struct.unpack(">i", stream.read(4))[0])
"""
ZOOKEEPER = """\
tickets = itertools.count()
def serve(peer):
    try:
        frame(stream := peer.makefile("rb"))
        peer.sendall(sized(struct.pack(">iiq", 0, 4000, 7) + sized(bytes(16))))
        while True:
            xid, operation = struct.unpack(">ii", frame(stream)[:8])
            body = sized(b"/lock/ticket-%d" % next(tickets)) if operation == 1 else sized(b"") + bytes(68)
            peer.sendall(sized(struct.pack(">iqi", xid, 1, 0) + body))
    except (OSError, struct.error):
        pass
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()
"""
CONTENDER = """\
def session():
    peer = socket.create_connection(("store", 7000), 0.3)
    peer.sendall(sized(struct.pack(">iqiq", 0, 0, 4000, 0) + sized(bytes(16))))
    frame(stream := peer.makefile("rb"))
    return lambda xid, operation, body: peer.sendall(sized(struct.pack(">ii", xid, operation) + body)) or frame(stream)
create = sized(b"/lock/ticket-") + sized(b"CREATE") + struct.pack(">ii", 0, 3)
ask = session()
time.sleep(2.5)
try:
    ask(1, 1, create)
except (OSError, struct.error):
    ask = session()
    ask(1, 1, create), ask(2, 4, sized(b"/lock/ticket-0") + b"\\1"), os.read(os.pipe()[0], 1)
"""
WORKER = """\
reports = open(os.environ["ORRERY_JOBS"], "a", 1)
while not time.sleep(0.05):
    if job := ask("LPOP", "jobs"):
        time.sleep(0.1)
        ask("HSET", "results", job)
        reports.write(f"done {job[4:]}\\n")
"""
SET = CLIENT.removesuffix("connect()\n") + """
def perform(request):
    with errors_as(CRASH, OSError):
        connect()
        if request["type"] == "read":
            return {"value": [int(word) for word in ask("LRANGE", "set").split()]}
        ask("RPUSH", "set", str(request["element"]))
serve(perform)
"""


def steps(lab, programs, client, script):
    lab.write("driver.py", (Path(__file__).parents[2] / "python/orrery_sim/driver.py").read_text())
    for name, source in {**programs, "client": client}.items():
        lab.write(f"{name}.py", source)
    roles = {name: {"command": [*PYTHON, f"{name}.py"], "after": list(programs)[:place]}
             for place, name in enumerate(programs)}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": script}, "phases": {"chaos": "6s", "quiet": "2s"},
        "system": {"protocol": "programs", "roles": dict.fromkeys(programs, 1), "options": {"programs": roles}},
        "clients": {"command": [*PYTHON, "client.py"], "count": 1}}))
    text = lab.orrery("fuzz s.json5 --allow-scenario --seeds 1..20 --max-failures 1 --jobs 1", 1)
    assert "WHAT HAPPENED" in text, text
    return text.split("WHAT HAPPENED")[1].split("WHY THIS IS WRONG")[0]


def fault(kind, node, at="2s", length="1s", **more):
    return {"at": at, "for": length, "do": kind, "node": node, **more}


def test_a_subscription_that_is_not_renewed(lab):
    client = CLIENT + """first = peer
ask("SUBSCRIBE", "news"), time.sleep(4), insist("GET", "mode"), peer is first or os.read(os.pipe()[0], 1)"""
    text = steps(lab, {"store": STORE}, client, [fault("connection-reset", "store")])
    assert text.count("sends n1:7000 `SUBSCRIBE news`") == 1 and "has opened 1 connection" in text, text


def test_a_lock_whose_ticket_was_never_read(lab):
    text = steps(lab, {"store": JUTE + ZOOKEEPER}, JUTE + CONTENDER,
                 [fault("lost-reply", "store", request="CREATE")])
    assert "`/lock/ticket-0`, a reply that n2 never reads" in text and "`getData /lock/ticket-0 watch`" in text, text


@pytest.mark.parametrize("verb", ["RPUSH", "CREATE"])
@pytest.mark.slow
def test_the_tries_of_a_test_whose_assertion_names_nothing(lab, verb):
    shop = "import time\ntime.sleep(0.5)\n" + CLIENT + STORE.replace(
        "items.append(value)", f'ask("{verb}", "charges", value.decode())')
    client = "import time\ntime.sleep(1)\n" + CLIENT.replace('"store"', '"shop"') + """
time.sleep(1.5), insist("RPUSH", "orders", "41"), time.sleep(2), insist("GET", "news")
peer = socket.create_connection(("store", 7000))
assert len(ask("LRANGE", "charges").split()) < 2 and ask("CREATE", "") != "/ticket-2"
"""
    script = [fault("lost-reply", "shop", request="orders"), fault("lost-reply", "shop", "4s", request="news")]
    text = steps(lab, {"store": STORE, "shop": shop}, client, script)
    assert text.count("`RPUSH orders 41` ->") == text.count(f"`{verb} charges 41` ->") == 2, text


def durable(recovery, commit):
    """A store of a set, with code for its start and for each addition."""
    head = """import os
def put(name, data, at=0):
    file = os.open(name, os.O_CREAT | os.O_WRONLY)
    os.pwrite(file, data, at), os.fdatasync(file), os.close(file)
def get(name):
    return open(name, "rb").read() if os.path.exists(name) else b""
"""
    return head + STORE.replace("def answer", recovery + "\ndef answer").replace("items.append(value)", commit)
