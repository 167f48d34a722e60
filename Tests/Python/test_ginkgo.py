"""No flag that Orrery adds to `go test` is one that Ginkgo 2 refuses."""
import shutil

import pytest

from runner_suites import run_suite

pytestmark = pytest.mark.skipif(not shutil.which("go"), reason="needs Go")

# Of the flags of `go test`, Ginkgo refuses -parallel, and any -count but 1.
MOCK = """package ginkgo
import ("flag"; "os"; "testing")
//go:noinline
func RunSpecs(t *testing.T) {
    flag.Visit(func(given *flag.Flag) {
        if given.Name == "test.parallel" || given.Name == "test.count" && given.Value.String() != "1" { os.Exit(1) }
    })
}
"""
SPECS = """import ("testing"; "github.com/onsi/ginkgo/v2")
func TestSpecs(t *testing.T) { ginkgo.RunSpecs(t) }
"""
MEETING = """import ("testing"; "time")
var meeting = make(chan int)
func TestGive(t *testing.T) { t.Parallel(); select { case meeting <- 1: case <-time.After(time.Hour): t.Fail() } }
func TestTake(t *testing.T) { t.Parallel(); select { case <-meeting: case <-time.After(time.Hour): t.Fail() } }
"""
FILES = {
    "go.mod": "module m\ngo 1.19\nrequire github.com/onsi/ginkgo/v2 v2.0.0\n"
              "replace github.com/onsi/ginkgo/v2 => ./mock\n",
    "mock/go.mod": "module github.com/onsi/ginkgo/v2\n",
    "mock/mock.go": MOCK,
    "specs/specs_test.go": "package specs\n" + SPECS,
    "plain/plain_test.go": "package plain\n" + MEETING,
    "both/specs_test.go": "package both\n" + SPECS,
    "both/plain_test.go": "package both\n" + MEETING,
}


@pytest.mark.parametrize("flags", ["", pytest.param("-count=1 -trimpath '-ldflags=-s -w'", marks=pytest.mark.slow)])
def test_ginkgo_passes_beside_tests_that_must_run_in_parallel(lab, flags):
    answer = run_suite(lab, FILES, f"go test {flags} ./...", GOPROXY="off")
    assert (answer.code, list(answer.outcomes.values())) == (0, ["passed"] * 6)


@pytest.mark.slow
def test_ginkgo_passes_in_every_order(lab):
    assert run_suite(lab, FILES, "go test ./specs", "--runs 12 --seed 1", GOPROXY="off").code == 0


def test_the_users_own_flag_reaches_ginkgo(lab):
    assert run_suite(lab, FILES, "go test -parallel 2 ./specs", GOPROXY="off").code == 1
