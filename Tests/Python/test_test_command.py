"""`orrery test`, and the scenarios without servers or phases that it writes."""
import json
import re
import subprocess
from xml.etree import ElementTree

import pytest
from runner_suites import run_suite

PATH = "/usr/bin:/bin"
SUITE = """
import os, threading, time, unittest

class Suite(unittest.TestCase):
    def test_passes(self):
        open("made", "w").close()

    def test_fails(self):
        self.assertEqual(os.environ["API_TOKEN"] + " " + os.environ["PAYMENTS"], "")

    def test_sleeps(self):
        done = []
        threading.Thread(target=lambda: done.append(1)).start()
        time.sleep(0.01)
        self.assertTrue(done)
"""


def shell(lab, script, code=0, options="--runs 2 --seed 3", **variables):
    lab.write("suite.sh", script)
    return lab.orrery(f"test -q --jobs 1 {options} -- sh suite.sh", code, PATH=PATH, **variables)


def alone(lab, script, code, **more):
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "system": {"protocol": "programs"}, "clients": {"command": ["sh", "-c", script]},
        **more}))
    return lab.orrery("run s.json5 --allow-scenario --no-story", code, PATH=PATH)


def test_each_test_gets_its_answer_and_no_secret_is_written(lab):
    lab.write("test_suite.py", SUITE)
    variables = {"PATH": PATH, "API_TOKEN": "hunter2hunter", "PAYMENTS": "sk_live_51abcdef0123456789"}
    text = lab.orrery("test -q --seed 50 --runs 6 --junit j.xml -- python3 -S -m unittest", 1, **variables)
    assert text.startswith("1 flaky, 1 always fails, 1 always passes (6 runs")
    assert re.search(r"fails test_fails \S+ failed in all 6 runs", text) and "passes test_passes" in text
    repeat = re.search(r"flaky test_sleeps \S+ failed in [12] of 6 runs .*? orrery (test .*? -m unittest)", text)[1]
    cases = {case.get("name").split()[0]: case for case in ElementTree.parse(lab.folder / "j.xml").iter("testcase")}
    assert repeat in cases["test_sleeps"].find("failure").text and cases["test_passes"].find("failure") is None

    replay = lab.orrery(repeat, 1, **variables)
    assert "FAIL: test_sleeps" in replay
    assert not (lab.folder / "made").exists()
    written = [path.read_bytes() for path in lab.folder.rglob("*") if path.is_file() and not path.is_symlink()]
    for content in [text.encode(), replay.encode(), *written]:
        assert b"hunter2" not in content and b"51abcdef" not in content


def test_the_command_runs_as_from_the_shell_in_a_private_view(lab):
    lab.write("data/old", "old")
    script = f"""set -ex
        test "$PWD $(pwd -P) $GREETING $HOME $#" = "{lab.folder} {lab.folder} hello /home/me 0"
        test -O data/old; test ! -e new
        echo changed >data/old; rm suite.sh; mkdir new
    """
    text = shell(lab, script, GREETING="hello", HOME="/home/me")
    assert text.startswith("no failures (2 runs") and "no count of tests" in text
    assert (lab.folder / "data/old").read_text() == "old" and not (lab.folder / "new").exists()


def test_a_link_that_a_test_makes_into_sys_leads_to_the_nodes_own(lab):
    shell(lab, """set -e; ln -s /sys /tmp/link; ls -lR /tmp/link/block >/dev/null
        test "$(cat /tmp/link/devices/system/cpu/online)" = "$(cat /sys/devices/system/cpu/online)" """,
          options="--runs 2 --seed 3 --control off")


def test_the_rate_counts_the_runs_that_a_runner_without_names_of_passes_does_not_mention(lab):
    text = shell(lab, """
        case $ORRERY_SEED in 0x4) echo 'FAILED t.py::test_a - no'; echo '1 failed, 2 passed in 0.10s'; exit 1; esac
        echo '3 passed in 0.10s'""", 1, "--runs 4 --seed 1")
    assert text.startswith("1 flaky, 2 always pass (4 runs") and "failed in 1 of 4 runs (25 %)" in text
    assert re.search(r"orrery test --date \S+ --replay 0x4 .*-- sh suite.sh", text)


def test_a_failure_that_names_no_test_has_a_row(lab):
    text = shell(lab, "echo 'ok 1 - first'; test $ORRERY_SEED = 0x3 || kill -SEGV $$", 1)
    assert "flaky the command" in text and "failed in 1 of 2 runs" in text and "passes first" in text


