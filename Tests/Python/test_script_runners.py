"""The real runners of JavaScript, Ruby, PHP, Perl and the shell under `orrery test`, with five suites each."""
import os
import shutil
from dataclasses import dataclass, field

import pytest

from runner_suites import needs, run_suite


@pytest.fixture(autouse=True)
def debian_modules(monkeypatch):
    """Lets a Node.js that is not Debian's find the modules of Debian's Mocha."""
    monkeypatch.setenv("NODE_PATH", os.environ.get("NODE_PATH", "/usr/share/nodejs"))


@dataclass
class Runner:
    """A runner's command and file, in which `@` stands for the tests, and a test of each kind with its name."""
    command: str
    file: str
    frame: str
    passes: tuple
    fails: tuple
    skips: tuple
    exits: tuple
    other_files: dict = field(default_factory=dict)

    def run(self, lab, *tests):
        text = self.frame.replace("@", "\n".join(source for source, _ in tests))
        return run_suite(lab, {self.file: text, **self.other_files}, self.command)


MINITEST = (
    "test/a_test.rb", "require 'minitest/autorun'\nclass A < Minitest::Test\ndef self.test_order = :alpha\n@\nend",
    ("def test_adds = assert(true)", "A#test_adds"), ("def test_breaks = flunk", "A#test_breaks"),
    ("def test_later = skip('no db')", "A#test_later"), ("def test_exits = exit!(0)", "A#test_exits"))
RAKEFILE = "require 'rake/testtask'\nRake::TestTask.new { |task| task.pattern = 'test/*_test.rb' }"
RUNNERS = {
    "bats": Runner(
        "bats a.bats", "a.bats", "@\n", ('@test "adds" { true; }', "adds"), ('@test "breaks" { false; }', "breaks"),
        ('@test "later" { skip "no db"; }', "later"), ('@test "exits" { kill -9 $$; }', "(unnamed)")),
    "prove": Runner(
        "prove", "t/a.t", "use Test::More;\n@\nTest::More->builder->current_test ? done_testing : plan skip_all => '';",
        ("ok 1, 'adds';", "adds"), ("is 1, 2, 'breaks';", "breaks"),
        ("TODO: { local $TODO = 'no db'; ok 0, 'later' }", "later"), ("exit 0;", "t/a.t")),
    "node": Runner(
        "node a.js", "a.js", "const { describe, it } = require('node:test');\ndescribe('cart', () => {\n@\n});",
        ("it('adds', () => {});", "adds"), ("it('breaks', () => { throw Error('lost') });", "breaks"),
        ("it('later', { skip: 'no db' }, () => {});", "later"),
        ("it('exits', () => new Promise(() => setTimeout(process.exit, 2000)));", "(unnamed)")),
    "mocha": Runner(
        "mocha", "test/a.js", "describe('cart', () => {\n@\n});",
        ("it('adds', () => {});", "cart adds"), ("it('breaks', () => { throw Error('lost') });", "cart breaks"),
        ("it.skip('later');", "cart later"), ("it('exits', () => process.exit(0));", "cart exits")),
    "ruby": Runner("ruby test/a_test.rb", *MINITEST),
    "rake": Runner("rake test", *MINITEST, other_files={"Rakefile": RAKEFILE}),
    "rspec": Runner(
        "rspec", "spec/a_spec.rb", "RSpec.describe 'Cart' do\n@\nend",
        ("it('adds') { puts '  printed' }", "Cart adds"), ("it('breaks') { expect(1).to eq 2 }", "Cart breaks"),
        ("it('later') { skip 'no db' }", "Cart later"), ("it('exits') { exit 0 }", "Cart exits")),
    "phpunit": Runner(
        "phpunit tests", "tests/ATest.php", "<?php class ATest extends PHPUnit\\Framework\\TestCase {\n@\n}",
        ("function testAdds() { $this->assertTrue(true); }", "ATest::testAdds"),
        ("function testBreaks() { $this->assertSame(1, 2); }", "ATest::testBreaks"),
        ("function testLater() { $this->markTestSkipped('no db'); }", "ATest::testLater"),
        ("function testExits() { exit(0); }", "ATest::testExits")),
}
JEST = Runner(
    "jest -i", "a.test.js", "describe('cart', () => {\n@\n});",
    ("it('adds', () => {});", "cart › adds"), ("it('breaks', () => expect(1).toBe(2));", "cart › breaks"),
    ("it.skip('later', () => {});", "cart › later"), ("it('exits', () => process.exit(0));", None),
    other_files={"package.json": "{}"})


