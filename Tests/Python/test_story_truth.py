"""A story states nothing false: each sentence that concludes has a run in which it is true, and near misses.

`RUNS` has the failing runs, and `CLAIMS` names for each sentence the run that must have it and those that must not.
`STEPS` has what the recorded steps of a run must show. The steps of every run are checked against its call log.
"""
import functools
import html
import json
import re
import textwrap
from pathlib import Path

import pytest
import test_applications
import test_mechanisms
from conftest import Lab
from test_mechanisms import JUTE, PYTHON, SET, STORE, WORKER, ZOOKEEPER, durable, fault
from test_process_faults import DRIVER, HEAD
from test_resources import RECONNECTS, SERVER
from test_story_steps import check_against_calls

pytestmark = pytest.mark.slow
ROOT = Path(__file__).parents[2]
STORIES = ROOT / "Sources/Programs/OrreryServerStories"

# The client of test_mechanisms, but an end of file is an error, and a reply that begins with ERR is an error of Redis.
ASK = r"""
import os, socket, time
def connect(host=None):
    global peer
    peer = socket.create_connection((host or HOST, 7000), 0.3)
def ask(*words):
    peer.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
    line = b""
    while not line.endswith(b"\n"):
        if not (part := peer.recv(9999)):
            raise ConnectionError
        line += part
    return line[1:].decode().strip()
def fails(call, *words):
    try:
        call(*words)
    except OSError:
        return True
def hang():
    os.read(os.pipe()[0], 1)
HOST = "store"
"""
STORE = STORE.replace('b"+%s\\r\\n" % answer(*words)', '(b"+%s\\r\\n" % answer(*words)).replace(b"+ERR", b"-ERR")')
IDLE = "import time\ntime.sleep(5)"
RESET, DROP = fault("connection-reset", "store"), fault("connection-drop", "store")
PAUSE, CRASH = fault("pause", "store"), fault("crash", "store")
POWER_LOSS = fault("power-loss", "store")
PATH = {"PATH": "/usr/bin:/bin"}
RUNS = {}


def lost_reply(request, node="store", at="2s"):
    return fault("lost-reply", node, at, request=request)


def define(name, programs, client, *script, roles=(), options=(), keys=(), chaos=4, **clients):
    """Adds a failing run. `roles` has counts other than 1, and `keys` further keys of some roles."""
    entries = {role: {"command": [*PYTHON, f"{role}.py"], "after": list(programs)[:place],
                      **({"ready": {"port": 7000}} if '("", 7000)' in source else {}), **dict(keys).get(role, {})}
               for place, (role, source) in enumerate(programs.items())}
    entries.update({role: own for role, own in dict(keys).items() if role not in programs})
    scenario = {
        "orrery": 1, "name": "s", "faults": {"script": script}, "phases": {"chaos": f"{chaos}s", "quiet": "1s"},
        "check": {"duplicates": "fail"} if clients.get("workload") == "jobs" else {},
        "system": {"protocol": "programs", "roles": {**dict.fromkeys(entries, 1), **dict(roles)},
                   "options": {"programs": entries, "ready_within": "5s", **dict(options)}},
        "clients": {**({} if "http" in clients else {"command": [*PYTHON, "client.py"]}), "count": 1, **clients}}
    assert name not in RUNS
    RUNS[name] = {"s.json5": json.dumps(scenario), "client.py": client,
                  **{f"{role}.py": source for role, source in programs.items()}}


def changed(source, old, new):
    assert old in source
    return source.replace(old, new)


def storing(code, store=STORE):
    """The store, with other code for RPUSH."""
    return changed(store, "items.append(value)", code)


def unit_test(body, head=ASK):
    lines = "".join(f"        {line}\n" for line in body.splitlines())
    return f"{head}import unittest\nclass Suite(unittest.TestCase):\n    def test_it(self):\n{lines}unittest.main()\n"


# A client, an application and a store. The test wants a plain OK, so it fails whatever the application does.

def application(name, recovery, *script, store=STORE, **more):
    app = ASK + "connect('n1'), ask('GET', 'mode')\n" + storing(f"""if fails(ask, "RPUSH", "charges", value.decode()):
            {recovery}""")
    test = unit_test('connect("app"), peer.settimeout(9), time.sleep(2.5)\nreply = ask("RPUSH", "orders", "41")\n'
                     'time.sleep(1)\nassert reply == "OK"')
    define(name, {"store": store, "app": app}, test, *script, **more)


application("app logs numbered attempts",
            'return [(print("ERROR try", n, flush=True), time.sleep(0.1)) for n in (1, 2, 3)] and b"ERR"', RESET)
AGAIN = 'return connect() or ask("RPUSH", "charges", value.decode()) and b"LATE"'
application("app repeats a write", AGAIN, lost_reply("RPUSH"))
application("app repeats a write that never arrived", AGAIN, DROP)
application("app repeats a write that was refused", AGAIN, lost_reply("RPUSH"),
            store=storing('return b"OK" if holder else holder.append(1) or b"ERR busy"'))
application("app repeats a write that a crash cut short", "time.sleep(2); " + AGAIN,
            fault("crash", "store", "2600ms", "100ms"), store=storing("time.sleep(0.2), items.append(value)"))
application("app swallows the error", 'return b"DONE"', RESET)
application("app names the error in a good reply", 'return b"there was an error"', RESET)
application("app reports the error", 'return b"ERR store"', RESET)
application("app reconnects, and reports the error", 'return connect() or b"ERR store"', RESET)
application("app repeats a write at another replica", changed(AGAIN, "connect()", "connect('n2')"),
            fault("connection-reset", "n1"), roles={"store": 2})


def shop(name, code):
    test = ASK + """
connect("shop"), time.sleep(2.5)
if fails(ask, "RPUSH", "orders", "41"):
    connect("shop"), ask("RPUSH", "orders", "41"), exit(1)
"""
    define(name, {"store": STORE, "shop": ASK + "connect()\n" + storing(code)}, test, lost_reply("orders", "shop"))


