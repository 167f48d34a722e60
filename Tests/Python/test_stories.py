"""A story of real servers names the fault whose effect the failure met, with and without reruns."""
import json
import re
from pathlib import Path

import pytest

PYTHON = ["/usr/bin/python3", "-S"]
BROKER = {"command": [*PYTHON, "claiming.py", "serve"], "ready": {"port": 7000}}
PAUSES = [{"at": f"{second}s", "for": "10ms", "do": "pause", "node": "other"} for second in range(1, 9)]
IDLE = {"at": "1s", "for": "1s", "do": "lost-reply", "node": "other"}
SUITE = """\
import socket, time, unittest
peer = socket.create_connection(("broker", 7000))
class Suite(unittest.TestCase):
    def test_a(self):
        peer.send(b"FIRST"), peer.recv(9), time.sleep(5)
    def test_b(self):
        peer.send(b"SECOND")
        self.assertEqual(peer.recv(9), b"OK")
    def test_c(self):
        time.sleep(4)
        socket.create_connection(("broker", 7000)).send(b"THIRD")
unittest.main()
"""


def scenario(lab, script, programs=None, test=SUITE):
    lab.write("claiming.py", (Path(__file__).parents[1] / "Nodes/claiming.py").read_text())
    lab.write("suite.py", test)
    programs = programs or {"broker": BROKER, "other": {"command": ["/bin/sleep", "999"]}}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": script}, "phases": {"chaos": "10s", "quiet": "1s"},
        "system": {"protocol": "programs", "roles": dict.fromkeys(programs, 1), "options": {"programs": programs}},
        "clients": {"command": [*PYTHON, "suite.py"]}}))


def unchecked_story(lab):
    """The story without reruns, which claims no cause."""
    seed = lab.report(lab.orrery("run s.json5 --allow-scenario --json --no-story", 1, PATH="/usr/bin:/bin"))["seed"]
    command = f"explain s.json5@{seed} --allow-scenario --depth sentence --json"
    return lab.report(lab.orrery(command, PATH="/usr/bin:/bin"))["story"]


def shown_ms(story):
    """When the faults began that a story without reruns shows."""
    assert not story["cause"]["is_needed"] and "fault" not in story["cause"]
    return [round(fault["begins_ns"] / 1e6) for fault in story["faults"]]


@pytest.mark.parametrize("fault", ["connection-reset", "crash"])
def test_a_failed_test_is_traced_to_the_fault_that_broke_its_connection_earlier(lab, fault):
    scenario(lab, [*PAUSES, IDLE, {"at": "2500ms", "for": "100ms", "do": fault, "node": "broker"}])
    story = unchecked_story(lab)
    steps = " ".join(step["text"] for step in story["happened"])
    assert 2500 in shown_ms(story) and "test_b" in steps and "THIRD" not in steps, steps
    assert "No rerun has tested" in story["cause"]["text"]
    assert "1 further fault that struck nothing" in story["cause"]["text"]
    text = lab.orrery("run s.json5 --allow-scenario", 1, PATH="/usr/bin:/bin")
    assert f"the {fault} at 2500.0 ms, is needed, and enough" in text and "pause" not in text.split("HAPPENED")[1], text


def test_the_last_fault_is_not_blamed_for_what_an_earlier_one_did(lab):
    # The test fails at its end, for a pause that it has noticed long before.
    late = "import time\nfor _ in range(30):\n    time.sleep(0.1)\nwas_paused = time.monotonic() - start > 3.5\n" \
           "time.sleep(5)\nassert not was_paused\n"
    pauses = [{"at": at, "for": "1s", "do": "pause", "node": "client"} for at in ("1s", "6s")]
    scenario(lab, pauses, test="import time\nstart = time.monotonic()\n" + late)
    assert shown_ms(unchecked_story(lab)) == [1000, 6000]
    text = lab.orrery("run s.json5 --allow-scenario", 1)
    assert "pause at 1000.0 ms, is needed, and enough" in text and "6000.0 ms" not in text, text


def test_a_stall_names_its_dropped_connection_and_when_tcp_gives_up(lab):
    scenario(lab, [*PAUSES, {"at": "2500ms", "for": "1s", "do": "connection-drop", "node": "broker"}],
             test="import socket\nsocket.create_connection(('broker', 7000)).recv(9)\n")
    story = unchecked_story(lab)
    assert 2500 in shown_ms(story)
    name = next(fault["name"] for fault in story["faults"] if round(fault["begins_ns"] / 1e6) == 2500)
    assert (f"n3 still waits in recvfrom without a timeout on its connection to n1:7000; {name} dropped it silently at "
            "2.5000 s. TCP never gives up on it") in " ".join(step["text"] for step in story["happened"])


