"""A Go test gets breakpoints only while it has a rival, and a stress test only at its beginning."""
import pytest
from runner_suites import needs, run_suite

OPTIONS = "--seed 1 --runs 24 --control off --pin laps,order"
# `check` fails only if another goroutine runs in the middle of it, where it makes no system call.
HEAD = """package p
import ("sync/atomic"; "testing"; "time")
var total int64
var _ = time.Now
//go:noinline
func add() int64 { return atomic.AddInt64(&total, 1) }
func check(t *testing.T) {
    for n := 0; n < 4; n++ { if first := add(); add() != first+1 { t.Fatal("disturbed") } }
}
func disturb() { for n := 0; n < 8; n++ { add() } }
func TestPlain(t *testing.T) { t.Run("sub", func(*testing.T) { disturb() }) }
"""
RIVALS = {
    # The race is in the function that starts the rival, and so is past its entry by then.
    "started": """func TestRace(t *testing.T) {
    go disturb()
    for n := 0; n < 4; n++ {
        if first := atomic.AddInt64(&total, 1); atomic.AddInt64(&total, 1) != first+1 { t.Fatal("disturbed") }
    }
}""",
    "leaked": """var wake = make(chan bool, 1)
func TestLeak(t *testing.T) { go func() { <-wake; disturb() }() }
func TestRace(t *testing.T) { wake <- true; check(t) }""",
    "timer": "func TestRace(t *testing.T) { time.AfterFunc(100*time.Microsecond, disturb); check(t) }",
    "parallel": """func TestRace(t *testing.T) { t.Parallel(); check(t) }
func TestOther(t *testing.T) { t.Parallel(); disturb() }""",
}
STRESS = """func TestStress(t *testing.T) { for n := 0; n < 25000; n++ { time.Sleep(time.Millisecond) } }
func TestAfter(t *testing.T) {}
"""


def run(lab, tests, options=OPTIONS):
    return run_suite(lab, {"go.mod": "module p\n", "p_test.go": HEAD + tests}, "go test", options)


@needs("go")
@pytest.mark.slow
@pytest.mark.parametrize("rival", RIVALS)
def test_a_race_with_each_kind_of_rival_is_found(lab, rival):
    answer = run(lab, RIVALS[rival], OPTIONS + " --max-failures 1")
    assert [test["name"] for test in answer.summary["tests"] if test["runs"]["failed"]] == ["TestRace"]


@needs("go")
def test_a_test_without_a_rival_is_not_stalled_in_its_functions(lab):
    # With breakpoints, nearly every run stalls such a test. Without, only a reading of the clock can.
    tests = """func TestJoins(t *testing.T) { go disturb(); time.Sleep(time.Second) }
func TestAlone(t *testing.T) { check(t) }"""
    answer = run(lab, tests)
    stalled = {test["name"]: test["stalled_runs"] for test in answer.summary["tests"]}
    assert answer.code == 0 and stalled["TestJoins"] > 12 > stalled["TestAlone"], stalled


@needs("go")
@pytest.mark.slow
def test_a_stress_test_is_named_and_passes(lab):
    # Seed 1 stalls no test, and so has nothing to leave out.
    answer = run(lab, STRESS, "--seed 2 --runs 1 --control off")
    assert answer.code == 0
    assert [(caveat["kind"], "TestStress" in caveat["text"]) for caveat in answer.summary["caveats"]
            if "stress test" in caveat["text"]] == [("unexplored", True)]