shop("shop charges for each try", 'ask("RPUSH", "charges", value.decode())')
shop("shop charges once", 'value in items or ask("RPUSH", "charges", value.decode()), items.append(value)')


def moved_name(name, source):
    http = {"port": 8000, "add": {"method": "PUT", "path": "/${element}"}, "read": {"path": "/", "value": "$"}}
    define(name, {"store": test_applications.STORE, "app": changed(source, "sys.argv[1]", "''")}, "",
           {"at": "2s", "do": "name-move", "node": "n2"}, roles={"store": 2}, keys={"app": {"ready": {"port": 8000}}},
           options={"hostnames": {"primary": {"nodes": "store", "ttl": "100ms",
                                              "demote": ["/usr/bin/touch", "demoted"]}}},
           workload="set", rate=2, servers="app", http=http)


moved_name("app ignores a moved name", test_applications.APPLICATION)
moved_name("app follows a moved name, but stays broken", changed(changed(
    test_applications.APPLICATION, "def serve(link):", "def serve(link):\n    global store"), '    if (method, s', """\
    if status == 500 or os.path.exists("broken"):
        status, store = 500, socket.create_connection(("primary", 7000)).makefile("rwb", 0)
        open("broken", "w")
    if (method, s""").replace("import json", "import json, os"))


# A client whose request fails, and that then hangs.

def stuck(name, then, *script, store=STORE, first='ask("GET", "mode")', **more):
    client = ASK + f'connect()\n{first}\ntime.sleep(2.5)\nif fails(ask, "GET", "mode"):\n    {then}\n    hang()\n'
    define(name, {"store": store}, client, *script or [RESET], **more)


SUBSCRIBE = 'ask("SUBSCRIBE", "news")'
TRIES = "for _ in range(4): time.sleep(0.1), fails(connect)"
DEAF = changed(STORE, "    except OSError:\n        pass", "    except OSError:\n        listener.shutdown(0)")
DEAF = changed(DEAF, "while True:\n    threading", "while True:\n  try:\n    threading") + "  except OSError:\n    "
stuck("client gives up", "pass")
stuck("client gives up on a slow store", "pass", PAUSE)
stuck("client gives up on a dropped connection", "pass", DROP)
stuck("client reconnects", 'connect(), ask("GET", "mode")', first=SUBSCRIBE)
stuck("client subscribes again", f"connect(), {SUBSCRIBE}", first=SUBSCRIBE)
stuck("store stops listening", TRIES, store=DEAF + "time.sleep(999)")
stuck("store listens again", TRIES,
      store=DEAF + 'time.sleep(1.5), listener.close(); listener = socket.create_server(("", 7000))')
define("a fault refuses connections", {"store": STORE}, ASK + """connect(), ask("GET", "mode"), time.sleep(2.2)
if all([time.sleep(0.1) or fails(connect) for _ in range(4)]): hang()
""", fault("connection-limit", "store", error="refused"))
stuck("store is down for a while", TRIES, CRASH)
stuck("store is down for good", TRIES, {"at": "2s", "do": "death", "node": "store"})
stuck("connections are accepted, but not answered", TRIES + ', fails(ask, "RPUSH", "jobs", "1")',
      store=storing("time.sleep(999)"))
define("client cannot connect", {"store": STORE}, ASK + "time.sleep(2.5)\nfails(connect) and hang()", CRASH)
PAUSED = "start = time.monotonic()\nfor _ in range(30): time.sleep(0.1)\nif time.monotonic() > start + 3.5: "
define("client hangs before any request", {"store": STORE}, ASK + PAUSED + "hang()", fault("pause", "client"))

# A client that waits on a connection.
MUTE = storing("time.sleep(999)")
BLOCK = 'connect(), peer.settimeout(None), %s, ask("RPUSH", "jobs", "1")'
stuck("client waits for a reply", BLOCK % "0", store=MUTE)
stuck("client waits with keep-alive", BLOCK % "peer.setsockopt(1, socket.SO_KEEPALIVE, 1)", store=MUTE)
stuck("client waits after its reply", BLOCK % "0" + ", peer.recv(9)")
stuck("client leaves a request unanswered", 'connect(), fails(ask, "RPUSH", "jobs", "1")', store=MUTE)
define("client waits on a dropped connection", {"store": STORE},
       ASK + 'connect(), peer.settimeout(None), time.sleep(2.5), ask("GET", "mode")', DROP)


def leak(name, handler):
    define(name, {"store": HEAD + SERVER}, HEAD + RECONNECTS % handler + DRIVER,
           *[fault("connection-reset", "n2", f"{1 + 2 * number}s") for number in range(9)],
           keys={"store": {"ready": {"port": 7000}}}, chaos=24, workload="unique-ids", rate=2)


leak("each fault leaks a socket", "kept.append(connection)")
leak("one fault ends the service", "return False")


# Locks. The holder has ticket-0, the client's lost request makes ticket-1, and its retry ticket-2.

def lock(name, watched, holder="", store=ZOOKEEPER, then="0"):
    head, _ = test_mechanisms.CONTENDER.split("time.sleep(2.5)")
    client = changed(test_mechanisms.CONTENDER, 'ask(2, 4, sized(b"/lock/ticket-0") + b"\\1")',
                     f'ask(2, 4, sized(b"/lock/ticket-{watched}") + b"\\1"), {then}' if watched is not None else "0")
    client = changed(client, "    return lambda", "    globals()['stream'] = stream\n    return lambda")
    holder = f"{head}time.sleep(0.5), ask(1, 1, create), time.sleep(3)\n{holder}\ntime.sleep(999)"
    define(name, {"store": JUTE + store, "holder": JUTE + holder}, JUTE + client, lost_reply("CREATE"))