def test_each_way_of_failing_has_its_seed_and_a_parent_is_not_counted_beside_its_subtest(lab):
    text = shell(lab, """
        case $ORRERY_SEED in 0x1) why='too slow';; 0x3) why='wrong count';; *)
            echo '--- PASS: TestA (0.00s)'; echo '    --- PASS: TestA/one (0.00s)'; exit; esac
        echo '=== RUN   TestA/one'; echo "    a_test.go:7: $why"
        echo '--- FAIL: TestA (0.00s)'; echo '    --- FAIL: TestA/one (0.00s)'; exit 1""", 1, "--runs 4 --seed 1")
    assert text.startswith("1 flaky (4 runs") and "TestA/one failed in 2 of 4 runs" in text
    assert re.search("too slow.*? --replay 0x1 ", text) and re.search("wrong count.*? --replay 0x3 ", text)


def test_progress_and_replays_name_a_failed_subtest_and_not_its_parent(lab):
    lab.write("suite.sh", """
        echo '=== RUN   TestA'; echo '=== RUN   TestA/one'; echo '    a_test.go:7: lost'
        echo '--- FAIL: TestA (0.00s)'; echo '    --- FAIL: TestA/one (0.00s)'; echo FAIL; exit 1""")
    progress = lab.orrery("test --jobs 1 --runs 1 --seed 1 --control off -- sh suite.sh", 1, PATH=PATH)
    assert re.findall(r"NEW +\S+ (\S+)", progress) == ["TestA/one"] and "fails TestA/one; repeating" in progress
    replay = lab.orrery("test --replay 0x1 -- sh suite.sh", 1, PATH=PATH)
    assert "TestA/one failed" in replay and "TestA failed" not in replay


@pytest.mark.parametrize("switch", ["CONT", "NAME"])
def test_each_parallel_test_of_go_has_its_own_last_message_and_that_line(lab, switch):
    text = shell(lab, f"""
        echo '=== RUN   TestP'; echo '    a_test.go:3: starting'; echo '=== PAUSE TestP'
        echo '=== RUN   TestQ'; echo '=== PAUSE TestQ'; echo '=== CONT  TestP'; echo '=== CONT  TestQ'
        echo '    a_test.go:20: waiting'; echo '    a_test.go:21: too late'
        echo '=== {switch}  TestP'; echo '    a_test.go:9: too early'
        echo '--- FAIL: TestP (0.00s)'; echo '--- FAIL: TestQ (0.00s)'; echo FAIL; exit 1""", 1, "--runs 1 --seed 1")
    assert "TestP failed in its one run too early (a_test.go:9)" in text
    assert "TestQ failed in its one run too late (a_test.go:21)" in text


def test_a_command_that_fails_after_a_refusal_is_undecided(lab):
    text = shell(lab, "python3 -Sc 'import _socket; _socket.socket(17, 3)'", 2, "--runs 1 --seed 1")
    assert re.match(r"inconclusive.* undecided in 1 run: Orrery refused AF_PACKET ", text)
    assert "accept_refusals" not in text


def table(lab, script, code, options):
    """The tests of the summary by their names, and the summary."""
    lab.write("suite.sh", script)
    answer = run_suite(lab, {}, "sh suite.sh", options)
    assert answer.code == code
    return {test["name"]: test for test in answer.summary["tests"]}, answer.summary


def test_the_table_in_json_has_each_outcome_with_its_runs_and_seeds(lab):
    tests, _ = table(lab, """
        echo '=== RUN   TestSound'; echo '--- PASS: TestSound (0.00s)'
        echo '=== RUN   TestSkips'; echo '    a_test.go:3: no database'; echo '--- SKIP: TestSkips (0.00s)'
        echo '=== RUN   TestDies'; case $ORRERY_SEED in 0x2|0x4) exit 1; esac; echo '--- PASS: TestDies (0.00s)'
        echo '=== RUN   TestLast'; echo '--- PASS: TestLast (0.00s)'; echo PASS""", 1, "--runs 4 --seed 1")
    assert {name: test["outcome"] for name, test in tests.items()} == {
        "TestSound": "always_passes", "TestSkips": "skipped", "TestDies": "flaky", "TestLast": "passes_when_run"}
    dies = tests["TestDies"]
    assert (dies["runs"]["unfinished"], dies["failure_rate"], dies["seeds"]) == (2, 0.5, ["0x2", "0x4"])
    assert tests["TestLast"]["runs"]["not_reached"] == 2 and tests["TestSkips"]["skip_reason"] == "no database"


