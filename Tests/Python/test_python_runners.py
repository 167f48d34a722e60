"""`orrery test` gives each test of pytest and unittest its true outcome, also behind a script."""
import importlib.util
import sys

import pytest

from runner_suites import needs, run_suite

pytestmark = pytest.mark.slow

PYTHON = sys.executable
PYTEST = f"{PYTHON} -m pytest -p no:cacheprovider"
BODIES = {
    "pass": "pass", "fail": "assert 1 == 2", "exit": "os._exit(0)", "segfault": "ctypes.string_at(0)",
    "skip": "raise unittest.SkipTest('no database')"}
# The exit code, and the outcomes of the three tests, for each body of the second.
EXPECTED = {
    "pass": (0, ["passed", "passed", "passed"]), "fail": (1, ["passed", "failed", "passed"]),
    "exit": (1, ["passed", "unfinished"]), "segfault": (1, ["passed", "unfinished"]),
    "skip": (0, ["passed", "skipped", "passed"])}


def needs_module(name):
    return pytest.mark.skipif(not importlib.util.find_spec(name), reason=f"not installed: {name}")


def suite(kind):
    return {"test_a.py": f"""import ctypes, os, unittest
class T(unittest.TestCase):
    def test_1(self): print("FAILED")
    def test_2(self): {BODIES[kind]}
    def test_3(self): pass
"""}


def check(answer, kind, name):
    code, outcomes = EXPECTED[kind]
    assert answer.outcomes == {name.format(number + 1): outcome for number, outcome in enumerate(outcomes)}
    assert answer.code == code and not answer.unnamed
    assert answer.skip_reasons == ["no database"] * (kind == "skip")


@pytest.mark.parametrize("kind", BODIES)
def test_pytest(lab, kind):
    check(run_suite(lab, suite(kind), f"{PYTEST} -qq"), kind, "test_a.py::T::test_{}")


@pytest.mark.parametrize("kind", ["fail", "exit"])
def test_pytest_behind_a_pipe(lab, kind):
    files = {**suite(kind), "pytest.ini": "[pytest]\naddopts = -q\n"}
    check(run_suite(lab, files, f"sh -c '{PYTEST} -q | tee log'"), kind, "test_a.py::T::test_{}")


@needs_module("xdist")
def test_pytest_with_workers(lab):
    check(run_suite(lab, suite("skip"), f"{PYTEST} -n 1"), "skip", "test_a.py::T::test_{}")


def test_a_file_that_pytest_cannot_collect_has_failed(lab):
    answer = run_suite(lab, {"test_a.py": "import missing\n"}, PYTEST)
    assert (answer.code, answer.outcomes, answer.unnamed) == (1, {"test_a.py": "failed"}, {})


@needs_module("pytest_rerunfailures")
def test_a_rerun_is_flaky(lab):
    text = "tries = []\ndef test_a():\n    tries.append(1)\n    assert len(tries) > 1\n"
    answer = run_suite(lab, {"test_a.py": text}, f"{PYTEST} -p no:flaky --reruns 2")
    assert (answer.code, answer.outcomes, answer.unnamed) == (1, {"test_a.py::test_a": "passed_on_retry"}, {})


@pytest.mark.parametrize("kind", BODIES)
def test_unittest(lab, kind):
    name = "test_{0} (test_a.T.test_{0})" if sys.version_info >= (3, 11) else "test_{} (test_a.T)"
    check(run_suite(lab, suite(kind), f"{PYTHON} -m unittest -q"), kind, name)


@needs_module("django")
def test_django(lab):
    files = {**suite("exit"), "settings.py": "SECRET_KEY = 'x'\n"}
    answer = run_suite(lab, files, f"{PYTHON} -m django test --settings settings")
    assert (answer.code, sorted(answer.outcomes.values())) == (1, ["passed", "unfinished"])


@needs("make")
def test_unittest_behind_make_names_its_passes(lab):
    answer = run_suite(lab, {**suite("fail"), "Makefile": f"test:\n\t{PYTHON} -m unittest\n"}, "make test")
    assert (answer.code, list(answer.outcomes.values()), answer.unnamed) == (1, ["passed", "failed", "passed"], {})


@pytest.mark.parametrize("command", [PYTEST, f"{PYTHON} -m unittest"], ids=["pytest", "unittest"])
def test_an_empty_suite_is_undecided(lab, command):
    assert run_suite(lab, {"test_a.py": "\n"}, command).code == 2


def test_a_thread_that_outlives_a_failed_suite_hides_no_failure_for_long(lab):
    text = """import threading, time, unittest
def poll():
    while time.monotonic() < start + 3000: time.sleep(5)
    print("still here")
start = time.monotonic()
class T(unittest.TestCase):
    def test_stops(self): threading.Thread(target=poll).start(); assert 1 == 2
"""
    lab.write("test_a.py", text)
    output = lab.orrery(f"test --replay 1 -- {PYTHON} -m unittest", 1)
    assert "test_stops" in output and "still here" not in output.replace('print("still here")', "")