lock("client waits for its own orphan", 1)
lock("client waits for the holder", 0)
lock("client and holder wait for each other", 0, 'ask(2, 4, sized(b"/lock/ticket-2") + b"\\1")')
lock("client sets no watch", None)
lock("client is told that the lock is free", 0, then="frame(stream)", store=changed(
    ZOOKEEPER, "    except", """\
            if operation == 4:
                time.sleep(0.1), peer.sendall(sized(struct.pack(">iqiii", -1, -1, 0, 2, 3) + sized(b"/lock/ticket-0")))
    except"""))


# Jobs.

def jobs(name, worker, trouble, **more):
    client = ASK + """from driver import serve
def submit(request):
    while fails(ask, "RPUSH", "jobs", "job-%d" % request["job"]):
        connect()
connect(), serve(submit)
"""
    define(name, {"store": STORE, "worker": ASK + "connect()\n" + worker.replace("0.05", "0.15")}, client, trouble,
           workload="jobs", rate=3, **more)


jobs("a crash loses a job", WORKER, fault("crash", "worker"))
jobs("a job runs twice", WORKER, lost_reply("RPUSH"))
jobs("a lost reply loses a job", changed(WORKER, 'ask("HSET", "results", job)',
                                         'if fails(ask, "HSET", "results", job): connect(); continue'),
     lost_reply("HSET"))
for name, then in {"worker stops polling": "0",
                   "worker polls, but drops the jobs": 'ask("LPOP", "jobs"), ask("HSET", "results", "job-0")'}.items():
    worker = changed(WORKER, "time.sleep(0.1)", 'reports.write(f"start {job[4:]}\\n")')
    jobs(name, "try:\n" + textwrap.indent(worker, "    ") + f"""except OSError:
    connect()
    while True: {then}, time.sleep(0.5)
""", fault("connection-reset", "worker"), options={"ready_within": "12s"})


# A server and its files.

def files(name, work, *script, fails_if="True", error="the data is corrupt", options=()):
    """`fails_if` decides at each restart."""
    server = f"""import contextlib, os, time
if os.path.exists("table"):
    table = open("table").read()
    if {fails_if}:
        raise OSError("{error}")
    time.sleep(999)
open("table", "w").write("old" * 4), open("journal", "w").write("old" * 4), os.sync()
time.sleep(1)
{work}
time.sleep(999)
"""
    define(name, {"store": server}, IDLE, *script or [POWER_LOSS], chaos=5, options=options)


WRITE, REMOVE = 'open("table", "r+").write("new" * 4)', 'os.remove("journal"), os.fsync(os.open(".", 0))'
UNDO = f'open("journal", "r+").write("old" * 4), os.sync(), {WRITE}, os.sync(), open("table", "r+").write("old" * 4)'
FULL = [fault("full-disk", "store", "500ms"), fault("crash", "store", "3s")]
IS_OLD = '"old" in table'
files("a removal overtakes a write", f"{WRITE}, {REMOVE}", fails_if=IS_OLD)
files("a write is synced before a removal", f"{WRITE}, os.sync(), {REMOVE}")
files("a write follows a removal", f"{REMOVE}, {WRITE}", fails_if=IS_OLD)
for name, file in ("the error names the damaged file", "table"), ("the error names another file", "journal"):
    files(name, WRITE, fault("power-loss", "store", length="100ms"), fault("crash", "store", "3s"),
          fails_if=IS_OLD + ' and (os.path.exists("again") or open("again", "w").close())', error=f"{file} is corrupt")
# The new table is synced and renamed, and then appended to, while the next copy is begun.
REPLACE = """
def put(name, text):
    file = os.open(name, os.O_CREAT | os.O_WRONLY | os.O_APPEND)
    return os.write(file, text) and file
os.fsync(put("copy", b"new")), os.rename("copy", "table"), {}, put("copy", b"next")"""
for name, more in [
        ("a rename is undone after a synced write", 'os.fsync(put("table", b"new"))'), ("a rename is undone", 0)]:
    files(name, REPLACE.format(more), fails_if=IS_OLD, options={"names": "strict"})
STALL = fault("stalled-disk", "store", "500ms", "2s")
SYNC = 'file = os.open("table", os.O_WRONLY); os.write(file, b"new"), os.fsync(file)'
files("a sync is slow", f"start = time.time(); {SYNC}; assert time.time() < start + 0.1", STALL)
files("a crash ends a sync", SYNC + ', open("done", "w")', STALL, CRASH, fails_if='not os.path.exists("done")')
files("a rollback is not synced", UNDO, fails_if='"new" in table')
files("a rollback is synced", UNDO + ", os.sync()")
files("a full disk cuts a write short", 'with contextlib.suppress(OSError): open("table", "ab", 0).write(bytes(9000))',
      *FULL, fails_if="len(table) < 9000")
files("a full disk has room for an overwrite", WRITE + ", os.sync()", *FULL)
define("a server exits without a restart", {"store": ASK + PAUSED + "exit(1)\ntime.sleep(999)"}, IDLE, PAUSE)


# A set, from which an acknowledged element is missing.

def lost_element(name, store, *script, client=SET, **more):
    define(name, {"store": store}, client, *script, workload="set", rate=3, **more)


def journalled(recovery, end):
    return durable(f'put("table", {recovery} get("table") or b" " * 400), os.sync()\nitems = get("table")[8:].split()',
                   'put("journal", get("table")), items.append(value), '
                   f'put("table", bytes([65 + len(items)]) * 8 + b" ".join(items)), {end}')


def logged(recovery, commit='put("log", value.ljust(200), len(get("log")))'):
    return durable(f'items = get("log").split(){recovery}', f"{commit}, items.append(value)")


lost_element("a lost truncation causes a rollback", journalled('get("journal") or', 'os.truncate("journal", 0)'),
             POWER_LOSS)