def test_limits_bound_only_the_display(lab):
    text = shell(lab, "echo 1..300; seq 300 | sed 's/.*/not ok & - case &/'; exit 1", 1, "--runs 1 --seed 1")
    assert text.startswith("300 failed (1 run") and "280 more" in text


def test_failures_without_names_are_no_passes_and_no_known_failure_hides_them(lab):
    script = "echo 'FAILED t.py::test_a - no'; echo \"$(cat count) failed, 2 passed in 0.10s\"; exit 1"
    lab.write("count", "1")
    shell(lab, script, 1, "--runs 1 --seed 1 --results known.jsonl")
    assert "all known" in shell(lab, script, 0, "--runs 1 --seed 1 --baseline known.jsonl --fail-on new")
    lab.write("count", "3")
    text = shell(lab, script, 1, "--runs 1 --seed 1 --baseline known.jsonl --fail-on new")
    assert text.startswith("1 failed, 2 failed without names, 1 new, 2 passed")


def test_a_known_crash_in_every_run_does_not_pass_the_tests_behind_it(lab):
    script = "echo '=== RUN   TestDies'; exit 1"
    shell(lab, script, 1, "--runs 1 --seed 1 --results known.jsonl")
    assert "cut short every run" in shell(lab, script, 2, "--runs 1 --seed 1 --baseline known.jsonl --fail-on new")


def test_a_failure_behind_exit_code_0_is_a_finding_only_if_the_totals_bear_it_out(lab):
    shell(lab, "echo 'FAILED t.py::test_a - no'; echo '1 failed, 2 passed in 0.10s'", 1)
    shell(lab, "echo '<testcase name=\"a\"><failure/></testcase>' >fixture.xml; echo '3 passed in 0.10s'", 2)


def test_skips_stand_in_the_headline_and_in_junit(lab):
    script = """echo 1..4; echo 'ok 1 - a'; echo 'ok 2 - b # SKIP slow'
        for n in 3 4; do echo ok $n - c$n '# SKIP no db'; done"""
    text = shell(lab, script, options="--runs 2 --seed 1 --junit j.xml")
    assert text.startswith('no failures, 1 always passes, 3 skipped ("no db") (2 runs')
    suite = ElementTree.parse(lab.folder / "j.xml").findall("testsuite")[-1]
    assert [skip.get("message") for skip in suite.iter("skipped")] == ["slow", "no db", "no db"]


def test_a_test_that_needs_docker_leaves_the_others_their_rates(lab):
    tests, _ = table(lab, """
        echo 1..2; echo 'not ok 1 - builds'; echo '# Cannot connect to the Docker daemon'
        test $ORRERY_SEED = 0x2 && echo 'not ok 2 - adds' || echo 'ok 2 - adds'; exit 1""", 1, "--runs 3 --seed 1")
    assert (tests["builds"]["outcome"], tests["adds"]["outcome"]) == ("undecided", "flaky")
    assert tests["adds"]["runs"]["passed"] == 2


def test_a_known_failure_does_not_pass_an_undecided_test(lab):
    script = """echo 1..2; echo 'not ok 1 - builds'; echo '# Cannot connect to the Docker daemon'
        echo 'not ok 2 - adds'; exit 1"""
    shell(lab, script, 1, "--runs 1 --seed 1 --results known.jsonl")
    assert "1 undecided test" in shell(lab, script, 2, "--runs 1 --seed 1 --baseline known.jsonl --fail-on new")


def test_shards_merge_to_the_table_of_the_whole_campaign(lab):
    script = """echo 1..2; echo 'ok 1 - a'
        case $ORRERY_SEED in *[0-7]) echo 'not ok 2 - b'; exit 1; esac; echo 'ok 2 - b'"""
    whole, _ = table(lab, script, 1, "--runs 16 --seed-from main --results all.jsonl")
    for part in 1, 2:
        table(lab, script, 1, f"--runs 16 --seed-from main --part {part}/2 --results parts/")
    merged = json.loads(lab.orrery("merge --json parts", 1))["tests"]
    assert merged == list(whole.values()) and whole["b"]["failure_rate"] == 0.5
    text = lab.orrery("merge parts --baseline all.jsonl --fail-on new")
    assert text.startswith("1 flaky, all known, 1 always passes (16 runs, 2 parts)") and "orrery test " in text


