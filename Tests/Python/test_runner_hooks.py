"""The hooks inside test runners name every test and notice retries, whatever script or plugin is in the way."""
import shutil
import subprocess
import sys

import pytest

from runner_suites import needs, run_suite

PYTEST = f"{sys.executable} -m pytest -p no:cacheprovider"
SHOP = "def test_adds(): pass\ndef test_breaks(): {}['x']\n"
OWN_WORDS = "def pytest_report_teststatus(report):\n    if report.when == 'call': return report.outcome, '+', 'DONE'\n"
# Starts each test again if it fails, and reports only the last attempt, as the plugin flaky does.
SILENT_RETRY = """from _pytest.runner import runtestprotocol
def pytest_runtest_protocol(item, nextitem):
    for attempt in range(2):
        item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
        reports = runtestprotocol(item, log=False, nextitem=nextitem)
        if all(report.passed for report in reports): break
    for report in reports: item.ihook.pytest_runtest_logreport(report=report)
    return True
"""
RSPEC = """RSpec.configure { |c| c.around { |e| e.run; (e.example.instance_variable_set(:@exception, nil); e.run) } }
tries = 0
RSpec.describe('Cart') { it('adds') {}; it('races') { expect(tries += 1).to be > 1 } }
"""


def told(answer):
    return answer.code, answer.outcomes, answer.unnamed


def test_pytest_with_words_of_its_own_in_a_folder_named_scenario(lab):
    answer = run_suite(lab, {"scenario/test_a.py": SHOP, "conftest.py": OWN_WORDS}, PYTEST)
    outcomes = {"scenario/test_a.py::test_adds": "passed", "scenario/test_a.py::test_breaks": "failed"}
    assert told(answer) == (1, outcomes, {})
    assert answer.summary["findings"][0]["subject"]["error"] == "KeyError at def test_breaks(): {}['x']"


@pytest.mark.slow
def test_a_silent_retry_of_pytest_is_flaky(lab):
    text = "tries = []\ndef test_a():\n    tries.append(1)\n    assert len(tries) > 1\n"
    answer = run_suite(lab, {"test_a.py": text, "conftest.py": SILENT_RETRY}, PYTEST)
    assert told(answer) == (1, {"test_a.py::test_a": "passed_on_retry"}, {})


@pytest.mark.slow
def test_a_runner_that_a_test_starts_is_not_followed(lab):
    text = f"import os\ndef test_a(): assert os.system('{PYTEST} inner.py')\n"
    answer = run_suite(lab, {"test_a.py": text, "inner.py": SHOP}, PYTEST)
    assert told(answer) == (0, {"test_a.py::test_a": "passed"}, {})


@pytest.mark.slow
def test_a_plugin_that_shuffles_gives_way(lab):
    files = {
        "conftest.py": "pytest_plugins = ['randomly']\n",
        "randomly.py": "def pytest_collection_modifyitems(items): items.reverse()\n",
        "test_a.py": "seen = []\ndef test_a(): assert not seen\ndef test_b(): seen.append(1)\n"}
    assert run_suite(lab, files, PYTEST, "--runs 1 --seed 1 --control off").code == 0
    # The control run's hook only reports, so there the plugin has its way.
    assert run_suite(lab, files, PYTEST).summary["tests"][0]["outcome"] == "fails_in_control_run"


@needs("rake", "rspec")
def test_a_retry_of_rspec_behind_rake_is_flaky_and_a_repetition_is_not(lab):
    files = {"spec/a_spec.rb": RSPEC, "Rakefile": "require 'rspec/core/rake_task'\nRSpec::Core::RakeTask.new"}
    assert told(run_suite(lab, files, "rake spec")) == (1, {"Cart adds": "passed", "Cart races": "passed_on_retry"}, {})


