"""The preset `adversarial` finds mistakes without being told where, keeps its bounds, and replays from a script."""
import json
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PROGRAM = ["/usr/bin/python3", "-S", "rotating.py"]


def scenario(lab, mistake="none", **changes):
    lab.write("rotating.py", (ROOT / "Tests/Nodes/rotating.py").read_text())
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "4s", "quiet": "200ms"}, "faults": {"preset": "adversarial"},
        "system": {"protocol": "programs", "roles": {"db": 1}, "options": {
            "names": "strict", "programs": {"db": {"command": [*PROGRAM, "serve", mistake], "ready": {"port": 7000}}}}},
        "clients": {"workload": "set", "count": 1, "command": [*PROGRAM, "drive"]}, **changes}))


def idle(lab, faults, chaos="10s", test="/bin/sleep 10"):
    scenario(lab, faults=faults, phases={"chaos": chaos, "quiet": "1s"}, clients={"command": ["/bin/sh", "-c", test]},
             system={"protocol": "programs", "roles": {"db": 3},
                     "options": {"programs": {"db": {"command": ["/bin/sleep", "999"]}}}})


@pytest.mark.parametrize("mistake", ["rename", "fsync-error"])
@pytest.mark.slow
def test_a_mistake_is_found(lab, mistake):
    scenario(lab, mistake)
    output = lab.orrery("fuzz s.json5 --allow-scenario --seed 1 --runs 40 --max-failures 1 --no-story --json", 1)
    assert lab.finding(output)["anomaly"] == "lost"


@pytest.mark.slow
def test_a_correct_server_passes(lab):
    scenario(lab)
    reached = lab.report(lab.orrery("fuzz s.json5 --allow-scenario --seed 1 --runs 3 --json"))["reached"]
    assert reached["restarts"] >= 10 and reached["losses of unsynced data"] > 0 and reached["combinations"] >= 10


@pytest.mark.parametrize("faults", [
    {"preset": "adversarial"}, {"max_down": 1, "power-loss": {"every": "200ms", "lasts": ["10ms", "50ms"]}}])
@pytest.mark.slow
def test_the_script_of_a_capsule_gives_the_same_run(lab, faults):
    scenario(lab, faults=faults, phases={"chaos": "1s", "quiet": "200ms"},
             clients={"workload": "set", "rate": 200, "count": 1, "availability": 1, "command": [*PROGRAM, "drive"]})
    digest = lab.report(lab.orrery("run s.json5 --allow-scenario --no-story --json", 1))["digest"]
    capsule = lab.orrery("shrink s.json5@0x1 --allow-scenario --for 1ms --jobs 1")
    assert f'digest: "{digest}"' in capsule and 'do: "power-loss"' in capsule and "preset" not in capsule


@pytest.mark.parametrize("faults, most", [
    ({"preset": "adversarial"}, 3), ({"preset": "adversarial", "max_down": 1}, 1),
    ({"power-loss": {"every": "500ms", "lasts": ["100ms", "500ms"]}}, 1)])
@pytest.mark.slow
def test_max_down_holds(lab, faults, most):
    idle(lab, faults, "60s", "/bin/sleep 60")
    down, counts = [], []
    for seed in 1, 2, 3:
        log = lab.orrery(f"run s.json5 --allow-scenario --seed {seed} --log")
        for end, node in re.findall(r"<#\d+ (end of )?(?:crash|power loss at) (n\d)", log):
            (down.remove if end else down.append)(node)
            counts.append(len(set(down)))
        down.clear()
    assert max(counts) == most


# A run's first restart is never left out, so the runs must be long enough for several more.
@pytest.mark.parametrize("faults, chaos", [
    ({"preset": "adversarial"}, "30s"), ({"preset": "production", "mix": "restarts"}, "120s")])
@pytest.mark.slow
def test_a_costly_start_makes_restarts_rarer(lab, faults, chaos):
    def restarts(calls):
        program = (ROOT / "Tests/Nodes/rotating.py").read_text()
        lab.write("costly.py", f"import os\nfor _ in range({calls}): os.getpid()\n{program}")
        server = {"command": ["/usr/bin/python3", "-S", "costly.py", "serve", "none"], "ready": {"port": 7000}}
        scenario(lab, faults=faults, phases={"chaos": chaos, "quiet": "20s"},
                 system={"protocol": "programs", "roles": {"db": 1}, "options": {"programs": {"db": server}}})
        return lab.report(lab.orrery("fuzz s.json5 --allow-scenario --seed 1 --runs 4 --json"))["reached"]["restarts"]
    assert 0 < 2 * restarts(30000) < restarts(0)


def test_a_crash_at_time_zero_ends_on_time(lab):
    idle(lab, {"script": [{"at": "0s", "for": "1s", "do": "crash", "node": "db"}]})
    for seed in 1, 2, 3:
        log = lab.orrery(f"run s.json5 --allow-scenario --seed {seed} --log")
        assert len(re.findall(r"end of crash (n\d) \| \1 restarts", log)) == 3


@pytest.mark.parametrize("swarm", sorted(ROOT.glob("examples/servers/*/*swarm.json5")),
                         ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_a_swarm_gets_as_far_as_asking_for_permission(lab, swarm):
    assert "--allow" in lab.orrery(f"fuzz {swarm} --runs 1", 64)


def test_some_faults_hit_one_link_in_one_direction(lab):
    idle(lab, {"preset": "adversarial"})
    logs = [lab.orrery(f"run s.json5 --allow-scenario --seed {seed} --log") for seed in range(1, 7)]
    assert any(re.search(r"clog \{n\d\} -o> \{n\d\} for", log) for log in logs)
