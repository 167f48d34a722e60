"""`orrery test -- go test` builds once and natively, and runs the tests only in the simulation."""
import os
import re
import shutil
import subprocess

import pytest

pytestmark = pytest.mark.skipif(not shutil.which("go"), reason="needs Go")

FIRST = """package a
import ("os"; "testing")
func TestBroken(t *testing.T) { os.WriteFile("ran", nil, 0o644); t.Fatal("broken") }
"""
SECOND = """package b
import ("os"; "testing"; "time")
var meeting = make(chan int)
func TestData(t *testing.T) { if _, err := os.Stat("b_test.go"); err != nil { t.Fatal(err) } }
func TestGive(t *testing.T) { t.Parallel(); select { case meeting <- 1: case <-time.After(time.Minute): t.Fail() } }
func TestTake(t *testing.T) { t.Parallel(); select { case <-meeting: case <-time.After(time.Minute): t.Fail() } }
"""


@pytest.fixture
def go(lab):
    for name, text in {"go.mod": "module m\n", "a/a_test.go": FIRST, "b/b_test.go": SECOND,
                       "c/c.go": "package c\n"}.items():
        lab.write(name, text)
    cache = subprocess.check_output(["go", "env", "GOCACHE"], text=True).strip()
    return lambda line, code: lab.orrery(
        f"test {line}", code, PATH=os.environ["PATH"], GOCACHE=cache, GOPATH=f"{lab.folder}/.go", GOPROXY="off")


def test_every_package_runs_in_its_folder_and_none_natively(lab, go):
    output = go("--runs 1 --seed 1 --jobs 1 -- go test -json -run '' -coverprofile c.out ./...", 1)
    assert "fails TestBroken" in output and "passes TestData, TestGive, TestTake" in output
    assert not (lab.folder / "a/ran").exists()
    script, = lab.folder.glob(".orrery/test/builds/*/run")
    assert "go-build" not in script.read_text()


@pytest.mark.parametrize("end", ['go panic("boom"); select {}', "os.Exit(1)"])
def test_a_test_that_ends_its_program_is_named(lab, go, end):
    lab.write("a/a_test.go", FIRST.replace('t.Fatal("broken")', end))
    output = go("--runs 1 --seed 1 --jobs 1 -- go test ./...", 1)
    assert "TestBroken" in output and "which crashed" not in output


def test_a_seed_repeats_its_run_after_a_rebuild(lab, go):
    outputs = []
    for _ in range(2):
        outputs.append(go("--replay 5 -- go test -count 2 ./b", 0))
        shutil.rmtree(lab.folder / ".orrery")
    first, second = (re.search(r"digest (\w+)", output)[1] for output in outputs)
    assert first == second and outputs[0].count("--- PASS: TestData") == 2


def test_an_error_of_the_compiler_is_shown_and_is_no_finding(lab, go):
    lab.write("a/a_test.go", FIRST.replace("t.Fatal", "missing"))
    output = go("-- go test ./...", 65)
    assert "undefined: missing" in output and "the build failed" in output and "m/b" not in output


def test_commands_that_would_test_nothing_in_a_run_are_refused(go):
    assert "no tests to run" in go("-- go test ./c", 2)
    assert "-exec" in go("-- go test -exec env ./a", 64)


def test_only_the_latest_builds_are_kept(lab, go):
    builds = lab.folder / ".orrery/test/builds"
    for age, name in enumerate(["go-1", "go-2", "go-3", "go-4", "scratch-1"]):
        (builds / name).mkdir(parents=True)
        os.utime(builds / name, (1000 - age, 1000 - age))
    go("--replay 1 -- go test -run Data ./b", 0)
    names = {path.name for path in builds.iterdir() if path.is_dir()}
    assert len(names) == 4 and names > {"go-1", "go-2", "go-3"}