@pytest.mark.slow
def test_merge_names_the_date_of_a_shard_and_the_command_that_resumes_it(lab):
    for part in 1, 2:
        lab.orrery(f"test --jobs 1 --runs 2 --seed 1 --date 2027-03-0{part} --part {part}/2 --results {part}.jsonl"
                   " -- /bin/true")
    assert "--date 2027-03-02 and --date 2027-03-01" in lab.orrery("merge 1.jsonl 2.jsonl", 65)
    lab.write("1.jsonl", (lab.folder / "1.jsonl").read_text().splitlines(keepends=True)[0])
    line = lab.orrery("merge 1.jsonl", 65).rpartition(": orrery ")[2]
    assert line == "test --date 2027-03-01 --results 1.jsonl --resume -- /bin/true"
    assert "(1 run" in lab.orrery(line)


def test_the_expected_time_follows_the_first_run(lab):
    lab.write("suite.sh", "true")
    text = lab.orrery("test --jobs 1 --runs 5 -- sh suite.sh", PATH=PATH)
    assert re.search(r"expect about [\d.]+ s for 5 runs", text)


def test_a_suite_that_skips_everything_is_no_pass(lab):
    text = shell(lab, "echo '3 skipped in 0.10s'", 2)
    assert text.startswith("inconclusive, 3 skipped (2 runs") and "ran 0 tests" in text


@pytest.mark.parametrize("line, code, message", [
    ("test", 64, "needs a COMMAND"),
    ("test -- no-such-program", 65, "there is no program no-such-program"),
    ("test --replay 1 --runs 2 -- true", 64, "--replay and --runs exclude each other"),
    ("test --replay 1 --for 1m -- true", 64, "a single run, so omit --for"),
    ("test --faults production -- true", 64, "--faults needs servers"),
])
def test_mistakes_are_explained(lab, line, code, message):
    assert message in lab.orrery(line, code, PATH=PATH)


def test_a_replay_accepts_the_jobs_of_its_search(lab):
    assert "replayed" in lab.orrery("test --replay 1 --jobs 2 -- echo replayed", PATH=PATH)


def test_an_argument_may_be_empty(lab):
    assert lab.orrery("test -q --runs 1 -- test -z ''", PATH=PATH).startswith("no failures")


def test_git_accepts_the_workspace(lab):
    subprocess.run(["git", "init", "-q"], cwd=lab.folder, check=True)
    shell(lab, "git status", options="--runs 1 --seed 1")


@pytest.mark.slow
def test_without_phases_a_test_runs_while_it_makes_progress(lab):
    assert "ok every" in alone(lab, "for lap in $(seq 20); do sleep 60; echo $lap; done", 0)
    assert "but still polls" in alone(lab, "while :; do sleep 4; done", 2)
    text = alone(lab, "mkfifo pipe; read line <pipe", 1)
    assert "had not ended, and made no progress in the last 300s" in text


def test_defaults_are_no_deprecated_spelling(lab):
    alone(lab, "true", 0)
    assert "deprecated" not in lab.orrery("run 's.json5?name=other' --allow-scenario", PATH=PATH)


@pytest.mark.parametrize("more, message", [
    ({"faults": {"preset": "production"}}, "random faults need a server"),
    ({"clients": {"command": ["true"], "workload": "set"}}, "a workload needs a server"),
    ({"clients": {"command": ["true"], "workspace": "absent"}}, "there is no folder"),
    ({"clients": {"command": ["true"], "workspace": "/"}}, "cannot be its workspace"),
])
def test_what_a_lone_test_cannot_have_is_refused(lab, more, message):
    assert message in alone(lab, "true", 65, **more)


@pytest.mark.slow
def test_a_plugin_that_replaces_the_totals_of_pytest_fails_no_test(lab):
    lab.write("pretty_mock.py", "from _pytest.terminal import TerminalReporter as Reporter\n"
              "Reporter.summary_stats = Reporter.short_test_summary = lambda self: None")
    (lab.folder / "mock-0.dist-info").mkdir()
    lab.write("mock-0.dist-info/METADATA", "Name: mock\nVersion: 0\n")
    lab.write("mock-0.dist-info/entry_points.txt", "[pytest11]\npretty = pretty_mock\n")
    lab.write("test_one.py", "def test_one(): pass")
    assert "1 passed" in lab.orrery("test --jobs 1 --runs 1 -- /usr/bin/python3 -m pytest", PATH=PATH)
