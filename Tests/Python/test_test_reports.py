"""The test is the unit of the reports of `orrery test`: JUnit, SARIF, and GitHub's annotations and summary."""
import json
from xml.etree import ElementTree

import pytest

PATH = "/usr/bin:/bin"
SUITE = """import time, unittest

class Cart(unittest.TestCase):
    def test_adds(self):
        time.sleep(1.5)

    def test_total(self):
        self.assertEqual(3, 4)

    def test_day(self):
        self.assertEqual(time.timezone, 0)
"""


def campaign(lab, options, command, code=1, **variables):
    return lab.orrery(f"test -q --jobs 1 --seed 1 {options} -- {command}", code, PATH=PATH, **variables)


def places(lab):
    results = json.loads((lab.folder / "s.sarif").read_text())["runs"][0]["results"]
    found = [result["locations"][0]["physicalLocation"] for result in results]
    return sorted((each["artifactLocation"]["uri"], each["region"]["startLine"]) for each in found)


def test_each_report_points_to_the_failed_test(lab):
    lab.write("tests/test_cart.py", SUITE)
    text = campaign(lab, "--runs 1 --junit j.xml --sarif s.sarif", "python3 -S -m unittest discover -s tests",
                    GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY="job.md")
    report = ElementTree.parse(lab.folder / "j.xml")
    assert [sum(int(suite.get(count)) for suite in report.iter("testsuite"))
            for count in ("tests", "failures", "errors", "skipped")] == [3, 1, 0, 0]
    failed, = [case for case in report.iter("testcase") if case.find("failure") is not None]
    assert (failed.get("file"), failed.get("line")) == ("tests/test_cart.py", "8")
    assert places(lab) == [("tests/test_cart.py", 8)]
    assert "::error file=tests/test_cart.py,line=8,title=test_total" in text
    assert "| `test_total" in (lab.folder / "job.md").read_text()


@pytest.mark.slow
def test_junit_has_the_simulated_time_of_each_test(lab):
    lab.write("test_cart.py", SUITE)
    campaign(lab, "--runs 1 --control off --junit j.xml", "python3 -m unittest")
    cases = ElementTree.parse(lab.folder / "j.xml").iter("testcase")
    assert {case.get("name").split()[0]: round(float(case.get("time")), 1) for case in cases} == {
        "test_adds": 1.5, "test_total": 0, "test_day": 0}


def test_stored_results_have_the_class_of_each_error(lab):
    lab.write("test_cart.py", """import json, os, unittest
class Cart(unittest.TestCase):
    def test_parses(self): json.loads("")
    def test_seed(self): os.environ["ORRERY_SEED"]
""")
    campaign(lab, "--runs 1 --results r.jsonl", "python3 -m unittest")
    classes = {}

    def note(fields):
        if "errorClass" in fields:
            classes[fields["name"].split()[0]] = fields["errorClass"]
        return fields

    for line in (lab.folder / "r.jsonl").read_text().splitlines():
        json.loads(line, object_hook=note)
    # The second fails only in the control run.
    assert classes == {"test_parses": "json.decoder.JSONDecodeError", "test_seed": "KeyError"}


@pytest.mark.slow
def test_the_job_summary_names_the_cause(lab):
    lab.write("test_cart.py", SUITE)
    campaign(lab, "--runs 8 --vary time-zone --stalls none", "python3 -S -m unittest test_cart.Cart.test_day",
             GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY="job.md")
    row, = [line for line in (lab.folder / "job.md").read_text().splitlines() if line.startswith("| `test_day")]
    assert "the time zone is" in row


def test_a_file_that_is_named_without_its_folder_is_found_by_its_package(lab):
    for package in "cart", "price":
        lab.write(f"shop/{package}/a_test.go", "")
    lab.write("suite.sh", """printf '%s\\n' '=== RUN   TestTotal' '    a_test.go:7: got 3'
        printf '%s\\n' '--- FAIL: TestTotal (0.00s)' FAIL
        printf 'FAIL\\texample.com/m/shop/price\\t0.01s\\n'; exit 1""")
    campaign(lab, "--runs 1 --sarif s.sarif", "sh suite.sh")
    assert places(lab) == [("shop/price/a_test.go", 7)]


def test_a_failure_of_the_whole_command_is_a_case(lab):
    lab.write("suite.sh", "echo 1..1; echo 'ok 1 - adds'; kill -SEGV $$")
    campaign(lab, "--runs 1 --junit j.xml", "sh suite.sh")
    cases = ElementTree.parse(lab.folder / "j.xml").iter("testcase")
    failed = {case.get("name"): case.find("failure") is not None for case in cases}
    assert failed == {"test-passes": True, "adds": False}
