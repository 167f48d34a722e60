"""What the command of `orrery test` sees: its wrappers, its variables and its date."""
import calendar
import json
import os
import re
import shutil
import subprocess
import time

import pytest

from runner_suites import needs, run_suite
from test_with import SERVER

PATH = "/usr/bin:/bin"
ONCE = "test -q --runs 1 --seed 1 --jobs 1"
GO = {
    "go.mod": "module m\n",
    "Makefile": "test:\n\tgo test ./...\n",
    "a_test.go": 'package m\nimport "testing"\nfunc TestPlain(t *testing.T) {}\n',
    "b_test.go": '//go:build deep\n// +build deep\n\npackage m\nimport "testing"\n'
                 'func TestDeep(t *testing.T) { t.Fail() }\n',
}
PYTEST = {"test_a.py": "def test_good(): pass\ndef test_bad(): assert 0\n"}
WORKFLOW = """
env: {LD_PRELOAD: x.so}
jobs:
  other: {services: {cache: {image: redis}}}
  test:
    env: {OF_JOB: job}
    services:
      cache: {image: redis, ports: ["6379:6379"]}
      sentinel: {image: "bitnami/redis-sentinel:${{ inputs.version }}"}
    steps:
      - run: echo "COMPUTED=$(date)" >>$GITHUB_ENV
      - {run: go build ./..., env: {GOOS: windows}}
      - {run: go test ./..., env: {OF_STEP: unit}}
      - {run: go test -race ./..., env: {OF_STEP: race}}
      - {run: scripts/test, env: {OF_SCRIPT: script}}
"""
# It notes what its build saw, and hands a test program to the recorder, as `go test -exec` does.
FAKE_GO = """#!/bin/sh
printf '#!/bin/sh\\necho "<built %s, run $OF_JOB $OF_STEP $GOOS>"\\n' "$OF_JOB $OF_STEP $GOOS" >a.test
echo 'echo "=== RUN   TestA"; echo "--- PASS: TestA (0.00s)"; echo PASS' >>a.test
chmod +x a.test
eval "$3 $PWD/a.test"
"""


def stamp(lab, name, moment):
    lab.write(name, "")
    seconds = calendar.timegm(time.strptime(moment, "%Y-%m-%d %H:%M"))
    os.utime(lab.folder / name, (seconds, seconds))


def scenarios(lab):
    return "".join(path.read_text() for path in lab.folder.glob(".orrery/test/*.json5"))


def test_the_clock_starts_on_the_day_after_the_newest_file_and_a_replay_keeps_it(lab):
    for name, moment in {"a/b/new": "2026-03-04 23:59", "old": "2026-02-01 10:00", "a/.git/x": "2026-05-01 10:00",
                         ".orrery/x": "2026-05-01 10:00", "broken": "2200-01-01 00:00"}.items():
        stamp(lab, name, moment)
    cache = {"PATH": PATH, "ORRERY_CACHE_MIB": "0"}
    text = lab.orrery(f"{ONCE} -- sh -c 'date +day=%F; exit 1'", 1, **cache)
    repeat = re.search(r"orrery (test --date 2026-03-05 --replay .*? exit 1')", text)[1]
    lab.write("edited", "")
    assert "day=2026-03-05" in lab.orrery(repeat, 1, **cache)


def test_old_files_leave_the_usual_date_and_one_from_the_future_is_named(lab):
    stamp(lab, "file", "1999-01-01 00:00")
    assert "day=2026-01-01" in lab.orrery("test --replay 1 -- date +day=%F", PATH=PATH, ORRERY_CACHE_MIB="0")
    stamp(lab, "file", "2098-01-01 00:00")
    text = lab.orrery("test --replay 1 -- date +day=%F", PATH=PATH)
    assert "day=2098-01-02" in text and "./file is dated in the future" in text


def test_the_date_can_be_chosen(lab):
    assert "at=2030-05-06T06:08" in lab.orrery(
        "test --date 2030-05-06T07:08+01:00 --replay 1 -- date +at=%FT%R", PATH=PATH)
    assert "--date needs a day" in lab.orrery("test --date 2030-02-30 -- true", 64, PATH=PATH)


def test_a_resumed_campaign_keeps_its_date(lab):
    lab.orrery(f"{ONCE} --date 2026-02-03 --results r.jsonl -- false", 1, PATH=PATH)
    assert "--date 2026-02-03" in lab.orrery(f"{ONCE} --results r.jsonl --resume -- false", 1, PATH=PATH)


@pytest.mark.skipif(not shutil.which("make") or not shutil.which("openssl"), reason="needs make and openssl")
def test_a_fresh_certificate_is_valid_and_make_is_quiet(lab):
    lab.write("Makefile", "test: c.pem\n\topenssl verify -CAfile c.pem c.pem\n")
    subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=x -days 2 -keyout k.pem -out c.pem".split(),
                   cwd=lab.folder, check=True, capture_output=True)
    text = lab.orrery("test --replay 1 -- make test", PATH=PATH)
    assert "c.pem: OK" in text and "future" not in text and "skew" not in text


@pytest.mark.parametrize("wrapper, own", [
    ("", " -mine"), ("env GOFLAGS=-other", " -other"), ("env -u GOFLAGS", ""), ("env -i", "")])
def test_the_runners_variables_are_joined_with_the_users_which_are_not_stored(lab, wrapper, own):
    text = lab.orrery(f"test --replay 1 -- {wrapper} /bin/sh -c 'echo \"<$GOFLAGS>\"'", PATH=PATH, GOFLAGS="-mine")
    assert re.search(f"<[^>]*-count=1[^>]*{own}>", text) and ("-mine" in text) == (own == " -mine")
    assert "-mine" not in scenarios(lab)


