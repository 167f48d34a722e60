"""`orrery test` repeats cheap tests in one process, and tells rare failures from those that earlier laps cause."""
import shlex
import sys

import pytest
from runner_suites import needs, run_suite

PATH = "/usr/bin:/bin"
UNITTEST = f"{sys.executable} -m unittest"
OPTIONS = "--seed 1 --runs 8 --control off"
HEAD = "import os, random, unittest\nclass T(unittest.TestCase):\n    def test_adds(self): assert 1 + 1 == 2\n"
BYTES = HEAD + "    def test_rare(self): assert os.urandom(1)[0] % 64\n"
GENERATOR = HEAD + "    def test_rare(self): assert random.randrange(150)\n"


def by_name(answer):
    return {test["name"].split()[0].rpartition("::")[2]: test for test in answer.summary["tests"]}


def replay(lab, test, code=1):
    return lab.orrery(shlex.join(["test", "-q", *shlex.split(test["replay"])[2:]]), code, PATH=PATH)


@pytest.mark.slow
def test_a_rare_draw_of_random_bytes_is_found_and_replays_as_a_single_lap(lab):
    answer = run_suite(lab, {"test_it.py": BYTES}, UNITTEST, OPTIONS)
    rare, sound = by_name(answer)["test_rare"], by_name(answer)["test_adds"]
    assert (answer.code, rare["outcome"], rare["runs"]["failed"]) == (1, "flaky", 0)
    assert rare["cause"]["kinds"] == ["random-bytes"]
    assert "_" not in rare["replay"].partition("--as ")[2].split()[0]
    assert "neighbouring" not in replay(lab, rare)
    assert sound["outcome"] == "always_passes" and sound["passed_laps"] >= 2


@pytest.mark.slow
def test_a_generator_that_was_seeded_before_the_test_needs_the_earlier_laps(lab):
    rare = by_name(run_suite(lab, {"test_it.py": GENERATOR}, UNITTEST, OPTIONS))["test_rare"]
    assert (rare["outcome"], rare["cause"]["kinds"]) == ("flaky", ["random-bytes", "laps"])
    assert "neighbouring" not in replay(lab, rare)


def test_a_generator_that_the_clock_seeds_is_flaky_and_needs_no_earlier_lap(lab):
    body = "    def test_rare(self): time.sleep(1); assert random.Random(int(time.time())).randrange(40)\n"
    options = OPTIONS + " --date 2031-01-01 --pin time-of-day,date"
    rare = by_name(run_suite(lab, {"test_it.py": "import time\n" + HEAD + body}, UNITTEST, options))["test_rare"]
    assert rare["outcome"] == "flaky" and "seeded from the clock" in rare["cause"]["text"]
    assert "earlier laps" not in rare["cause"]["text"] and "neighbouring" not in replay(lab, rare)


POLLER = """import threading, time, unittest
class T(unittest.TestCase):
    def test_polls(self):
        stop, seen = threading.Event(), []
        def poll():
            while not stop.is_set(): seen[:] = [" ".encode().decode() + str(len(seen))]
        thread = threading.Thread(target=poll)
        thread.start()
        time.sleep(0.02)
        stop.set()
        thread.join()
"""


def test_a_thread_that_polls_in_python_lets_time_pass(lab):
    answer = run_suite(lab, {"test_it.py": POLLER}, UNITTEST, "--seed 1 --runs 1 --control off --limit spin=2s")
    assert (answer.code, by_name(answer)["test_polls"]["outcome"]) == (0, "always_passes")


@pytest.mark.parametrize("body, lap", [
    ("calls = []\ndef check(): calls.append(1); assert len(calls) < 2\n", "twice"),
    ("calls = []\ndef check(): calls.append(1); assert len(calls) < 20\n", "lap 20"),
    ("numbers = random.Random(5)\ndef check(): assert numbers.randrange(16)\n", "lap 3")])
@pytest.mark.slow
def test_what_needs_earlier_laps_in_every_seed_is_no_finding(lab, body, lap):
    answer = run_suite(lab, {"test_it.py": HEAD + "    def test_used(self): check()\n" + body}, UNITTEST, OPTIONS)
    used = by_name(answer)["test_used"]
    assert (answer.code, used["outcome"]) == (0, "always_passes") and lap in used["failure_when_repeated"]


def test_a_pass_says_which_rate_it_excludes_and_laps_can_be_pinned(lab):
    lab.write("test_it.py", BYTES)
    output = lab.orrery(f"test -q --jobs 1 {OPTIONS} --pin laps -- {UNITTEST}", PATH=PATH)
    assert "rests on 8 draws of random numbers and schedules, which makes a failure rate above 32 % unlikely" in output


FIXTURES = """import os, pytest
made = []
@pytest.fixture(scope="module")
def shared():
    made.append(1)
@pytest.fixture
def own():
    return []
class TestIt:
    def test_fresh(self, shared, own):
        own.append(1)
        assert (own, made, hasattr(self, "used")) == ([1], [1], False)
        self.used = True
def test_rare(): assert os.urandom(1)[0] % 64
"""
MINITEST = """require "minitest/autorun"
class T < Minitest::Test
  def test_fresh = (assert_nil @used; @used = true)
  def test_rare = refute_equal(0, rand(64))
end
"""
RSPEC = """RSpec.describe "" do
  let(:own) { [] }
  it("test_fresh") { expect([own << 1, @used]).to eq([[1], nil]); @used = true }
  it("test_rare") { expect(rand(64)).not_to eq(0) }
end
"""
MOCHA = """let own;
beforeEach(() => { own = []; });
it("test_fresh", () => { if (own.push(1) !== 1) throw new Error("used"); });
it("test_rare", () => { if (Math.random() < 1 / 64) throw new Error("rare"); });
"""
GO = """package p
import ("crypto/rand"; "testing")
func Test_fresh(t *testing.T) {}
func Test_rare(t *testing.T) {
    b := []byte{0}
    if rand.Read(b); b[0]%64 == 0 { t.Fatal("rare") }
}
"""


def check_runner(lab, files, command):
    answer = run_suite(lab, files, command, OPTIONS, NODE_PATH="/usr/share/nodejs")
    tests = {test["name"].removesuffix("(T)").rpartition("_")[2]: test for test in answer.summary["tests"]}
    assert (answer.code, tests["rare"]["outcome"], tests["fresh"]["outcome"]) == (1, "flaky", "always_passes")
    assert tests["fresh"]["passed_laps"] >= 2 and "failure_when_repeated" not in tests["fresh"]


@pytest.mark.slow
def test_pytest_renews_only_the_fixtures_of_the_test(lab):
    check_runner(lab, {"test_it.py": FIXTURES}, f"{sys.executable} -m pytest -p no:cacheprovider")


@needs("ruby")
def test_minitest(lab):
    check_runner(lab, {"it_test.rb": MINITEST}, "ruby it_test.rb")


@needs("ruby")
def test_test_unit(lab):
    source = MINITEST.replace("minitest/autorun", "test/unit").replace("Minitest::Test", "Test::Unit::TestCase")
    check_runner(lab, {"it_test.rb": source}, "ruby it_test.rb")


@needs("rspec")
def test_rspec(lab):
    check_runner(lab, {"spec/it_spec.rb": RSPEC}, "rspec")


@needs("mocha")
def test_mocha(lab):
    check_runner(lab, {"test/it.js": MOCHA}, "mocha")


@needs("go")
def test_go(lab):
    check_runner(lab, {"go.mod": "module p\n", "p_test.go": GO}, "go test")
