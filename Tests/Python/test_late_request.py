"""The fault late-request, with real protocols; Kafka's is in scripts/checks/example-suites."""
import json
import shutil

import pytest
from test_mechanisms import PYTHON, STORE, fault
from test_story_truth import ASK, PATH, ROOT


def scenario(lab, server, client, script, chaos="test", **keys):
    lab.write("client.py", client)
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": script}, "phases": {"chaos": chaos, "quiet": "20s"},
        "system": {"protocol": "programs", "roles": {"store": 1}, "options": {"programs": {"store": server}}},
        "clients": {"command": ["/usr/bin/python3", "client.py"], **keys}}))


def run(lab, client, *script, seeds="1..6", code=0, **keys):
    # A power loss must have something to lose.
    lab.write("store.py", 'open("unsynced", "w").write("x")\n' + STORE)
    scenario(lab, {"command": [*PYTHON, "store.py"], "ready": {"port": 7000}}, ASK + client, script, **keys)
    return lab.orrery(f"fuzz s.json5 --allow-scenario --seeds {seeds} --jobs 1 --no-story", code, **PATH)


HELD = """connect(), time.sleep(2.5), ask("GET", "mode")
assert fails(ask, "RPUSH", "set", "late")
connect()
assert ask("LRANGE", "set") == ""
"""
LATE = fault("late-request", "store", request="RPUSH")


def test_the_request_arrives_once_after_its_retry_and_at_most_six_others(lab):
    run(lab, HELD + """
for number in range(9): ask("RPUSH", "set", f"v{number}"), time.sleep(0.05)
items = ask("LRANGE", "set").split()
assert items.count("late") == 1 and 1 <= items.index("late") <= 7, items""", LATE)


def test_some_seeds_let_later_writes_overtake_it(lab):
    output = run(lab, HELD + """
for number in range(9): ask("RPUSH", "set", f"v{number}"), time.sleep(0.05)
assert ask("LRANGE", "set").split().index("late") == 1, 'overtaken'""", LATE, code=1)
    assert "overtaken" in output


def test_without_a_retry_it_arrives_after_five_seconds(lab):
    run(lab, HELD + """
time.sleep(4.5)
assert ask("LRANGE", "set") == ""
time.sleep(1)
assert ask("LRANGE", "set") == 'late'""", LATE, seeds="1..2")


def test_the_heal_delivers_it(lab):
    run(lab, HELD + 'time.sleep(1)\nassert ask("LRANGE", "set") == "late"', LATE, chaos="3200ms", seeds="1..2")


@pytest.mark.parametrize("kind", ["crash", "power-loss"])
def test_it_is_lost_with_its_server(lab, kind):
    run(lab, HELD + 'time.sleep(8), connect()\nassert ask("LRANGE", "set") == ""', LATE,
        fault(kind, "store", "3500ms", "100ms"), seeds="1..2")


def test_a_fault_that_meets_no_request_is_no_pass(lab):
    assert "late-request" in run(lab, "time.sleep(4)", LATE, seeds="1..2", code=2)


WEB = """from http.server import *
count = 0
class Counter(BaseHTTPRequestHandler):
    def do_POST(self):
        global count
        count += int(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(200), self.end_headers(), self.wfile.write(b"%d" % count)
ThreadingHTTPServer(("", 7000), Counter).serve_forever()
"""
# For each protocol: its server, a text of the request, and code that defines add(amount), which returns the sum.
PROTOCOLS = {
    "http": ({"command": [*PYTHON, "-c", WEB], "ready": {"port": 7000}}, "POST /add", """import urllib.request
def add(amount): return int(urllib.request.urlopen("http://store:7000/add", b"%d" % amount).read())"""),
    "redis": ({"command": ["redis-server", "--protected-mode", "no"], "ready": {"port": 6379}}, "INCRBY",
              """import redis
def add(amount): return redis.Redis("store").incrby("sum", amount)"""),
    "postgres": ({"user": "postgres", "setup": ["./setup.sh"], "command": ["./start-postgres.sh"],
                  "ready": {"log": "ready to accept connections"}, "env": {"SYNCHRONOUS_COMMIT": "on"}}, "UPDATE",
                 """import psycopg2
def add(amount):
    (link := psycopg2.connect(host="store", user="postgres")).autocommit = True
    (sql := link.cursor()).execute("UPDATE accounts SET balance = balance + %s WHERE id = 0 RETURNING *", [amount])
    return sql.fetchone()[1]"""),
}


@pytest.mark.parametrize("protocol", PROTOCOLS)
@pytest.mark.slow
def test_a_retry_of_an_increment_counts_twice(lab, protocol):
    server, request, client = PROTOCOLS[protocol]
    if program := {"redis": "redis-server", "postgres": "pg_ctlcluster"}.get(protocol):
        pytest.importorskip(client.split()[1])
        if not shutil.which(program, path=PATH["PATH"]):
            pytest.skip(f"{program} is not installed")
    for name in "setup.sh", "start-postgres.sh":
        lab.write(name, (ROOT / "examples/servers/postgres" / name).read_text())
    scenario(lab, server, client + """
import time
time.sleep(2.2)
try: add(5); raise SystemExit("not held")
except Exception: pass
assert add(5) == 5
time.sleep(1.5)
assert add(0) == 10""", [fault("late-request", "store", request=request)])
    lab.orrery("fuzz s.json5 --allow-scenario --seeds 1..4 --jobs 1 --no-story", **PATH)
