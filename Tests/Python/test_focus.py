"""`orrery test` spends its later runs on the tests that a schedule can affect, or that a change does."""
import subprocess
import sys

import pytest

PATH = "/usr/bin:/bin"
COMMAND = f"{sys.executable} -m unittest"
# Its import stands for that of a framework, which makes a start worth sharing.
HEAD = """import os, threading, time, unittest
for _ in range(9000): os.access("/", os.F_OK)
ready = []
class T(unittest.TestCase):
    def test_1_prepares(self): ready.append(1)
    def test_2_adds(self): assert 1 + 1 == 2
"""
SLEEPS = HEAD + "    def test_3_sleeps(self): time.sleep(0.01)\n"
RACES = HEAD + """    def test_3_races(self):
        done = []
        threading.Thread(target=lambda: done.append(1)).start()
        time.sleep(0.01)
        assert done
"""


def campaign(lab, text, options, code=0, **variables):
    lab.write("test_it.py", text)
    return lab.orrery(f"test --jobs 1 -q {options} -- {COMMAND}", code, PATH=PATH, **variables)


def runs(lab, output):
    return {test["name"].split()[0]: test["runs"] for test in lab.report(output)["tests"]}


@pytest.mark.slow
def test_later_runs_begin_at_a_snapshot_and_leave_out_the_tests_without_threads_or_timers(lab):
    output = campaign(lab, SLEEPS, "--seed 1 --runs 12 --json", ORRERY_SNAPSHOTS="log")
    assert output.count("snapshot 0 restored") == 4 and "without a snapshot" not in output
    assert {name: (counts["passed"], counts.get("left_out")) for name, counts in runs(lab, output).items()} == {
        "test_1_prepares": (8, 4), "test_2_adds": (8, 4), "test_3_sleeps": (12, None)}
    assert {test["outcome"] for test in lab.report(output)["tests"]} == {"always_passes"}


@pytest.mark.slow
def test_the_snapshot_of_pytest_comes_after_its_collection(lab):
    lab.write("test_it.py", SLEEPS)
    output = lab.orrery(f"test --jobs 1 -q --seed 9 --runs 2 --json -- {sys.executable} -m pytest", 2, PATH=PATH,
                        ORRERY_SNAPSHOTS="log")
    assert output.count("snapshot 0 restored") == 2
    assert [counts.get("left_out") for counts in runs(lab, output).values()] == [2, 2, None]


@pytest.mark.slow
def test_the_summary_says_how_many_runs_the_tests_had(lab):
    assert "runs 10 for 1 test with threads or timers, and 8 for the other 2" in campaign(
        lab, SLEEPS, "--seed 1 --runs 10")


@pytest.mark.parametrize("option, restores", [("--pin focus", 0), ("--pin order", 2)])
def test_a_pin_keeps_every_test_in_every_run(lab, option, restores):
    output = campaign(lab, SLEEPS, f"--seed 8 --runs 3 --json {option}", ORRERY_SNAPSHOTS="log")
    assert {counts["passed"] for counts in runs(lab, output).values()} == {3}
    assert output.count("snapshot 0 restored") == restores


def test_a_test_that_no_run_had_does_not_pass(lab):
    tests = lab.report(campaign(lab, SLEEPS, "--seed 9 --runs 1 --json", 2))["tests"]
    assert [test["outcome"] for test in tests] == ["skipped", "skipped", "always_passes"]


@pytest.mark.slow
def test_a_race_in_focused_runs_gets_its_cause_and_its_seed_replays(lab):
    test = lab.report(campaign(lab, RACES, "--seed 9 --runs 7 --json", 1))["tests"][-1]
    assert test["outcome"] == "flaky" and test["cause"]["kinds"] == ["stall"]
    assert "test_3_races" in lab.orrery(f"test --replay {test['seeds'][0]} -- {COMMAND}", 1, PATH=PATH)


@pytest.mark.parametrize("rest", [
    "    def test_3_needs(self): time.sleep(0.01); assert ready\n",
    pytest.param("    def test_3_sleeps(self): time.sleep(0.01)\n"
                 "import atexit\natexit.register(lambda: ready or os._exit(3))\n", marks=pytest.mark.slow)],
    ids=["another test", "a threshold of the whole suite"])
def test_no_test_is_left_out_that_something_else_needs(lab, rest):
    output = campaign(lab, HEAD + rest, "--seed 9 --runs 2 --json")
    assert {counts["passed"] for counts in runs(lab, output).values()} == {2}


FILES = {
    "shop.py": "rate = 1\n", "rates.txt": "1", "README.md": "A shop.", ".gitignore": "ca,che\ntools\n",
    "test_a.py": "import shop\ndef test_reads(): assert open('rates.txt').read()\ndef test_idle(): pass\n",
    "test_b.py": "def test_other(): pass\n"}
ALL = ["test_a.py::test_idle", "test_a.py::test_reads", "test_b.py::test_other"]


@pytest.fixture
def repository(lab):
    for name, text in FILES.items():
        lab.write(name, text)
    subprocess.run("git init -q && git add . && git -c user.name=t -c user.email=t@example.com commit -qm t",
                   shell=True, cwd=lab.folder, check=True)
    return lab


@pytest.mark.parametrize("changed, selected", [
    (["rates.txt", "test_b.py", "README.md", "report.xml"], ALL[1:]),
    pytest.param(["shop.py", "test_b.py"], ALL, marks=pytest.mark.slow),
    pytest.param(["speedups.c", "test_b.py"], ALL, marks=pytest.mark.slow),
    pytest.param([], ALL, marks=pytest.mark.slow)])
@pytest.mark.slow
def test_a_change_selects_the_tests_that_it_can_affect(repository, changed, selected):
    for name in changed:
        repository.write(name, FILES.get(name, "") + "\n")
    output = repository.orrery(
        f"test --changed HEAD --seed 1 --runs 1 --json -- {sys.executable} -m pytest -p no:cacheprovider", PATH=PATH)
    assert [test["name"] for test in repository.report(output)["tests"]] == selected


@pytest.mark.slow
def test_a_failure_that_needs_unchanged_tests_is_not_hidden(repository):
    repository.write("test_b.py", "import sys\ndef test_other(): assert not sys.modules['test_a'].ran\n")
    repository.write("test_a.py", "ran = []\ndef test_pollutes(): ran.append(1)\n")
    subprocess.run("git -c user.name=t -c user.email=t@example.com commit -qm t test_a.py",
                   shell=True, cwd=repository.folder, check=True)
    output = repository.orrery(
        f"test --changed HEAD --seed 1 --runs 1 -- {sys.executable} -m pytest -p no:cacheprovider", 1, PATH=PATH)
    assert "test_other" in output


@pytest.mark.parametrize("line, hint", [
    (f"--changed nowhere -- {COMMAND}", 'knows no commit "nowhere"'),
    ("--changed HEAD -- true", "cannot choose the tests")])
def test_a_change_that_cannot_be_followed_is_refused(repository, line, hint):
    assert hint in repository.orrery(f"test {line}", 64, PATH=PATH)