lost_element("a journal that is never cleared causes a rollback", journalled('get("journal") or', "0"), POWER_LOSS)
lost_element("recovery skips a value, with no rollback",
             changed(journalled("", 'os.truncate("journal", 0)'), "[8:].split()", "[8:].split()[:-1]"), POWER_LOSS)
lost_element("recovery ends the log too early", logged("[:2]", 'put("log", value.ljust(200), 200 * len(items))'), CRASH)
lost_element("the value is safely on disk", logged("[:2]"), POWER_LOSS)
lost_element("the value is not synced", logged("", 'open("log", "ab").write(value.ljust(200))'), POWER_LOSS)
lost_element("the value is written, and a crash follows",
             logged("[:2]", 'open("log", "ab").write(value.ljust(200))'), CRASH)
lost_element("a wipe removes the files", logged(""), fault("wipe", "store"))
lost_element("the value is only in memory", STORE, CRASH)

RELAY = """items.append(value)
        if os.environ["ORRERY_NODE"] != "n1" or %s:
            %s
        for other in %s if os.environ["ORRERY_NODE"] == "n1" else []:
            with socket.create_connection((other, 7000)) as peer:
                peer.sendall(b"*2\\r\\n$5\\r\\nRPUSH\\r\\n$3\\r\\nset\\r\\n"), peer.recv(9)"""
for name, parts in {
        "one replica syncs, and one is not told": (False, "os.sync()", ["n2"]),
        "all replicas sync": (True, "os.sync()", ["n2", "n3"]),
        "all replicas write with O_DSYNC": (
            True, 'os.write(os.open("log", os.O_CREAT | os.O_WRONLY | os.O_DSYNC), b"x")', ["n2", "n3"])}.items():
    lost_element(name, "import os\n" + storing(RELAY % parts), fault("crash", "n1"), roles={"store": 3},
                 client=SET.replace('"store"', '"n1"'))


def replicated(name, keeps):
    """n1 passes each value on to n2, which answers the reads."""
    store = ASK + storing(f"""if os.environ["ORRERY_NODE"] == "n1": fails(ask, "RPUSH", "set", value.decode())
        elif {keeps}: items.append(value)""")
    client = changed(changed(SET, '"store"', "host"), "    with errors_as",
                     '    globals()["host"] = "n2" if request["type"] == "read" else "n1"\n    with errors_as')
    store = changed(store, "while True:\n    threading", 'time.sleep(0.5), connect("n2"), peer.settimeout(0.1)\n'
                    "while True:\n    threading")
    lost_element(name, store, fault("connection-drop" if keeps is True else "pause", "n2", length="50ms"),
                 client=client, roles={"store": 2}, options={"settle": "1s"})


replicated("a value does not reach the replica", True)
replicated("a replica discards a value", 'value != b"7"')


def driver(name, recovery, *script, before="0", **more):
    """A driver with one connection, whose reads leave out the elements in `hidden`."""
    lost_element(name, STORE, *script, **more, client=ASK + f"""from driver import CRASH, errors_as, serve
hidden = []
def perform(request):
    with errors_as(CRASH, OSError):
        if request["type"] == "read":
            words = ask("LRANGE", "set").replace("OK", "-1").split()
            return {{"value": [int(word) for word in set(words) if word not in hidden]}}
        value = str(request["element"])
        {before}
        if fails(ask, "RPUSH", "set", value):
            {recovery}
connect(), serve(perform)
""")


for name, verb in ("client repeats a transaction", "RPUSH"), ("client goes on with another transaction", "SADD"):
    define(name, {"store": STORE}, ASK + f"""
def transaction(verb, value):
    ask("MULTI", ""), ask(verb, "transfers", value), ask("EXEC", "")
connect(), time.sleep(2.5)
if fails(transaction, "RPUSH", "id-1"):
    connect(), transaction("{verb}", "id-2")
    assert False
""", lost_reply("EXEC"))

SHORT_PAUSE = fault("pause", "store", length="700ms")
REFUSAL = fault("connection-limit", "store", length="700ms", error="refused")
driver("driver keeps its connection after a timeout", "raise OSError", SHORT_PAUSE)
driver("driver reconnects after a timeout", 'time.sleep(1), connect(), hidden.append("1"); raise OSError', SHORT_PAUSE)
driver("driver retries without the value", 'connect(), ask("RPUSH", "set", ""), hidden.append(value)',
       lost_reply("RPUSH"))
driver("driver retries what never arrived", 'connect(), ask("RPUSH", "set", value), hidden.append(value)', DROP)
driver("driver retries what has arrived", 'connect(), ask("RPUSH", "set", value), hidden.append(value)',
       lost_reply("RPUSH"))
driver("driver connects again, and forgets the value", "0", REFUSAL,
       before='if fails(connect): time.sleep(1), connect(); value = ""')
driver("driver connects again, and sends the value", "0", REFUSAL,
       before="if fails(connect): time.sleep(1), connect(), hidden.append(value)")
driver("driver hangs", "hang()", RESET)
for name, polls in ("for ever", 999), ("twice", 2), ("five times", 5):
    driver(f"driver polls {name}",
           f'connect(), [(ask("GET", "mode"), time.sleep(0.5)) for _ in range({polls})], hang()', RESET)
for name, setting in {
        "without a timeout": "0", "with a timeout": "peer.settimeout(999)",
        "with SO_RCVTIMEO": "peer.setsockopt(1, socket.SO_RCVTIMEO, (999).to_bytes(16, 'little'))"}.items():
    driver(f"driver waits {name}", f"connect(), peer.settimeout(None), {setting}, peer.recv(1)", RESET)
driver("driver fails without asking", "globals().update(ask=lambda *_: os.close(-1)); raise OSError", RESET)
driver("driver asks and fails", "connect(), globals().update(ask=lambda *words, ask=ask: ask(*words) + os.close(-1))"
       "; raise OSError", RESET)


# Shared volumes.

