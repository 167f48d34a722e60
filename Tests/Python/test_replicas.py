"""A final read counts for the server that answered it, and replicas must converge if the driver can read them."""
import json
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
SERVER = """
import json, os, socket, sys, threading, time
node, trait, elements = os.environ["ORRERY_NODE"], sys.argv[1], []
def ask(host, request):
    with socket.create_connection((host, 7000), timeout=1) as link:
        link.sendall(json.dumps(request).encode() + b"\\n")
        return json.loads(link.makefile().readline())
def copy():
    while True:
        time.sleep(3 if trait == "lags" else 0.05)
        elements[:] = [one for one in ask("n1", {}) if (trait, node, one) != ("drops", "n3", 2)]
        if (trait, node) == ("drifts", "n3"): elements.append(time.time())
listener = socket.create_server(("", 7000))
if node != "n1": threading.Timer(0.2, copy).start()
if (trait, node) == ("silent", "n3"): time.sleep(999)
while True:
    with listener.accept()[0] as link:
        request = json.loads(link.makefile().readline())
        if "element" in request: elements.append(request["element"])
        link.sendall(json.dumps(elements).encode() + b"\\n")
"""
DRIVER = """
import json, os, socket, sys
from sim_driver import CRASH, errors_as, serve
def ask(host, request):
    with errors_as(CRASH, OSError), socket.create_connection((host, 7000), timeout=1) as link:
        link.sendall(json.dumps(request).encode() + b"\\n")
        return json.loads(link.makefile().readline())
def perform(request):
    is_own = sys.argv[1] == "own" and request["type"] == "read"
    return {"value": ask(os.environ["ORRERY_SERVER"] if is_own else "n1", request)}
readers = {"chatty": lambda server: (ask(server, {}), ask("n1", {}))[0],
           "shuffles": lambda server: {str(one): 1 for one in sorted(ask(server, {}), key=lambda _: os.urandom(2))},
           "local": lambda server: ask(server, {}), "pretends": lambda server: ask("n1", {})}
serve(perform, local_read=readers.get(sys.argv[1]))
"""


def run(lab, trait, reads, code, options="--no-story --json"):
    lab.write("server.py", SERVER)
    lab.write("driver.py", DRIVER)
    lab.write("sim_driver.py", (ROOT / "python/orrery_sim/driver.py").read_text())
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "500ms", "quiet": "200ms"},
        "system": {"protocol": "programs", "roles": {"db": 3}, "options": {"ready_within": "10s", "programs": {
            "db": {"command": ["/usr/bin/python3", "-S", "server.py", trait], "ready": {"port": 7000}}}}},
        "clients": {"workload": "set", "count": 3, "rate": 30,
                    "command": ["/usr/bin/python3", "-S", "driver.py", reads]}}))
    return lab.orrery(f"run s.json5 --allow-scenario {options}", code)


@pytest.mark.parametrize("trait, reads, unread", [
    ("copies", "leader", ["n2", "n3"]), ("copies", "own", None), ("copies", "local", None), ("lags", "local", None),
    ("copies", "chatty", None), ("copies", "shuffles", None)])
def test_only_servers_that_answered_count_as_read(lab, trait, reads, unread):
    assert lab.report(run(lab, trait, reads, 0)).get("clients", {}).get("unread_servers") == unread


@pytest.mark.slow
def test_a_replica_that_lacks_an_element_is_a_finding(lab):
    finding = lab.finding(run(lab, "drops", "local", 1))
    assert (finding["property"], finding["node"]) == ("replicas-converge", "n3")
    assert lab.finding(run(lab, "drops", "shuffles", 1))["node"] == "n3"
    assert "n3 lacks 2 of what n1 has" in run(lab, "drops", "local", 1, "")


@pytest.mark.parametrize("trait, reads, reason", [
    ("silent", "local", "n3 answered no local read"), ("drifts", "local", "still changing"),
    ("drops", "pretends", "n2 and n3 answered no local read")])
def test_replicas_that_were_not_compared_do_not_pass(lab, trait, reads, reason):
    assert reason in run(lab, trait, reads, 2)
