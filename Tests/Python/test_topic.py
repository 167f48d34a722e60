"""The workload `topic`, on the broker of Tests/Nodes/topic.py."""
import json
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


def run(lab, flaw="", code=0, faults=None, **clients):
    lab.write("topic.py", (ROOT / "Tests/Nodes/topic.py").read_text())
    lab.write("orrery_sim/driver.py", (ROOT / "python/orrery_sim/driver.py").read_text())
    python = ["/usr/bin/python3", "-S", "topic.py"]
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "3s", "quiet": "200ms"}, "faults": faults or {},
        "system": {"protocol": "programs", "roles": {"broker": 1}, "options": {
            "programs": {"broker": {"command": [*python, "server", flaw], "ready": {"port": 7000}}}}},
        "clients": {"workload": "topic", "count": 2, "rate": 40, "work": "20ms", "partitions": 2,
                    "value_bytes": [0, 50], **({} if "http" in clients else {"command": [*python, "driver"]}),
                    **clients}}))
    return lab.orrery("run s.json5 --allow-scenario --no-story --seed 1 --json", code)


def test_a_correct_broker_passes_although_operations_time_out(lab):
    report = lab.report(run(lab, faults={"script": [{"at": "500ms", "for": "1500ms", "do": "pause", "node": "n1"}]}))
    assert report["operations"]["ok"] > 20 and report["operations"]["fail"] > 0


@pytest.mark.parametrize("flaw, anomaly", [
    ("loses", "lost-write"), ("duplicates", "duplicate"), ("ignores-aborts", "G1a"), ("tears", "torn-transaction"),
    ("forgets-commits", "lost-commit"), ("skips", "group-skip")])
@pytest.mark.slow
def test_each_flaw_is_found(lab, flaw, anomaly):
    finding = lab.finding(run(lab, flaw, 1, **({"transactions": 0} if flaw == "loses" else {})))
    assert (finding["property"], finding["anomaly"]) == ("log", anomaly)


@pytest.mark.parametrize("flaw, keys", [("tears", {"transactions": 0}), ("forgets-commits", {"consumers": False})])
def test_what_the_scenario_turns_off_is_not_requested(lab, flaw, keys):
    assert lab.report(run(lab, flaw, **keys))["operations"]["ok"] > 20


def test_it_has_no_mapping_to_http(lab):
    assert "the workload topic needs a driver" in run(lab, code=65, http={"port": 7000})
