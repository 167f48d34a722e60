"""The fields of findings, and the identity of a failed test in baselines and in the table of `orrery test`."""
import json

import pytest

PATH = "/usr/bin:/bin"


def fuzz(lab, lines, flags, code=1):
    lab.write("suite.sh", "cat <<'END'\n" + "\n".join(lines) + "\nEND\nexit 1\n")
    lab.write("s.json5", json.dumps({"orrery": 1, "name": "s", "system": {"protocol": "programs"},
                                     "clients": {"command": ["sh", "suite.sh"], "workspace": "."}}))
    command = f"fuzz s.json5 --allow-scenario --seed 1 --runs 1 --jobs 1 --no-story -q {flags}"
    return lab.orrery(command, code, PATH=PATH)


def records(lab, name):
    return [json.loads(line) for line in (lab.folder / name).read_text().splitlines()]


def test_a_finding_has_fields_and_a_printed_line_is_no_test(lab):
    fuzz(lab, ["1..1", "not ok 1 - pays", "  error: 'KeyError: 7'", "● db.service - a database"], "--results r")
    [subject] = [record["subject"] for record in records(lab, "r") if record["kind"] == "finding"]
    expected = {"node": "n1", "role": "client", "test": "pays", "error": "KeyError", "hang": False}
    assert expected.items() <= subject.items()


@pytest.mark.parametrize("known, new", [
    (["not ok 1 - pays"], ["not ok 2 - pays with the error 402"]),
    (["not ok 1 - pays"], ["not ok 2 - pays"]),
    (["--- FAIL: TestPay (0.00s)", "FAIL\tshop\t0.1s"], ["--- FAIL: TestPay (0.00s)", "FAIL\tbank\t0.1s"]),
])
def test_a_known_failure_hides_no_test_with_a_similar_name(lab, known, new):
    fuzz(lab, known, "--results known")
    fuzz(lab, known, "--baseline known --fail-on new", 0)
    fuzz(lab, known + new, "--baseline known --fail-on new")


@pytest.mark.parametrize("failing, code", [("shop", 0), ("bank", 1)])
def test_a_known_test_stands_only_for_itself_when_it_gets_a_namesake(lab, failing, code):
    def package(name, fails):
        return ["=== RUN   TestPay", f"--- {'FAIL' if fails else 'PASS'}: TestPay (0.00s)",
                "FAIL" if fails else "PASS", f"{'FAIL' if fails else 'ok  '}\t{name}\t0.1s"]
    fuzz(lab, package("shop", True), "--results known")
    both = package("shop", failing == "shop") + package("bank", failing == "bank")
    fuzz(lab, both, "--baseline known --fail-on new", code)


def test_a_baseline_without_subjects_knows_a_test_that_has_a_namesake(lab):
    fuzz(lab, ["not ok 1 - pays"], "--results known")
    lab.write("released", "".join(json.dumps({key: value for key, value in record.items() if key != "subject"}) + "\n"
                                  for record in records(lab, "known")))
    fuzz(lab, ["1..2", "ok 1 - pays", "not ok 2 - pays"], "--baseline released --fail-on new", 0)


def test_each_test_has_one_row_with_its_own_seed(lab):
    lab.write("suite.sh", """
        case $ORRERY_SEED in 0x1) file=cart;; *) file=user;; esac
        echo "FAILED $file.py::test_create - KeyError"
        echo "<testcase classname='$file' name='test_create'><failure/></testcase>" >report.xml; exit 1""")
    tests = lab.report(lab.orrery("test -q --json --jobs 1 --seed 1 --runs 2 -- sh suite.sh", 1, PATH=PATH))["tests"]
    assert [(test["suite"], test["name"], test["seeds"]) for test in tests] == [
        ("cart", "test_create", ["0x1"]), ("user", "test_create", ["0x2"])]
    assert all(f"--replay {test['seeds'][0]} " in test["replay"] for test in tests)


def test_a_name_that_extends_another_has_a_row_of_its_own(lab):
    lab.write("suite.sh", "printf 'not ok - %s\\n' 'GET /a' 'GET /a/1' 'GET /a with the error 404'; exit 1")
    tests = lab.report(lab.orrery("test -q --json --jobs 1 --seed 1 --runs 1 -- sh suite.sh", 1, PATH=PATH))["tests"]
    assert sorted(test["name"] for test in tests) == ["GET /a", "GET /a with the error 404", "GET /a/1"]
    assert all(test["runs"]["failed"] == 1 and "--replay 0x1 " in test["replay"] for test in tests)