def each_runner(test):
    """Runs a test for each runner, and skips those that are not installed."""
    cases = [
        pytest.param(runner, id=name, marks=pytest.mark.skipif(not shutil.which(name), reason=f"not installed: {name}"))
        for name, runner in RUNNERS.items()]
    return pytest.mark.slow(pytest.mark.parametrize("runner", cases)(test))


@each_runner
def test_a_passing_suite(lab, runner):
    answer = runner.run(lab, runner.passes)
    assert (answer.code, answer.outcomes, answer.unnamed) == (0, {runner.passes[1]: "passed"}, {})


@each_runner
def test_a_failing_suite(lab, runner):
    answer = runner.run(lab, runner.passes, runner.fails, runner.skips)
    expected = {runner.passes[1]: "passed", runner.fails[1]: "failed", runner.skips[1]: "skipped"}
    assert (answer.code, answer.outcomes, answer.unnamed) == (1, expected, {})


@each_runner
def test_a_crashing_suite(lab, runner):
    answer = runner.run(lab, runner.passes, runner.exits)
    assert (answer.code, answer.outcomes) == (1, {runner.passes[1]: "passed", runner.exits[1]: "unfinished"})


@each_runner
def test_a_skipping_suite(lab, runner):
    answer = runner.run(lab, runner.skips)
    assert (answer.code, answer.unnamed.get("passed")) == (2, None)


@each_runner
def test_an_empty_suite(lab, runner):
    if runner is RUNNERS["phpunit"]:
        answer = run_suite(lab, {"tests/README": ""}, runner.command)
    else:
        answer = runner.run(lab)
    assert answer.code == 2 and "passed" not in answer.outcomes.values()


@needs("jest")
def test_jest_names_every_test(lab):
    answer = JEST.run(lab, JEST.passes, JEST.fails, JEST.skips)
    expected = {"cart › adds": "passed", "cart › breaks": "failed", "cart › later": "skipped"}
    assert (answer.code, answer.outcomes, answer.unnamed) == (1, expected, {})


@needs("jest")
@pytest.mark.parametrize("test, code", [(JEST.passes, 0), (JEST.exits, 1), (JEST.skips, 2)])
def test_jest_passes_only_if_a_test_has(lab, test, code):
    assert JEST.run(lab, test).code == code


@needs("jest")
def test_jest_without_tests_is_undecided(lab):
    assert run_suite(lab, JEST.other_files, JEST.command).code == 2


@needs("node")
def test_a_file_that_dies_under_node_is_a_failed_test(lab):
    files = {"a.test.js": "require('node:test')('adds', () => {});", "b.test.js": "process.exit(3);"}
    answer = run_suite(lab, files, "node --test")
    outcomes = {name.rpartition("/")[2]: outcome for name, outcome in answer.outcomes.items()}
    assert (answer.code, outcomes, answer.unnamed) == (1, {"adds": "passed", "b.test.js": "failed"}, {})


@needs("mocha")
def test_a_test_that_mocha_retries_is_flaky(lab):
    mocha = RUNNERS["mocha"]
    retried = "let tries = 0; it('races', function () { this.retries(2); if (!tries++) throw Error('lost') });"
    answer = mocha.run(lab, mocha.passes, (retried, None))
    assert (answer.code, answer.outcomes) == (1, {"cart adds": "passed", "cart races": "passed_on_retry"})


@needs("mocha")
def test_mocha_behind_a_script_has_a_sound_a_flaky_and_a_broken_test(lab):
    tests = """describe('cart', () => {
      it('adds', () => {});
      it('races', () => { if (require('crypto').randomInt(2)) throw Error('lost') });
      it('breaks', () => { throw Error('lost') });
    });"""
    answer = run_suite(lab, {"test/a.js": tests}, "sh -c mocha", "--runs 4 --seed 1")
    failures = {test["name"]: test["runs"].get("failed", 0) for test in answer.summary["tests"]}
    assert failures.pop("cart races") in (1, 2, 3) and failures == {"cart adds": 0, "cart breaks": 4}
    assert (answer.code, answer.unnamed) == (1, {})
