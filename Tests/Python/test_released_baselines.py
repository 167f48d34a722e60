"""The baselines that 0.6.0 stored know the findings of today's runs of the programs beside them."""
import json
import shutil
from pathlib import Path

import pytest
from runner_suites import needs

STORED = Path(__file__).resolve().parents[1] / "Released/3d23df12"
PATH = "/usr/bin:/bin"


def since(lab, output):
    return [record["state"] for record in lab.records(output) if record["kind"] == "since"]


def states(lab, verb, baseline, rest):
    shutil.copytree(STORED, lab.folder, dirs_exist_ok=True)
    output = lab.orrery(f"{verb} --baseline {baseline} --fail-on new --jobs 1 --json -q {rest}", PATH=PATH)
    return since(lab, output)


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


@needs("rspec")
def test_another_error_of_a_known_example_is_new(lab):
    shutil.copytree(STORED, lab.folder, dirs_exist_ok=True)
    lab.write("regression", "")
    line = "test --seed 1 --runs 1 --jobs 1 --json -q --baseline rspec-known.jsonl --fail-on new -- rspec"
    assert since(lab, lab.orrery(line, 1, PATH=PATH)) == ["new", "not-seen"]


def test_a_merged_results_file_gets_the_signatures_of_today(lab):
    shutil.copytree(STORED, lab.folder, dirs_exist_ok=True)
    output = lab.orrery("merge rspec-known.jsonl --baseline rspec-known.jsonl --fail-on new --json")
    [finding] = next(record for record in lab.records(output) if record["kind"] == "summary")["findings"]
    assert finding["subject"]["error"] == '"expected"' and finding["signature"] != "F-696e5160"
    assert since(lab, output) == ["ongoing"]


# Logs in which `@` is the error of a test; `runners-known.jsonl` has what 0.6.0 found in each with "lost order 7".
LOGS = {
    "gtest": "[==========] Running 1 test.\n[ RUN      ] A.B\ng.cc:8: Failure\n@\n[  FAILED  ] A.B (0 ms)",
    "gtest-value": "[==========] Running 1 test.\n[ RUN      ] A.B\ng.cc:8: Failure\nValue of: @\nExpected: true\n"
                   "[  FAILED  ] A.B (0 ms)",
    "go": "=== RUN   TestA\n    a_test.go:3: @\n--- FAIL: TestA (0.00s)\nFAIL",
    "go-exit": "=== RUN   TestA\n@\nexit status 1\nFAIL\tshop\t0.1s",
    "prove": "#   Failed test 'a'\n# @\nt/b.t ..\n1..1\nnot ok 1 - a\nFailed 1/1 subtests\nTest Summary Report\n"
             "t/b.t (Wstat: 256 (exited 1) Tests: 1 Failed: 1)\n  Failed test:  1\nFiles=1, Tests=1\nResult: FAIL",
    "rspec": "Failures:\n  1) a\n     Failure/Error: pay\n     KeyError:\n       @\n     # ./a_spec.rb:6\n"
             "1 example, 1 failure\nrspec ./a_spec.rb:5 # a",
    "swift": "Test Suite 'All tests' started at 0\nTest Case 'C.a' started at 0\nX.swift:2: Fatal error: @",
}
# For these, 0.6.0 stored no error.
VAGUE_LOGS = {
    "ctest": "Test project /b\n1/1 Test #1: a ....***Failed    0.1 sec\n@\n0% tests passed, 1 tests failed out of 1",
    "dotnet": "Test run for /a/T.dll\n  Failed T.B [1 ms]\n  Error Message:\n   @\n"
              "Failed!  - Failed:     1, Passed:     0, Skipped:     0, Total:     1, Duration: 1 ms",
}


def write_suite(lab, name, error):
    lab.write("suite.sh", f"cat <<'END'\n{({**LOGS, **VAGUE_LOGS})[name].replace('@', error)}\nEND\nexit 1\n")
    lab.write("s.json5", json.dumps({"orrery": 1, "name": name, "system": {"protocol": "programs"},
                                     "clients": {"command": ["sh", "suite.sh"], "workspace": "."}}))


def compare(lab, name, error, flags):
    write_suite(lab, name, error)
    line = f"fuzz s.json5 --allow-scenario --seed 1 --runs 1 --jobs 1 --no-story --json -q {flags}"
    output = lab.orrery(line, 1, PATH=PATH)
    return [state for state in since(lab, output) if state != "not-seen"], "record the baseline again" in output


@pytest.mark.parametrize("name", LOGS)
def test_a_released_baseline_knows_the_same_error_and_no_other(lab, name):
    flags = f"--baseline {STORED}/runners-known.jsonl"
    assert compare(lab, name, "lost order 12", flags) == (["ongoing"], False)
    assert compare(lab, name, "paid twice", flags) == (["new"], False)


@pytest.mark.parametrize("name", VAGUE_LOGS)
def test_a_released_baseline_without_an_error_asks_to_be_recorded_again(lab, name):
    flags = f"--baseline {STORED}/runners-known.jsonl --results again.jsonl"
    assert compare(lab, name, "lost order 12", flags) == (["ongoing"], True)
    line = f"fuzz s.json5 --allow-scenario --seed 1 --runs 1 --jobs 1 --no-story -q --fail-on new --baseline {STORED}"
    lab.orrery(f"{line}/runners-known.jsonl", 2, PATH=PATH)
    assert compare(lab, name, "lost order 7", "--baseline again.jsonl") == (["ongoing"], False)
    assert compare(lab, name, "paid twice", "--baseline again.jsonl") == (["new"], False)


def test_a_baseline_of_today_without_an_error_knows_no_error(lab):
    compare(lab, "go", "7", "--results known.jsonl")
    assert compare(lab, "go", "8", "--baseline known.jsonl") == (["ongoing"], False)
    assert compare(lab, "go", "paid twice", "--baseline known.jsonl") == (["new"], False)


def test_a_released_signature_is_a_focus_and_an_unknown_one_is_reported(lab):
    records = map(json.loads, (STORED / "runners-known.jsonl").read_text().splitlines())
    [released] = [record["signature"] for record in records if record["scenario"] == "gtest"]
    write_suite(lab, "gtest", "lost order 7\n[  FAILED  ] A.B (0 ms)\n[ RUN      ] A.A\n[  FAILED  ] A.A (0 ms)")
    for focus, test in [(released, "A.B"), ("F-00000000", "A.A")]:
        line = f"run s.json5?check.focus={focus} --seed 1 --allow-scenario --no-story --json"
        output = lab.orrery(line, 1, PATH=PATH)
        assert lab.finding(output)["test"] == test and ("no finding of this run" in output) == (test == "A.A")