def test_the_flags_that_go_has_stored_are_not_hidden(lab):
    lab.write("go/env", "GOPROXY=off\nGOFLAGS=-tags=stored\n")
    text = lab.orrery("test --replay 1 -- printenv GOFLAGS", PATH=PATH, XDG_CONFIG_HOME=str(lab.folder))
    assert re.search("-count=1 .*-tags=stored", text)


@pytest.fixture
def workflow(lab):
    for name, text in {"ci.yml": WORKFLOW, "tools/redis-server": SERVER, "tools/go": FAKE_GO}.items():
        lab.write(name, text)
    for name in "sh chmod mkdir ln cp env timeout".split():
        (lab.folder / "tools" / name).symlink_to(shutil.which(name, path=PATH))
    return lab


@pytest.mark.parametrize("command, seen", [
    ("go test ./...", "job unit "), ("go test -race ./...", "job race "),
    ("timeout 60 env -u OF_JOB GOOS=own go test ./...", " unit own"),
])
def test_the_build_and_the_run_have_the_variables_of_the_likest_step(workflow, command, seen):
    text = workflow.orrery(f"test --with ci.yml:cache --replay 1 -- {command}")
    assert " ".join(f"<built {seen}, run {seen}>".split()) in text
    assert re.search("other steps than that of your command: GOOS, OF_SCRIPT, OF_STEP;", text)
    assert "COMPUTED, which a step writes to $GITHUB_ENV; LD_PRELOAD, which a file may not set" in text


@pytest.mark.parametrize("choice, words", [
    ("", "an expression that only GitHub knows"),
    (":cach", 'no service, named "cach" other has cache; test has cache, sentinel'),
    (":other,sentinel", 'the job other has no service named "sentinel"'),
])
def test_a_choice_of_services_is_checked(workflow, choice, words):
    assert words in workflow.orrery(f"test --with ci.yml{choice} -- go test", 65)


@needs("go", "make")
@pytest.mark.parametrize("command", ["make test", "env X=1 go test ./...", "make test GOFLAGS=-trimpath"])
def test_go_runs_its_tests_although_it_has_cached_results(lab, command):
    for name, text in GO.items():
        lab.write(name, text)
    subprocess.run(command.split(), cwd=lab.folder, check=True, capture_output=True)
    assert run_suite(lab, {}, command).outcomes == {"TestPlain": "passed"}


@needs("go", "make")
@pytest.mark.parametrize("options", ["", "-json"])
def test_a_makefiles_default_chooses_the_tests_of_go(lab, options):
    makefile = f"GOFLAGS ?= -tags=deep\ntest:\n\tgo test {options} $(GOFLAGS) ./... | cat\n"
    answer = run_suite(lab, {**GO, "Makefile": makefile}, "make test")
    assert answer.outcomes == {"TestPlain": "passed", "TestDeep": "failed"}


@pytest.mark.parametrize("seed", range(1, 5))
def test_a_makefile_may_pass_its_goflags_to_other_verbs(lab, seed):
    lab.write("go.mod", "module m\n")
    lab.write("tools/go", '#!/bin/sh\necho "<$*|${GOFLAGS:+flags}>"')
    lab.write("t.sh", "go build $GOFLAGS ./...; go -C . vet $GOFLAGS .; go run . -count=1; go test $GOFLAGS")
    text = lab.orrery(f"test --replay {seed} -- sh t.sh", PATH=f"{lab.folder}/tools:{PATH}", GOFLAGS="-mine")
    assert all(f"<{line}|flags>" in text for line in ["build -mine ./...", "-C . vet -mine .", "run . -count=1"])
    assert re.search("<test [^>]*-count=1", text)


@needs("go")
def test_env_chooses_what_go_builds(lab):
    answer = run_suite(lab, GO, "env GOFLAGS=-tags=deep go test ./...")
    assert answer.outcomes == {"TestPlain": "passed", "TestDeep": "failed"}
    assert ".orrery/test/builds/go-" in scenarios(lab)


@needs("npm")
def test_the_runner_in_a_script_of_npm_names_its_tests(lab):
    files = {"package.json": json.dumps({"scripts": {"test": "true && /usr/bin/python3 -m unittest"}}),
             "test_a.py": "import unittest\nclass A(unittest.TestCase):\n    def test_good(self): pass\n"}
    answer = run_suite(lab, files, "npm test")
    assert list(answer.outcomes.values()) == ["passed"] and not answer.unnamed


@needs("uv")
def test_uv_syncs_once_on_this_machine(lab):
    project = '[project]\nname = "p"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = ["pytest"]\n'
    answer = run_suite(lab, {**PYTEST, "pyproject.toml": project}, "uv run --reinstall -m pytest")
    assert answer.outcomes == {"test_a.py::test_good": "passed", "test_a.py::test_bad": "failed"}
    assert (lab.folder / ".venv").is_dir()


@needs("tox")
def test_tox_installs_once_and_passes_the_runners_variables_on(lab):
    settings = "[tox]\nskipsdist = true\n[testenv]\ndeps = pytest\npassenv = OWN\ncommands = pytest\n"
    files = {"tox.ini": settings, "test_a.py": "import os\ndef test_own(): assert os.environ['OWN']\n"}
    assert run_suite(lab, files, "tox -r -e py", OWN="1").outcomes == {"test_a.py::test_own": "passed"}


def test_the_command_finds_the_end_of_its_input(lab):
    script = "cat; if test -c /dev/stdin; then echo 'ok 1 - reads'; fi; echo 1..1"
    answer = run_suite(lab, {"check.sh": script}, "sh check.sh")
    assert (answer.code, answer.outcomes) == (0, {"reads": "passed"})
