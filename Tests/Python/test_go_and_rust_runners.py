"""`orrery test` gives each test of Go and Rust its true outcome, also behind `make`."""
import subprocess

import pytest

from runner_suites import needs, run_suite

MAKEFILE = {"Makefile": "test:\n\tgo test ./...\n"}


def go(**packages):
    head = 'import ("log"; "os"; "testing")\nvar _, _ = log.Fatal, os.Exit\n'
    files = {f"{name}/a_test.go": f"package {name}\n{head}{text}\n" for name, text in packages.items()}
    return {"go.mod": "module m\n", **files}


def go_test(body):
    return f"func TestA(t *testing.T) {{ {body} }}"


LEAVES_EARLY = "func TestMain(m *testing.M) { os.Exit(0) }\n" + go_test("")


@needs("go", "make")
@pytest.mark.parametrize("command", ["go test -count=2 ./...", "make test"])
def test_each_package_of_go_has_its_own_outcome(lab, command):
    files = go(a=go_test(""), b=go_test('t.Fatal("no")'), c=go_test('log.Fatal("lost")'),
               d=go_test('t.Skip("no database")'), e=LEAVES_EARLY, f=go_test("os.Exit(0)"),
               g="func TestMain(m *testing.M) { os.Exit(1) }")
    answer = run_suite(lab, {**files, **MAKEFILE}, command)
    outcomes = answer.outcomes
    assert [outcomes.pop(f"m/{name} TestA") for name in "abcdf"] == [
        "passed", "failed", "unfinished", "skipped", "failed"]
    assert sorted(outcomes.values()) == ["failed", "skipped"]
    assert answer.code == 1 and not answer.unnamed and "no database" in answer.skip_reasons


@needs("go")
def test_the_only_package_of_go_fails_once_although_the_control_run_names_it_otherwise(lab):
    answer = run_suite(lab, go(g="func TestMain(m *testing.M) { os.Exit(1) }"), "go test ./...")
    assert answer.code == 1 and len(answer.summary["findings"]) == 1


@needs("go")
def test_a_package_of_go_that_fails_only_natively_is_a_finding_of_the_control_run(lab):
    main = 'func TestMain(m *testing.M) { if os.Getenv("ORRERY_SEED") == "" { os.Exit(1) }; m.Run() }\n'
    # Another package's crash in the simulation does not stand for it.
    packages = go(a=go_test(""), g=main + go_test(""), s=main.replace("==", "!=") + go_test(""))
    answer = run_suite(lab, packages, "go test ./...")
    assert answer.code == 1 and [
        test["name"] for test in answer.summary["tests"] if test["outcome"] == "fails_in_control_run"
    ] == ["the package m/g, which named no failed test"]


@needs("go", "make")
def test_the_cache_of_go_is_not_used(lab):
    for name, text in {**go(a=go_test("")), **MAKEFILE}.items():
        lab.write(name, text)
    subprocess.run(["go", "test", "-v", "./..."], cwd=lab.folder, check=True, capture_output=True)
    answer = run_suite(lab, {}, "make test")
    assert (answer.code, answer.outcomes) == (0, {"TestA": "passed"})


@needs("go", "make")
@pytest.mark.parametrize("text, command", [
    (LEAVES_EARLY, "go test ./..."), (LEAVES_EARLY, "make test"), (go_test(""), "go test -run None ./...")],
    ids=["leaves", "leaves-behind-make", "empty"])
def test_go_without_a_test_is_undecided(lab, text, command):
    assert run_suite(lab, {**go(a=text), **MAKEFILE}, command).code == 2


def crate(text, **others):
    manifest = '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n'
    return {"Cargo.toml": manifest, "src/lib.rs": text, **{f"tests/{name}.rs": body for name, body in others.items()}}


RUST = """#[test] fn a() {}
#[test] #[ignore = "no database"] fn b() {}
#[test] fn c() { BODY }
"""


@needs("cargo")
@pytest.mark.parametrize("body, code, outcome", [
    ("", 0, "passed"), ("panic!()", 1, "failed"), ("std::process::abort()", 1, "unfinished"),
    ("std::process::exit(0)", 1, "unfinished")], ids=["pass", "fail", "abort", "exit"])
def test_cargo(lab, body, code, outcome):
    answer = run_suite(lab, crate(RUST.replace("BODY", body)), "cargo test --offline", RUST_TEST_THREADS="1")
    assert answer.outcomes == {"a": "passed", "b": "skipped", "c": outcome}
    assert (answer.code, answer.unnamed, answer.skip_reasons) == (code, {}, ["no database"])


@needs("cargo")
def test_a_crash_among_threads_is_a_failure_of_its_program(lab):
    files = crate("#[test] fn a() { std::process::abort() }\n#[test] fn b() { loop { std::thread::park() } }\n",
                  other="#[test] fn c() {}\n")
    answer = run_suite(lab, files, "cargo test --offline")
    (crash, outcome), = (item for item in answer.outcomes.items() if item != ("c", "passed"))
    assert answer.code == 1 and outcome == "failed" and crash.endswith("which crashed with code 134")


@needs("cargo")
def test_cargo_without_a_test_is_undecided(lab):
    assert run_suite(lab, crate("\n"), "cargo test --offline").code == 2


@needs("cargo", "cargo-nextest")
@pytest.mark.parametrize("body, code, outcome", [
    ("", 0, "passed"), ("panic!()", 1, "failed"), ("std::process::abort()", 1, "failed"),
    ('assert!(std::env::var("NEXTEST_ATTEMPT").unwrap() != "1")', 1, "passed_on_retry"), (None, 2, None)],
    ids=["pass", "fail", "abort", "retry", "empty"])
def test_nextest(lab, body, code, outcome):
    for name, text in crate("\n" if body is None else RUST.replace("BODY", body)).items():
        lab.write(name, text)
    subprocess.run(["cargo", "test", "--offline", "--no-run"], cwd=lab.folder, check=True, capture_output=True)
    answer = run_suite(lab, {}, "cargo nextest run --offline --retries 1")
    assert answer.outcomes == ({"a": "passed", "b": "skipped", "c": outcome} if outcome else {})
    assert (answer.code, answer.unnamed) == (code, {})
