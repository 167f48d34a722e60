"""The baselines that 0.6.0 stored know the findings of today's runs of the programs beside them."""
import shutil
from pathlib import Path

import pytest
from runner_suites import needs

STORED = Path(__file__).resolve().parents[1] / "Released/3d23df12"
PATH = "/usr/bin:/bin"


def states(lab, verb, baseline, rest):
    shutil.copytree(STORED, lab.folder, dirs_exist_ok=True)
    output = lab.orrery(f"{verb} --baseline {baseline} --fail-on new --jobs 1 --json -q {rest}", PATH=PATH)
    return [record["state"] for record in lab.records(output) if record["kind"] == "since"]


@pytest.mark.slow
def test_a_released_baseline_knows_the_lost_write(lab):
    options = "--seed 1 --runs 4 --allow-scenario --no-story"
    assert states(lab, "fuzz store.json5", "servers.jsonl", options) == ["ongoing"]


@pytest.mark.slow
@pytest.mark.parametrize("baseline", ["pytest-known.jsonl", "test.jsonl"])
def test_a_released_baseline_knows_the_flaky_test_of_pytest(lab, baseline):
    assert states(lab, "test", baseline, "--seed 1 --runs 8 -- python3 -m pytest test_shop.py") == ["ongoing"]


@needs("rspec")
def test_a_released_baseline_knows_the_failed_example_of_rspec(lab):
    assert states(lab, "test", "rspec-known.jsonl", "--seed 1 --runs 1 -- rspec") == ["ongoing"]
