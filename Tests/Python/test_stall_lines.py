"""The stalls of Ruby and Node.js name a line of the user's, and the hooks that tell it change nothing for tests."""
import pytest

from runner_suites import needs, run_suite

SEARCH = "--seed 1 --runs 24 --max-failures 1 --control off --vary none"
WORKER = """done = false
Thread.new { done = true }
sleep 0.02
raise 'not yet' unless done
"""
RUBY = {
    "minitest": ("ruby a_test.rb", "require 'minitest/autorun'\nclass A < Minitest::Test\ndef test_a\n@end\nend"),
    "test-unit": ("ruby a_test.rb", "require 'test/unit'\nclass A < Test::Unit::TestCase\ndef test_a\n@end\nend"),
    "rspec": ("rspec a_test.rb", "\nRSpec.describe 'A' do\nit 'a' do\n@end\nend"),
}
NODE = {"mocha": ("mocha a.test.js", ""), "node": ("node --test a.test.js", "const { it } = require('node:test');")}
PUNCTUAL = """
it('a', async () => {
  for (let round = 0; round < 8; round++) {
    const start = Date.now();
    await new Promise((resolve) => setTimeout(resolve, 100));
    if (Date.now() - start > 125) throw Error('late');
  }
});
"""
RAKEFILE = "require 'rake/testtask'\nRake::TestTask.new { |task| task.pattern = '*_test.rb' }"
UNIT = """require 'test/unit'
class A < Test::Unit::TestCase
  test('adds (twice)') {}
  def test_breaks; assert_equal 1, 2; end
  def test_later; omit 'no db'; end
end
class B < Test::Unit::TestCase
  def test_breaks; end
end
"""


def cause(lab, files, command):
    [test] = run_suite(lab, files, command, SEARCH, NODE_PATH="/usr/share/nodejs").summary["tests"]
    return test["cause"]["text"]


@needs("ruby", "rspec")
@pytest.mark.parametrize("runner", RUBY)
def test_a_stalled_thread_of_ruby_is_named_by_its_block(lab, runner):
    command, frame = RUBY[runner]
    assert "the block at a_test.rb:5)" in cause(lab, {"a_test.rb": frame.replace("@", WORKER)}, command)


@needs("ruby")
def test_a_thread_of_a_library_is_named_by_its_test(lab):
    command, frame = RUBY["minitest"]
    body = "require './gems/pool-1.0/pool'\n" + WORKER.replace("Thread.new", "later")
    files = {"a_test.rb": frame.replace("@", body), "gems/pool-1.0/pool.rb": "def later; Thread.new { yield }; end"}
    assert "(in the test at a_test.rb:3)" in cause(lab, files, command)


@needs("ruby")
def test_a_new_thread_of_ruby_is_not_asleep_before_its_block(lab):
    command, frame = RUBY["minitest"]
    body = "began = false\nthread = Thread.new { began = true; sleep }\nThread.pass until thread.stop?\nassert began\n"
    files = {"a_test.rb": frame.replace("@", body)}
    assert run_suite(lab, files, command, "--seed 1 --runs 3 --control off").code == 0


@needs("node", "mocha")
@pytest.mark.parametrize("runner", NODE)
def test_a_stall_of_node_is_named_by_its_timer_or_its_test(lab, runner):
    command, head = NODE[runner]
    text = cause(lab, {"a.test.js": head + PUNCTUAL}, command)
    assert ("(before the timer at a.test.js:5)" if "timed wait" in text else "(in the test at a.test.js:2)") in text


@needs("node", "mocha")
@pytest.mark.parametrize("runner", NODE)
def test_a_timer_of_node_keeps_its_arguments_and_its_stack(lab, runner):
    command, head = NODE[runner]
    text = """it('a', async () => {
      const [value, stack] = await new Promise((end) => setTimeout((value) => end([value, Error().stack]), 1, 7));
      require('assert').deepEqual([value, /orrery.out/.test(stack + process.execArgv)], [7, false]);
    });"""
    assert run_suite(lab, {"a.test.js": head + text}, command, NODE_PATH="/usr/share/nodejs").code == 0


@needs("ruby")
def test_the_hook_names_the_tests_of_test_unit_behind_a_script(lab):
    answer = run_suite(lab, {"a_test.rb": UNIT}, "sh -c 'ruby a_test.rb'")
    assert (answer.code, answer.unnamed, answer.outcomes) == (1, {}, {
        "test: adds (twice)(A)": "passed", "test_breaks(A)": "failed", "test_later(A)": "skipped",
        "test_breaks(B)": "passed"})


@needs("ruby", "rake")
@pytest.mark.parametrize("command", ["ruby a_test.rb", "rake test"])
@pytest.mark.parametrize("framework, base, name", [
    ("test/unit", "Test::Unit::TestCase", "test_a(A)"),
    ("minitest/autorun", "Minitest::Test", "A#test_a")], ids=["test-unit", "minitest"])
def test_a_ruby_test_can_run_alone(lab, command, framework, base, name):
    text = f"require '{framework}'\nclass A < {base}\ndef test_a; end\ndef test_b; end\nend"
    options = f"--runs 1 --seed 1 --control off --select '{name}'"
    assert run_suite(lab, {"a_test.rb": text, "Rakefile": RAKEFILE}, command, options).outcomes == {name: "passed"}
