"""The table of known defects by which scripts/checks/example-suites judges a swarm."""
import json
import subprocess
import sys
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parents[2] / "scripts/lib/known-findings"
DETAIL = "n1 exited with code 1; its log has [Unable to obtain the AOF file a.1.base.rdb]"


@pytest.mark.parametrize("suite, violated, runs, unknown, complaint", [
    ("redis", "server-recovers", 8, 0, ""),
    ("redis", "server-recovers", 20, 0, "too frequent"),
    ("redis", "server-recovers", 1, 2, "2 runs are undecided"),
    ("redis", "no-lost-element", 1, 0, "an unknown finding"),
    ("etcd", "server-recovers", 1, 0, "an unknown finding"),
])
def test_a_finding_is_excused_by_its_property_pattern_and_rate(suite, violated, runs, unknown, complaint):
    summary = {"runs": 100, "unknown": unknown, "findings": [{"property": violated, "detail": DETAIL, "runs": runs}]}
    done = subprocess.run([sys.executable, SCRIPT, suite], input="{}\n" + json.dumps(summary), text=True,
                          capture_output=True)
    assert done.returncode == bool(complaint) and complaint in done.stderr


@pytest.mark.parametrize("runs, complaint", [(45, ""), (80, "too frequent")])
def test_assertions_that_fail_in_the_same_runs_are_counted_apart(runs, complaint):
    names = "Raft encountered write error", "Stream encountered write error", "Filestore encountered write error"
    findings = [{"property": name, "detail": "no space left on device", "runs": runs} for name in names]
    done = subprocess.run([sys.executable, SCRIPT, "nats"], text=True, capture_output=True,
                          input=json.dumps({"runs": 100, "unknown": 0, "findings": findings}))
    assert done.returncode == bool(complaint) and complaint in done.stderr