def nfs(name, late):
    holder = f"""import fcntl, os, time
fcntl.flock(lock := open("/data/lock", "w"), fcntl.LOCK_EX), time.sleep(4)
{late}
lock.close(), open("/data/g", "w").close(), time.sleep(999)
"""
    test = """import fcntl, os, time
time.sleep(1), os.path.exists("/data/g")
start = time.monotonic()
fcntl.flock(lock := open("/data/lock", "w"), fcntl.LOCK_EX)
open("/data/f", "w").write("mine")
for _ in range(10):
    os.path.exists("/data/g"), time.sleep(0.5)
assert open("/data/f").read() == "mine"
"""
    volumes = {"volumes": ["data:/data"]}
    define(name, {"app": holder}, test, fault("pause", "app", "1500ms", "4s"), chaos=9, **volumes,
           keys={"app": volumes, "nfs": {"exports": {"data": {"lease": "2s"}}}})


nfs("a holder writes after its lease", 'open("/data/f", "w").write("late")')
for name, code, reader in [
        ("replicas overwrite a shared file", "", "get()"),
        ("replicas extend a shared file", "items[:] = get(); ", "get()[1:]")]:
    sharing = storing(code + 'items.append(value), open("/data/set", "wb").write(b"    " + b" ".join(items))')
    lost_element(name, 'def get():\n    open("/data/set", "a")\n    return open("/data/set", "rb").read().split()\n'
                 + changed(sharing, 'return b" ".join(items)', f'return b" ".join({reader})'),
                 client=changed(SET, '"store"', '"n%d" % (1 + (time.monotonic() > START + 2))').replace(
                     "def connect", "START = time.monotonic()\ndef connect"),
                 roles={"store": 2}, keys={"store": {"volumes": ["data:/data"]}})


# A failed test.

def failed_test(name, body, *script, store=STORE):
    define(name, {"store": store}, unit_test(body), *script)


ORDER = 'connect(), time.sleep(%s)\nif fails(ask, "SET", "order", "7"): connect()\ntime.sleep(%s)\n'
LOST = 'self.fail("order 7 is lost")'
failed_test("a request about the order is struck", ORDER % (2.5, 0) + LOST, lost_reply("SET"))
failed_test("a crash follows the order", ORDER % (1, 3) + LOST, CRASH)
failed_test("two crashes follow the order", ORDER % (1, 3) + LOST,
            *[fault("crash", "store", at, "100ms") for at in ("2s", "3s")])
failed_test("a crash precedes the order", "time.sleep(3.5)\n" + ORDER % (0, 0) + LOST, CRASH)
failed_test("the last request is struck", 'connect(), time.sleep(2.5)\nassert not fails(ask, "GET", "mode")', RESET)
failed_test("a later request is refused", 'connect(), time.sleep(2.5)\nfails(ask, "GET", "mode"), time.sleep(1)\n'
            'connect()\nassert ask("RPUSH", "jobs") == "OK"', RESET, store=storing('return b"ERR full"'))
failed_test("an unused connection is reset", 'connect(), time.sleep(2.5)\nfails(ask, "GET", "mode") and hang()', RESET)
failed_test("the store's clock is stepped", "time.sleep(3)\nassert False", fault("clock-step", "store", step="60s"))
RETRIED = """connect(), time.sleep(2.5)
if fails(ask, "RPUSH", "set", "1"): connect(), ask("RPUSH", "set", "1")
time.sleep(1.5)
assert ask("LRANGE", "set") == '1'"""
failed_test("a request arrives after its retry", RETRIED, fault("late-request", "store", request="RPUSH"))
failed_test("a retry follows its request", RETRIED, lost_reply("RPUSH"))
failed_test("a read arrives after its retry", 'connect(), time.sleep(2.5)\nwas_hit = fails(ask, "GET", "mode")\n'
            'connect(), ask("GET", "mode"), time.sleep(1.5)\nassert not was_hit',
            fault("late-request", "store", request="GET"))
for name, length in ("a partition lasts until a crash", "3s"), ("a partition ends before a crash", "200ms"):
    worker = ASK + 'connect()\nif os.path.exists("was cut"): exit(1)\n' \
        'while not time.sleep(0.1): fails(connect) and open("was cut", "w")\n'
    define(name, {"store": STORE, "worker": worker.replace("0.3", "0.05")}, IDLE,
           {"at": "1s", "for": length, "do": "partition", "group": ["n1"], "others": ["n2"]},
           fault("crash", "worker", "2500ms", "100ms"), chaos=5)
