"""`orrery test --replay`, and the choice of a test by `--test`."""
import json
import re
import shutil
import subprocess

import pytest

PATH = "/usr/bin:/bin"
TAP = """printf '%s\\n' 'TAP version 13' 1..4 'ok 1 - adds up' \\
    'not ok 2 - draws a coin' '  ---' "  error: 'tails'" '  ...' \\
    'not ok 3 - is broken' '  ---' "  error: 'in pieces'" '  ...' 'ok 4 - prints # SKIP no printer'
exit 1"""
RACE = """
import threading, time, unittest

class Suite(unittest.TestCase):
    def test_always(self):
        self.fail("every time")

    def test_sleeps(self):
        done = []
        threading.Thread(target=lambda: done.append(1)).start()
        time.sleep(0.01)
        self.assertTrue(done)
"""


def replay(lab, script, options="", code=1):
    """Returns what Orrery prints after the output of the tests."""
    lab.write("suite.sh", script + "\n")
    return lab.orrery(f"test --replay 1 {options} -- sh -c 'trap \"echo THE-END\" EXIT; . ./suite.sh'", code,
                      PATH=PATH).partition("THE-END ")[2]


def test_the_answer_comes_first_and_nothing_is_about_clusters(lab):
    text = replay(lab, TAP)
    assert text.startswith("FAIL draws a coin failed tails"), text
    assert "also is broken failed" in text and "tests 2 failed, 1 passed, 1 skipped" in text
    for word in "properties", "NODES", "faults", "PICTURE", "WHY THIS IS WRONG", "IN SHORT":
        assert word not in text
    text = replay(lab, TAP, "--verbose")
    assert "test-passes" in lab.orrery(re.search(r"events orrery (.*--log)", text)[1], 1, PATH=PATH)


@pytest.mark.parametrize("name, answer", [
    ("is broken", "FAIL is broken failed in pieces"),
    ("adds up", "test adds up passed in this run FAIL draws a coin failed is broken failed"),
    ("prints", "test prints was skipped in this run: no printer"),
    ("is brokne", "test this run has no test named is brokne; near names: is broken FAIL"),
    ("coin", "test this run has no test named coin; near names: draws a coin FAIL"),
])
def test_a_test_is_chosen_by_its_name_and_the_exit_code_is_that_of_the_run(lab, name, answer):
    text = replay(lab, TAP, f"--test '{name}'")
    assert text.startswith(answer), text


def test_a_record_has_the_chosen_test_first(lab):
    record = json.loads(replay(lab, TAP, "--json --test 'is broken'"))
    assert record["finding"]["subject"]["test"] == "is broken" and "is broken" in record["story"]["headline"]
    assert [other["subject"]["test"] for other in record["further_findings"]] == ["draws a coin"]


def test_a_quiet_replay_of_a_further_test_is_still_the_same_run(lab):
    assert replay(lab, TAP, "-q --test 'is broken'").startswith("FAIL is broken failed")


def test_a_test_that_was_only_counted_is_not_called_passed(lab):
    text = replay(lab, "echo '3 passed in 0.10s'", "--test t.py::test_a", 0)
    assert "no test named t.py::test_a; the runner counted 3 tests without naming them" in text
    assert "ok no failures" in text


@pytest.mark.parametrize("end, reason", [
    ("exit 1", "exited with code 1"), ("mkfifo pipe; read line <pipe", "no progress")])
def test_a_test_that_did_not_end_is_told_as_such(lab, end, reason):
    text = replay(lab, f"""trap - EXIT
        echo "Test Suite 'All tests' started at 2026-01-01 00:00:00.000"
        echo "Test Case 'Shop.testPays' started at 2026-01-01 00:00:00.000"
        echo THE-END; {end}""", "--verbose --test Shop.testPays")
    assert "FAIL Shop.testPays began and did not end" in text and reason in text, text
    scenario = re.search(r"events orrery (replay .*) --log", text)[1]
    assert re.search(r"IN SHORT .* Shop.testPays,? (which )?began and did not end", lab.orrery(scenario, 1, PATH=PATH))


def test_a_retried_test_is_told_as_such_under_the_name_from_its_report(lab):
    lab.write("made", '<testsuite><testcase classname="shop.Cart" name="adds">'
                      '<flakyFailure message="too slow"/></testcase></testsuite>')
    text = replay(lab, "cat made >report.xml", "--test shop.Cart.adds")
    assert text.startswith("FAIL shop.Cart.adds failed, and passed on a retry too slow"), text


def test_a_test_needs_a_seed(lab):
    assert "--test needs --replay SEED" in lab.orrery("test --test a -- true", 64, PATH=PATH)