def test_a_crash_loop_and_its_error_are_told_by_their_first_and_last_turn(lab):
    looping = {"command": ["/bin/sh", "-c", "sleep 1; echo 'ERROR no quorum'; exit 3"], "restart": True}
    scenario(lab, [], {"looping": looping}, test="import time\ntime.sleep(10)\nexit(1)\n")
    steps = " ".join(step["text"] for step in unchecked_story(lab)["happened"])
    assert steps.count("no quorum") == steps.count("exited with code 3") == 2, steps


def test_the_same_failure_of_another_node_does_not_take_the_blame(lab):
    # Each replica fails a while after a pause, and the one that is paused later fails first.
    lab.write("frail.py", "import os, time\nwhile True:\n    start = time.monotonic()\n    time.sleep(0.1)\n"
                          "    if time.monotonic() - start > 0.5:\n"
                          "        time.sleep(5 if os.environ['ORRERY_NODE'] == 'n1' else 0), os._exit(3)\n")
    pauses = [{"at": at, "for": "1s", "do": "pause", "node": node} for at, node in (("2s", "n1"), ("4s", "n2"))]
    scenario(lab, pauses, {"frail": {"command": [*PYTHON, "frail.py"]}}, test="import time\ntime.sleep(10)\n")
    assert "pause at 4000.0 ms, is needed" in lab.orrery("run s.json5?system.roles.frail=2 --allow-scenario", 1)


def test_a_file_that_a_failed_start_names_is_traced_to_its_lost_write(lab):
    lab.write("db.py", "import os, time\nfresh = not os.path.exists('wal')\nwal = open('wal', 'ab', 0)\nos.sync()\n"
                       "if not fresh and not wal.tell():\n    raise OSError('wal is empty')\n"
                       "time.sleep(1), wal.write(b'record'), time.sleep(99)\n")
    scenario(lab, [{"at": "1500ms", "for": "100ms", "do": "power-loss", "node": "db"}],
             {"db": {"command": [*PYTHON, "db.py"]}}, test="import time\ntime.sleep(3)\n")
    text = lab.orrery("fuzz s.json5 --allow-scenario --seeds 1..9 --max-failures 1 --jobs 1", 1)
    assert re.search(r"writes `record` to wal \[lost at 1500.0 ms\].*logs: OSError: wal is empty", text), text


def test_a_fault_that_was_in_effect_is_named_beside_the_deciding_one(lab):
    # Only a start needs the broker.
    lab.write("worker.py", "import socket, time\nsocket.create_connection(('broker', 7000), 1)\ntime.sleep(99)\n")
    programs = {"broker": BROKER, "worker": {"command": [*PYTHON, "worker.py"], "after": "broker"},
                "other": {"command": ["/bin/sleep", "999"]}}
    script = [{"at": "1500ms", "for": "5s", "do": "partition", "group": ["n1"], "others": ["n2"]},
              {"at": "2500ms", "for": "100ms", "do": "crash", "node": "worker"}]
    scenario(lab, PAUSES + script, programs, test="import time\ntime.sleep(10)\n")
    text = lab.orrery("run s.json5 --allow-scenario", 1)
    assert "the crash at 2500.0 ms, is needed" in text and "the pause" not in text, text
    assert "It is not enough alone" in text and "1500.0 ms F1 partitions n1 from n2" in text, text


def test_a_request_that_fails_later_is_not_taken_for_the_one_that_the_assertion_names(lab):
    test = """import contextlib, socket, time, unittest
class Suite(unittest.TestCase):
    def test_orders(self):
        for order in 1, 2:
            time.sleep(2)
            with socket.create_connection(("broker", 7000)) as peer, contextlib.suppress(OSError):
                peer.send(b"order %d" % order), peer.recv(9)
        self.fail("order 1 is lost")
unittest.main()
"""
    scenario(lab, [{"at": at, "for": "1s", "do": "lost-reply", "node": "broker"} for at in ("1500ms", "3500ms")],
             test=test)
    steps = " ".join(step["text"] for step in unchecked_story(lab)["happened"])
    assert "sends n1:7000 `order 1`" in steps, steps