@needs("rspec")
@pytest.mark.parametrize("command", ["rspec", "sh -c rspec"])
def test_an_example_without_a_description_is_one_test_whatever_its_values_and_outcome(lab, command):
    text = """RSpec.describe('Cart') do
  seed = ENV['ORRERY_SEED']
  it { expect(seed).to eq(seed) }
  it do
    raise 'early' if seed.end_with?('2')
    expect(1).to eq(1)
  end
end"""
    answer = run_suite(lab, {"spec/a_spec.rb": text}, command, "--runs 2 --seed 1 --vary none --control off")
    runs = {test["name"]: (test["runs"]["passed"], test["runs"]["failed"]) for test in answer.summary["tests"]}
    assert runs == {"Cart it { expect(seed).to eq(seed) }": (2, 0),
                    "Cart it do raise 'early' if seed.end_with?('2')": (1, 1)}


@needs("mocha")
def test_a_retry_of_mocha_behind_a_script_is_flaky(lab):
    text = "let n = 0; it('races', function () { this.retries(2); if (!n++) throw Error('lost') });"
    answer = run_suite(lab, {"test/a.js": text}, "sh -c 'mocha --reporter dot'", NODE_PATH="/usr/share/nodejs")
    assert told(answer) == (1, {"races": "passed_on_retry"}, {})


@needs("bats")
def test_a_retry_of_bats_is_flaky(lab):
    text = 'BATS_TEST_RETRIES=2\n@test "adds" { true; }\n@test "races" { [ $BATS_TEST_TRY_NUMBER = 3 ]; }\n'
    answer = run_suite(lab, {"a.bats": text}, "sh -c 'bats a.bats'")
    assert told(answer) == (1, {"adds": "passed", "races": "passed_on_retry"}, {})


@needs("ruby")
def test_minitest_with_other_reporters(lab):
    if subprocess.run([shutil.which("ruby"), "-rminitest", "-rminitest/reporters", "-e", ""]).returncode:
        pytest.skip("not installed: minitest-reporters")
    text = """require 'minitest/autorun'; require 'minitest/reporters'; Minitest::Reporters.use!
class A < Minitest::Test; def test_adds; end; def test_breaks; flunk; end; end"""
    answer = run_suite(lab, {"a_test.rb": text}, "ruby a_test.rb")
    assert told(answer) == (1, {"A#test_adds": "passed", "A#test_breaks": "failed"}, {})


def test_the_tests_do_not_hear_of_a_coding_agent(lab):
    script = """sh -c 'echo 1..1; test -z "$AI_AGENT" && test -n "$OTHER" && echo ok 1 a'"""
    assert told(run_suite(lab, {}, script, AI_AGENT="1", OTHER="1")) == (0, {"a": "passed"}, {})


def test_pytest_names_tests_from_the_working_directory_if_its_root_is_another(lab):
    answer = run_suite(lab, {"inner/pytest.ini": "[pytest]\n", "inner/test_it.py": SHOP}, f"{PYTEST} inner")
    assert answer.outcomes == {"inner/test_it.py::test_adds": "passed", "inner/test_it.py::test_breaks": "failed"}


def test_the_output_of_pytest_counts_if_its_hook_breaks(lab):
    broken = "def pytest_runtest_logreport(report):\n    report.duration = None if report.when == 'setup' else 1\n"
    answer = run_suite(lab, {"conftest.py": broken, "test_it.py": SHOP}, PYTEST)
    assert answer.outcomes == {"test_it.py::test_adds": "passed", "test_it.py::test_breaks": "failed"}


REPEATED_FAILURE = """import ast, pytest
def fail(is_short):
    if is_short: raise ValueError('short')
    raise ValueError(
        'long')
def report(is_short):
    with pytest.raises(ValueError) as caught: fail(is_short)
    return str(caught.getrepr())
def test_reports(monkeypatch):
    short, long = report(True), report(False)
    assert "'long')" in long and "'long')" not in short
    parse, texts = ast.parse, []
    monkeypatch.setattr(ast, 'parse', lambda text, *rest: texts.append(text) or parse(text, *rest))
    assert (report(True), report(False)) == (short, long)
    assert not any('import ast' in text for text in texts)
"""


def test_pytest_reports_a_repeated_failure_alike_without_parsing_its_files_again(lab):
    answer = run_suite(lab, {"test_it.py": REPEATED_FAILURE}, PYTEST)
    assert answer.outcomes == {"test_it.py::test_reports": "passed"}