for name, phases in ("a fixture fails", ("check()", "pass")), ("a test with a fixture fails", ("pass", "check()")):
    test = ASK + """import pytest
def check():
    connect(), time.sleep(2.5), ask("GET", "mode")
@pytest.fixture
def link():
    %s
def test_it(link):
    %s
""" % phases
    define(name, {"store": STORE}, test, RESET, env={"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
           command=["/usr/bin/python3", "-m", "pytest", "-p", "no:cacheprovider", "client.py"])


# Kafka's consumers. The broker has one record, and just enough of the protocol: the keys and IDs of its requests.

BROKER = JUTE + """committed = []
def serve(peer):
    stream = peer.makefile("rb")
    try:
        while True:
            key, _, call = struct.unpack(">hhi", frame(stream)[:8])
            committed.extend([1] * (key == 8))
            peer.sendall(sized(struct.pack(">ii", call, 0) + b"pay-4f2a" * (key == 1 and not committed)))
    except (OSError, struct.error):
        pass
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()
"""
CONSUMER = JUTE + ASK + """broker = socket.create_connection(("kafka", 7000))
def call(key):
    broker.sendall(sized(struct.pack(">hhih", key, 0, 7, 16) + b"consumer-of-test"))
    return frame(broker.makefile("rb"))
fetch, commit, join = (lambda: b"pay-4f2a" in call(1)), (lambda: call(8)), (lambda: call(14))
store = lambda: (connect(), ask("RPUSH", "ledger", "pay-4f2a"))
time.sleep(1.5)
"""


def consumers(name, code, trouble, count=1):
    test = unit_test('time.sleep(7), connect()\nassert ask("LRANGE", "ledger") == "pay-4f2a", "pay-4f2a is wrong"')
    define(name, {"kafka": BROKER, "store": STORE, "consumer": CONSUMER + code + "\ntime.sleep(99)"}, test, trouble,
           roles={"consumer": count})


KILL = fault("crash", "consumer", length="100ms")
consumers("a consumer commits first", "if fetch(): commit(), time.sleep(1), store()", KILL)
consumers("a consumer commits last", "if fetch(): store(), time.sleep(1), commit()", KILL)
consumers("a consumer is killed before its work", """
if os.path.exists("started"): connect(), ask("RPUSH", "ledger", "restarted")
open("started", "w")
if fetch(): time.sleep(1), store(), commit()""", KILL)
consumers("a consumer is replaced while it is paused",
          'time.sleep(2 * (os.environ["ORRERY_INDEX"] == "2")), join()\n'
          'if fetch(): time.sleep(1), store(), commit()',
          fault("pause", "n3", length="4s"), count=2)


# Each row has words of a sentence, the run in which it is true, and the near misses. With None for that run, the words
# are only looked up in the source.
CLAIMS = [
    # ServerStory+Failure
    ("has opened no connection", "client gives up", "client reconnects", "store is down for a while"),
    ("Since F1, n2 has opened no", "app reports the error", "app reconnects, and reports the error"),
    (" in vain", "store is down for a while", "connections are accepted, but not answered"),
    ("In this run, n2 has opened", "each fault leaks a socket", "one fault ends the service"),
    ("and gets ECONNREFUSED (", "store stops listening", "client reconnects"),
    ("its last success before the failure", "driver hangs", "driver retries what never arrived"),
    (", which hangs", "driver hangs", "driver fails without asking"),
    ("fails this and all its", "driver fails without asking", "driver reconnects after a timeout"),
    ("no further request", "driver fails without asking", "driver asks and fails"),
    ("does not end", None, "a test with a fixture fails"),
    ("of a fixture", "a fixture fails", "a test with a fixture fails"),
    ("and passes on a retry", None, "the last request is struck"),
    ("still waits in", "client waits for a reply", "client leaves a request unanswered"),
    ("with no reply to", "client waits for a reply", "client waits after its reply"),
    (" without a timeout", "driver waits without a timeout", "driver waits with a timeout",
     "driver waits with SO_RCVTIMEO"),
    ("dropped it silently", "client waits on a dropped connection", "client waits for a reply"),
    ("TCP never gives up on it", "client waits for a reply", "client waits with keep-alive",
     "client waits on a dropped connection"),
    ("TCP would give up on a silent peer", "client waits with keep-alive", "client waits for a reply"),
    ("it never sends another", "worker stops polling", "worker polls, but drops the jobs"),
    # StepWords
    ("[lost at 2000.0 ms]", "the value is not synced", "the value is safely on disk"),
    ("never synced", "the value is written, and a crash follows", "the value is safely on disk",
     "all replicas write with O_DSYNC", "replicas overwrite a shared file"),
    ("`OK` [never read]", "driver retries what has arrived", "driver retries what never arrived"),
    ("syncs table [until 25", "a sync is slow", "a crash ends a sync"),
    ("[never returns]", "a crash ends a sync", "a sync is slow"),
    # FailedExchange
    ("connects to n1:7000, and gets", "client cannot connect", "an unused connection is reset"),
    # FaultTrials
    ("is needed, and enough", "the last request is struck", "a partition lasts until a crash",
     "a crash follows the order"),
    ("No fault is needed", "a crash follows the order", "the last request is struck"),
    ("It is not enough alone", "a partition lasts until a crash", "a full disk has room for an overwrite"),
]
# For each run, what its steps show, as a regular expression in which " … " stands for any text.
STEPS = {
    "a removal overtakes a write": r"`newnewnewnew` to table \[lost at 2000.0 ms\]; removes journal; syncs",
    "a write is synced before a removal": r"`newnewnewnew` to table; syncs … removes journal",
    "a write follows a removal": r"removes journal; syncs … `newnewnewnew` to table \[lost at",
    "a rename is undone after a synced write": r"renames copy to table \[lost at 2000.0 ms\]; writes `new` to table;",
    "a rollback is not synced": r"`oldoldoldold` to table \[lost at",
    "a full disk cuts a write short": r"has room for \d+ of 9000 bytes in table",
    "a lost truncation causes a rollback": r"\* to table; syncs table … truncates journal … \[lost at"
                                           r" … n1 starts; writes … to table",
    "the value is safely on disk": r"writes `\d+`\* to log; syncs log[^;]*; sends n2 `OK`",
    "the value is only in memory": r"n1 reads `RPUSH set \d+`\* from n2; sends n2 `OK`\. … n1 starts",
    "a wipe removes the files": r"writes `\d+`\* to log; syncs log … n1 starts",
    "one replica syncs, and one is not told": r"n1 sends n2:7000 `RPUSH set` … n2 reads `RPUSH set` from n1; syncs",
    "a value does not reach the replica": r"sends n2:7000 `RPUSH set \d+`",
    "a replica discards a value": r"n2 reads `RPUSH set 7`\* from n1",
    "driver retries without the value": r"n1 reads `RPUSH set \d+`\* … \[never read\] … n1 reads `RPUSH set \"\"`",
    "driver connects again, and forgets the value": r"n1 reads `RPUSH set \"\"` from n2",
    "a request arrives after its retry": r"`RPUSH set 1` -> `OK`, a reply that n2 never reads … `RPUSH set 1` -> `OK`",
    "app repeats a write": r"`RPUSH charges 41` -> `OK`, a reply that n2 never reads in \w+ \(app.py:\d+\)"
                           r" … `RPUSH charges 41` -> `OK` in answer \(app.py",
    "app swallows the error": r"`RPUSH orders 41` -> `DONE` … n2 uses its connection to n1:7000, and gets ECONNRESET",
    "client reconnects": r"`SUBSCRIBE news` -> `OK` … ECONNRESET … `GET mode` … has opened 1 connection",
    "driver polls for ever": r"invokes add \d+, which hangs … n2 sends n1:7000 `GET mode` -> `OK`"
                             r" in perform\S* \(client.py",
    "a consumer commits first": r"n3 sends n1:7000 `Fetch` … n3 sends n1:7000 `OffsetCommit` … F1 crashes n3",
    "a consumer commits last": r"`RPUSH ledger pay-4f2a` … F1 crashes n3 … `Fetch` … `RPUSH ledger pay-4f2a`",
    "a consumer is replaced while it is paused": r"F1 pauses n3 … n4 sends n1:7000 `SyncGroup`"
                                                 r" … n4 sends n1:7000 `Fetch`"
                                                 r" … n3 sends n2:7000 `RPUSH ledger … n4 sends n2:7000 `RPUSH ledger",
    "client waits for the holder": r"n2 sends … -> `/lock/ticket-0` … n3 sends n1:7000 `getData /lock/ticket-0 watch`",
    "client waits for its own orphan": r"`/lock/ticket-1`, a reply that n3 never reads"
                                       r" … `getData /lock/ticket-1 watch`",
    "client and holder wait for each other": r"n3 sends … `getData /lock/ticket-0 … n2 sends … `getData /lock/ticket-2",
    "shop charges for each try": r"`RPUSH charges 41` -> `OK` … F1, lost-reply … `RPUSH charges 41` -> `OK`",
    "client repeats a transaction": r"`RPUSH transfers id-1` … `EXEC … never reads … `RPUSH transfers id-2` … `EXEC",
    "a crash loses a job": r"sends n2 `job-3` … F1 crashes n2",
    "a job runs twice": r"reads `RPUSH jobs job-4` … \[never read\] … reads `RPUSH jobs job-4`",
    "a holder writes after its lease": r"n1 loses its NFS lock on /data/lock … n1 … writes `late` to /data/f",
    "replicas overwrite a shared file": r"n1 … writes `\d+`\* to /data/set … n2 reads `LRANGE set`",
}


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    """The folder of a run, and the record with the story of its first failing seed. Each is made once."""
    @functools.cache
    def found(name):
        lab = Lab(tmp_path_factory.mktemp(re.sub(r"\W+", "-", name)))
        for path, text in {**RUNS[name], "driver.py": (ROOT / "python/orrery_sim/driver.py").read_text()}.items():
            lab.write(path, text)
        output = lab.orrery("fuzz s.json5 --allow-scenario --seeds 1..12 --max-failures 1 --jobs 1 --json", 1, **PATH)
        return lab, next(record for record in lab.records(output) if record["kind"] == "story")
    return found


@pytest.fixture(scope="module")
def told(found):
    """The story of a run."""
    def told(name):
        story = found(name)[1]["story"]
        assert story["happened"] and story["property"] != "cluster-starts", story
        return story
    return told


def prose(story):
    entries = [story.get("cause", {"text": ""}), *story["happened"]]
    return "\n".join([story["headline"], *(entry["text"] for entry in entries), *story["why"]])


def has(story, words):
    return words.lower() in prose(story).lower()


@pytest.mark.parametrize("words, run", [pytest.param(words, run, id=words) for words, run, *_ in CLAIMS if run])
def test_a_sentence_appears_where_it_is_true(told, words, run):
    assert has(told(run), words), prose(told(run))


@pytest.mark.parametrize("words, true_run, run", [
    pytest.param(words, true_run, run, id=f"{words}: {run}") for words, true_run, *runs in CLAIMS for run in runs])
def test_a_sentence_is_absent_where_it_is_false(told, words, true_run, run):
    story = told(run)
    # Most sentences are about a fault, so a story without one would pass for that reason alone.
    if true_run and told(true_run)["faults"] and "is needed" not in words and "synced" not in words:
        assert story["faults"], prose(story)
    assert not has(story, words), prose(story)


@pytest.mark.parametrize("run", STEPS)
def test_the_steps_show_what_happened(told, run):
    text = prose(told(run))
    # Only a pattern that names a source line is matched against those.
    shown = text if ".py" in STEPS[run] else re.sub(r" in \S+ \(\w+\.py:\d+\)", "", text)
    assert re.search(STEPS[run].replace(" … ", ".*"), shown, re.DOTALL), text


@pytest.mark.parametrize("run", RUNS)
def test_every_row_is_in_the_call_log(found, run):
    lab, record = found(run)
    assert check_against_calls(lab, f"s.json5@{record['seed']}") or run not in STEPS


def sources(pattern):
    """The Swift files, without comments, and with the parts of a long string joined."""
    texts = [re.sub(r"(?m)^ *//.*", "", path.read_text()) for path in sorted(STORIES.glob(pattern))]
    return [re.sub(r'"\s+\+ "', "", text) for text in texts]


def test_a_sentence_without_a_true_run_is_in_the_source():
    text = "".join(sources("**/*.swift"))
    assert [words for words, run, *_ in CLAIMS if not run and words not in text] == []


@pytest.mark.parametrize("run", ["store listens again", "a fault refuses connections"])
def test_refusals_are_not_taken_for_a_port_that_stays_closed(told, run):
    assert has(told(run), "ECONNREFUSED") and not has(told(run), "listens"), prose(told(run))


def test_of_lines_that_differ_in_their_numbers_the_first_and_the_last_are_shown(told):
    assert re.findall(r"ERROR try (\d)", prose(told("app logs numbered attempts"))) == ["1", "3"]


def test_a_value_that_is_safely_on_disk_is_not_said_to_lack_durability(told):
    story = told("the value is safely on disk")
    assert has(story, "syncs log") and has(story, "Later reads must see an acknowledged write"), prose(story)
    assert not has(story, "durable"), prose(story)


define("a log is written before and after a power loss", {"db": """import os, time
log = os.open("log", os.O_CREAT | os.O_WRONLY | os.O_APPEND)
if os.path.exists("started"):
    os.write(log, b"b" * 70), time.sleep(0.1)
    assert open("log").read().startswith("a"), "log is corrupt"
open("started", "w"), os.sync(), time.sleep(1.5), os.write(log, b"a" * 500), time.sleep(99)
"""}, IDLE, fault("power-loss", "db"))


def test_writes_on_both_sides_of_a_power_loss_are_not_merged(told):
    text = prose(told("a log is written before and after a power loss"))
    assert re.search(r"writes `a+\S*` to log \[lost at.*writes `b+\S*` to log", text, re.DOTALL), text


def test_an_error_of_a_server_is_not_said_to_precede_the_failure_of_a_test(lab):
    lab.write("server.py", 'import time\nprint("ERROR out of ink", flush=True), time.sleep(99)')
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "clients": {"command": ["/bin/false"]},
        "system": {"protocol": "programs", "roles": {"db": 1},
                   "options": {"programs": {"db": {"command": [*PYTHON, "server.py"], "ready": {"log": "ink"}}}}}}))
    assert 'n1 logged "ERROR out of ink" in this run' in lab.orrery("run s.json5 --allow-scenario --no-story", 1)


