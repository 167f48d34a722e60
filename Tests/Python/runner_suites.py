"""Runs a suite of a real test runner under `orrery test`, and reads the table of its tests."""
import json
import os
import shlex
import shutil
import subprocess
from dataclasses import dataclass

import pytest


def needs(*programs):
    """Marks a test that is slow, and skips it unless all programs are installed."""
    missing = [program for program in programs if not shutil.which(program)]
    skip = pytest.mark.skipif(bool(missing), reason=f"not installed: {', '.join(missing)}")
    return lambda test: pytest.mark.slow(skip(test))


@dataclass
class Answer:
    code: int
    summary: dict

    @property
    def outcomes(self):
        """After one run, each test's outcome by its name; a name that several tests have follows their suites."""
        tests = self.summary.get("tests", [])
        names = [test["name"] for test in tests]
        return {
            test["name"] if names.count(test["name"]) == 1 else f"{test.get('suite')} {test['name']}":
            next(outcome for outcome, runs in test["runs"].items() if runs) for test in tests}

    @property
    def unnamed(self):
        """The counts of the tests without names; empty if the names account for the runner's totals."""
        return {outcome: entry[outcome]["most"] for entry in self.summary.get("unnamed_tests", [])
                for outcome in ("passed", "failed", "skipped") if entry[outcome]["most"]}

    @property
    def skip_reasons(self):
        return [test["skip_reason"] for test in self.summary.get("tests", []) if "skip_reason" in test]


def run_suite(lab, files, command, options="--runs 1 --seed 1", **variables):
    """Writes the files, and runs the command with this process's variables; seed 1 stalls no thread."""
    for name, content in files.items():
        lab.write(name, content)
    done = subprocess.run(
        [os.environ.get("ORRERY_PROGRAM") or shutil.which("orrery"), "test", "-q", "--json", "--jobs", "1",
         *shlex.split(options), "--", *shlex.split(command)],
        cwd=lab.folder, env={**os.environ, **variables}, capture_output=True, text=True)
    assert done.stdout, done.stderr
    return Answer(done.returncode, json.loads(done.stdout.splitlines()[-1]))
