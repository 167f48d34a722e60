"""The preset `production` aims its faults, spares applications, has long outages, and fits itself to a scenario."""
import json
import re
from pathlib import Path

import pytest

PROGRAM = ["/usr/bin/python3", "-S", "claiming.py"]
IDLE = {"command": ["/bin/sleep", "9999"]}
RESTARTS = {"crash", "power-loss", "graceful-stop", "process-kill", "deployment", "rolling-restart"}


def scenario(lab, programs, test="/bin/sleep 65", faults=None, **changes):
    lab.write("claiming.py", (Path(__file__).parents[1] / "Nodes/claiming.py").read_text())
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"preset": "production", **(faults or {})},
        "system": {"protocol": "programs", "roles": dict.fromkeys(programs, 1), "options": {"programs": programs}},
        "clients": {"command": ["/bin/sh", "-c", test]}, **changes}))


def queue(lab, **changes):
    broker = {"command": [*PROGRAM, "serve"], "ready": {"port": 7000}, "marks": {"orphan": "orphaned"}}
    worker = {"command": [*PROGRAM, "work"], "after": "broker", "restart": True}
    scenario(lab, {"broker": broker, "worker": worker}, **changes)


def faults_by_role(lab, runs):
    output = lab.orrery(f"fuzz s.json5 --allow-scenario --seed 1 --runs {runs} --jobs 1 --json -q")
    return lab.report(output)["faults_by_role"]


def test_a_crash_falls_between_two_requests_of_a_job(lab):
    # The two are about a millisecond apart, once in two seconds.
    queue(lab, faults={"mix": "restarts", "victims": "worker"}, assumes={"faults": ["crash"], "max_down": 1},
          check={"never": ["orphan"]})
    output = lab.orrery("fuzz s.json5 --allow-scenario --seed 1 --runs 8 --max-failures 1 --no-story --json", 1)
    finding = lab.finding(output)
    assert finding["property"] == "never" and "orphan" in finding["detail"]


@pytest.mark.slow
def test_an_application_is_spared_while_its_dependency_restarts(lab):
    queue(lab, faults={"mix": "dependencies"})
    hits = faults_by_role(lab, 3)
    assert RESTARTS & set(hits["broker"]) and not RESTARTS & set(hits["worker"])


@pytest.mark.slow
def test_kinds_that_cannot_apply_and_finished_jobs_are_left_out(lab):
    scenario(lab, {"app": IDLE, "job": {"command": ["/bin/true"], "ready": {"exit": True}}})
    hits = faults_by_role(lab, 24)
    assert "crash" in hits["app"] and not hits.get("job")
    unfit = {"full-disk", "stalled-disk", "lost-reply", "dns-failure", "http-error", "datagram-loss"}
    assert not unfit & set(hits["app"])


def test_a_test_that_ends_before_any_fault_is_no_pass(lab):
    scenario(lab, {"app": IDLE}, test="true")
    assert "any fault of the preset" in lab.orrery("fuzz s.json5 --allow-scenario --seed 1 --runs 4", 2)


def test_an_outage_lasts_for_minutes(lab):
    lab.write("wait.py", "import socket, time\nseen = start = time.monotonic()\n"
                         "while time.monotonic() - start < 235:\n"
                         "    try:\n"
                         "        with socket.create_connection(('broker', 7000), 1) as peer:\n"
                         "            peer.send(b'PING'), peer.recv(9)\n"
                         "        seen = time.monotonic()\n"
                         "    except OSError:\n"
                         "        assert time.monotonic() - seen < 180, 'gave up'\n"
                         "    time.sleep(2)\n")
    scenario(lab, {"broker": {"command": [*PROGRAM, "serve"], "ready": {"port": 7000}}},
             test="exec /usr/bin/python3 -S $ORRERY_FOLDER/wait.py", faults={"mix": "outage"})
    assert "gave up" in lab.orrery("run s.json5 --allow-scenario --no-story", 1)


@pytest.mark.parametrize("mix", ["all", "outage", "one-fault"])
@pytest.mark.slow
def test_the_script_of_a_capsule_gives_the_same_run(lab, mix):
    queue(lab, test="/bin/sleep 65; exit 1", faults={"mix": mix})
    digest = re.search(r"digest (\w+)", lab.orrery("run s.json5 --allow-scenario --no-story", 1))[1]
    capsule = lab.orrery("shrink s.json5@0x1 --allow-scenario --for 1ms --jobs 1")
    assert f'digest: "{digest}"' in capsule and "preset" not in capsule
    assert capsule.count(" do: ") in {"all": range(10, 100), "outage": range(1, 40), "one-fault": [1]}[mix]


def test_a_child_at_work_is_killed(lab):
    # Each job takes 20 ms, once in two seconds.
    lab.write("pool.py", "import os, time\n"
                         "while True:\n"
                         "    time.sleep(2)\n"
                         "    if not os.fork():\n"
                         "        print('working', flush=True), time.sleep(0.02), os._exit(0)\n"
                         "    if os.wait()[1]:\n"
                         "        print('child lost', flush=True)\n")
    pool = {"command": ["/usr/bin/python3", "-S", "pool.py"], "marks": {"lost": "child lost"}}
    scenario(lab, {"pool": pool}, faults={"mix": "restarts", "swarm": False})
    assert lab.orrery("logs s.json5@0x1 --allow-scenario").count("child lost") >= 5


@pytest.mark.slow
def test_a_crash_loop_ends_its_fault_and_is_not_repeated(lab):
    lab.write("frail.py", "import socket, time\nprint('begins', flush=True)\n"
                          "with socket.create_connection(('broker', 7000)) as peer:\n"
                          "    print('connected', flush=True)\n"
                          "    while peer.send(b'PING') and peer.recv(9):\n"
                          "        time.sleep(0.5)\n"
                          "exit(1)\n")
    frail = {"command": ["/usr/bin/python3", "-S", "frail.py"], "after": "broker", "restart": True,
             "ready": {"log": "connected"}}
    scenario(lab, {"broker": {"command": [*PROGRAM, "serve"], "ready": {"port": 7000}}, "frail": frail},
             faults={"mix": "dependencies", "swarm": False}, assumes={"faults": ["crash"], "max_down": 1})
    starts = [lab.orrery(f"logs s.json5@{seed} --allow-scenario").count("begins") for seed in range(1, 7)]
    assert 2 < max(starts) <= 7, starts