@pytest.mark.slow
def test_the_stall_is_that_of_the_chosen_test(lab):
    lab.write("test_suite.py", RACE)
    command = "-- python3 -S -m unittest"
    table = lab.orrery(f"test -q --seed 5 --runs 6 --jobs 1 {command}", 1, PATH=PATH)
    name, seed = re.search(r"flaky (test_sleeps \S+) .*? --replay (\w+)", table).groups()
    text = lab.orrery(f"test --replay {seed} --test '{name}' {command}", 1, PATH=PATH)
    assert re.search(r"FAIL test_sleeps .* DECIDING STALL .* needed: .* was held for .* also test_always", text), text
    assert "was held for" not in lab.orrery(f"test --replay {seed} {command}", 1, PATH=PATH)


DRAWS = "case $ORRERY_SEED in {}) echo 'not ok 1 - draws'; exit 1; esac; echo 'ok 1 - draws'"


def test_a_replay_that_lacks_its_failure_tries_neighbours_and_never_passes(lab):
    lab.write("suite.sh", DRAWS.format("0x2"))
    [test] = lab.report(lab.orrery("test -q --json --seed 1 --runs 2 --jobs 1 -- sh suite.sh", 1, PATH=PATH))["tests"]
    command = test["replay"].removeprefix("orrery ")
    assert "neighbouring" not in lab.orrery(command, 1, PATH=PATH)
    lab.write("suite.sh", DRAWS.format("0x5"))
    moved = lab.orrery(command, 1, PATH=PATH)
    assert "--replay 0x5 shows it" in moved and "FAIL draws failed" in moved and "seed 0x5" in moved
    lab.write("suite.sh", DRAWS.format("none"))
    assert "undecided the expected failure F-" in lab.orrery(command, 2, PATH=PATH)
    record = lab.report(lab.orrery(command.replace(" -- ", " --json -- "), 2, PATH=PATH))
    assert [caveat["kind"] for caveat in record["caveats"]] == ["not-reproduced"]


@pytest.mark.slow
def test_the_name_of_a_run_selects_its_tests_in_another_checkout(lab):
    lab.write("test_suite.py", """import unittest
seen = []
class T(unittest.TestCase):
    def test_1_victim(self): assert not seen
    def test_2_bystander(self): pass
    def test_3_polluter(self): seen.append(1)
""")
    output = lab.orrery("test -q --json --seed 1 --runs 2 --jobs 2 --vary order -- python3 -m unittest", 1, PATH=PATH)
    [command] = [test["replay"] for test in lab.report(output)["tests"] if test["outcome"] == "flaky"]
    assert re.fullmatch(
        r"orrery test --date \S+ --replay 0x2 --as F-\w{8}-v1(-t\w{6}){2} -- python3 -m unittest", command)
    shutil.rmtree(lab.folder / ".orrery")
    for _ in ["listing the tests", "from the state folder"]:
        text = lab.orrery(command.removeprefix("orrery ").replace(" -- ", " -q -- "), 1, PATH=PATH)
        assert "FAIL test_1_victim" in text and "tests 1 failed, 1 passed" in text


@pytest.mark.parametrize("options, words", [
    ("--as F-71fcc25b", "--as needs --replay"), ("--replay 1 --as F-71", "is no name of a run"),
    ("--replay 1 --as F-71fcc25b-v1 --stalls none", "has already decided what --stalls would")])
def test_a_bad_name_of_a_run_is_refused(lab, options, words):
    assert words in lab.orrery(f"test {options} -- true", 64, PATH=PATH)


@pytest.mark.parametrize("command", ["/bin/false", "./race", "python3 -c 'import os; os.read(os.pipe()[0], 1)'"])
@pytest.mark.slow
def test_the_text_names_no_node_and_no_scenario(lab, command):
    lab.write("race.c", """#include <pthread.h>
#include <unistd.h>
volatile int done;
void *work(void *unused) { done = 1; return unused; }
int main(void) { pthread_t thread; pthread_create(&thread, 0, work, 0); usleep(1000); return !done; }
""")
    subprocess.run(["gcc", "-g", "-pthread", "-o", "race", "race.c"], cwd=lab.folder, check=True)
    summary = lab.orrery(f"test --runs 12 --seed 1 --control off -- {command}", 1, PATH=PATH)
    replay = re.search(r"orrery (test [^/]*?--replay .*? --) ", summary)[1]
    text = summary + lab.orrery(f"{replay} {command}", 1, PATH=PATH)
    assert not re.search(r"\bn1\b|scenario|json5", text), text