failed_test("an idle fault would strike in the place of another", 'connect(), time.sleep(2.5), ask("GET", "mode")',
            fault("lost-reply", "store", "1s", "2s"), RESET)


def test_a_fault_that_only_waited_does_not_clear_the_one_that_struck(told):
    text = told("an idle fault would strike in the place of another")["cause"]["text"]
    assert "the connection-reset at 2000.0 ms, is needed" in text, text


# Both faults begin at once on one node, so only the record of the hit tells them apart.
OVERLAPS = {
    "lost-reply": ("store", "request", "GET", "SET", 'connect(), time.sleep(2.5), ask("GET", "mode")'),
    "dns-failure": ("client", "name", "store", "n1", "time.sleep(2.5), connect()"),
}
for kind, (node, key, hitting, idle, body) in OVERLAPS.items():
    for place, values in enumerate([(hitting, idle), (idle, hitting)]):
        failed_test(f"{kind} {place} of two hits", body, *[fault(kind, node, **{key: value}) for value in values])


@pytest.mark.parametrize("kind", OVERLAPS)
@pytest.mark.parametrize("place", [0, 1])
def test_of_two_overlapping_faults_of_one_kind_the_one_that_hit_is_named(told, kind, place):
    story = told(f"{kind} {place} of two hits")
    assert [entry["entry"] for entry in story["faults"]] == [place], prose(story)
    assert "1 further fault that struck nothing" in story["cause"]["text"]
    assert "is needed, and enough" in story["cause"]["text"]


