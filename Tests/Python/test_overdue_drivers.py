"""A fault that ends an overdue driver neither hides its hang, nor blames it for waiting."""
import json

import pytest

# The first program blocks in its first request; its stand-ins and later lives work.
DRIVER = """
import _socket, _thread, json, os, sys, time
def deadlock(): lock = _thread.allocate_lock(); lock.acquire(); lock.acquire()
def sleep(): time.sleep(999)
def query(): link = _socket.socket(); link.connect(("10.0.0.1", 7000)); link.recv(1)
for line in sys.stdin:
    body = json.loads(line)["body"]
    if body["msg_id"] == 2: globals()[sys.argv[1]]()
    reply = {"type": body["type"] + "_ok", "id": body["msg_id"], "in_reply_to": body["msg_id"]}
    print(json.dumps({"body": reply}), flush=True)
"""
SERVER = "import _socket, time; s = _socket.socket(); s.bind(('', 7000)); s.listen(); time.sleep(999)"
PYTHON = ["/usr/bin/python3", "-S"]


def run(lab, mode, fault, code):
    lab.write("driver.py", DRIVER)
    server = {"command": [*PYTHON, "-c", SERVER], "ready": {"port": 7000}}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "6s", "quiet": "1s"},
        "system": {"protocol": "programs", "roles": {"db": 1}, "options": {"programs": {"db": server}}},
        "clients": {"workload": "unique-ids", "count": 1, "rate": 5, "timeout": "1s",
                    "command": [*PYTHON, "driver.py", mode]},
        "faults": {"script": [{"at": "4s", "for": "1s", "node": "client", **fault}]}}))
    return lab.orrery("run s.json5 --allow-scenario --seed 1 --no-story", code, PATH="/usr/bin")


FAULTS = [{"do": "crash"}, {"do": "power-loss"}, {"do": "graceful-stop"}]


@pytest.mark.parametrize("fault", FAULTS)
def test_a_driver_that_nothing_can_wake_is_a_finding(lab, fault):
    text = run(lab, "deadlock", fault, 1)
    assert "serves-again" in text and "when a fault struck it, and nothing could wake it" in text


@pytest.mark.parametrize("mode, fault", [("query", FAULTS[0]), ("sleep", FAULTS[2])])
def test_a_driver_that_may_still_answer_is_only_named(lab, mode, fault):
    assert "n2 had an overdue driver when a fault ended it" in run(lab, mode, fault, 0)