ZEROS = durable("", 'items.append(value), put("log", bytes(8), 8 * len(items))')
define("the value is written as zeros", {"store": ZEROS}, SET, CRASH, workload="set", rate=4)


def test_a_write_of_zeros_is_a_write(told):
    assert has(told("the value is written as zeros"), "writes 8 bytes to log")


def test_a_headline_quotes_no_log(told):
    story = told("a rollback is synced")
    assert "logs: OSError: the data is corrupt" in prose(story)
    assert story["headline"] == "n1 exited with code 1."


NOISE = [fault("pause", "other", "500ms", "100ms"), fault("crash", "other", "1s", "100ms"),
         fault("pause", "store", "1500ms", "100ms"), fault("crash", "other", "2200ms", "100ms")]
define("one fault among others is enough", {"store": STORE, "other": "import time\ntime.sleep(999)"},
       unit_test('connect(), ask("GET", "mode"), time.sleep(2.5), ask("GET", "mode")'), RESET, *NOISE)


def test_a_fault_that_is_enough_is_told_from_the_rerun_without_the_others(told):
    story = told("one fault among others is enough")
    assert "the connection-reset at 2000.0 ms, is needed, and enough" in story["cause"]["text"]
    assert "this story tells that run" in story["cause"]["trials"][0]["text"]
    assert [entry["name"] for entry in story["faults"]] == ["F1"]
    assert not re.search(r"crash|pause|Not shown|\bn2\b|F2", prose(story)), prose(story)
    assert "this story tells" not in str(told("the last request is struck")["cause"])


@pytest.mark.parametrize("run", [
    "one fault among others is enough", "a partition lasts until a crash", "a crash follows the order"])
def test_the_json_and_the_page_have_the_cause_of_the_terminal(found, run):
    lab, record = found(run)
    seed, cause = record["seed"], record["story"]["cause"]["text"]
    command = f"run s.json5 --seed {seed} --allow-scenario"
    pattern = r"tested in \d+ reruns?\S* (.*?) (?:With fewer|Without |WHAT HAPPENED)"
    terminal = re.search(pattern, lab.orrery(command, 1, **PATH))[1]
    lab.orrery(f"report s.json5@{seed} --allow-scenario -o page.html", **PATH)
    page = html.unescape(re.search(r'<p class="why">(.*?)</p>', (lab.folder / "page.html").read_text())[1])
    assert terminal == lab.report(lab.orrery(command + " --json", 1, **PATH))["story"]["cause"]["text"] == page == cause


failed_test("a disk is still full at the failure", 'connect(), time.sleep(2.5), ask("RPUSH", "set", "1")',
            fault("full-disk", "store", length="2s"),
            store=storing('file = open("log", "wb", 0); file.write(bytes(9000))', STORE.replace("pass", "os._exit(1)")))


def test_a_fault_of_a_disk_has_struck_before_it_ends(told):
    text = told("a disk is still full at the failure")["cause"]["text"]
    assert "the full-disk at 2000.0 ms, is needed" in text, text
