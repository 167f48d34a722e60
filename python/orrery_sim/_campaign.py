"""Has the `orrery` program run one marked test, and passes on its verdict."""
from __future__ import annotations

import importlib.metadata
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import zlib
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest

from ._options import Options


class Finding(AssertionError):
    """A run has violated a property."""


class NoVerdict(Exception):
    """Orrery could not run the test, or not decide it."""


def program() -> str:
    if "ORRERY_PROGRAM" in os.environ:
        return os.environ["ORRERY_PROGRAM"]
    for package in importlib.metadata.distributions(name="orrery-sim"):
        for file in package.files or []:
            if file.name == "orrery" and os.path.isfile(file.locate()):
                return os.path.normpath(file.locate())
    if found := shutil.which("orrery"):
        return found
    raise NoVerdict("there is no program orrery; install the wheel, or set ORRERY_PROGRAM")


class Output:
    """What `orrery --runner` has printed. Only the exit code and the fields of records decide; text is only shown."""

    def __init__(self, code: int, stdout: str, warnings: str) -> None:
        self.code = code
        self.warnings = warnings
        # A program that was killed may leave an unfinished last line.
        self.records: list[dict[str, Any]] = [json.loads(line) for line in stdout.split("\n")[:-1]]

    def first(self, kind: str) -> dict[str, Any]:
        return next((record for record in self.records if record.get("kind", "run") == kind), {})

    @property
    def finding(self) -> dict[str, str]:
        return self.first("run").get("finding") or self.first("finding")

    @property
    def text(self) -> str:
        story = self.first("story") if self.code == 1 else {}
        record = story or self.first("summary") or self.first("run")
        return f"{self.warnings}\n{record.get('text', '')}".strip()


class Campaign:
    def __init__(self, item: pytest.Item, node_id: str, scenario: str | os.PathLike[str], runs: int = 10) -> None:
        self.item, self.config = item, item.config
        self.folder = self.config.invocation_params.dir
        self.runs = runs if self.config.option.orrery_runs is None else self.config.option.orrery_runs
        name = re.sub("[^a-z0-9]+", "-", item.name.lower())[:40].strip("-") + f"-{zlib.crc32(node_id.encode()):x}"
        # Tests may share a scenario and a seed, so each keeps its runs in a folder of its own.
        self.home = Path(".orrery", "pytest", name)
        file, _, settings = os.fspath(scenario).partition("?")
        places = [item.path.parent / file, self.config.rootpath / file]
        path = next((place for place in places if place.is_file()), None)
        if path is None:
            raise NoVerdict(f"there is no scenario {file} beside {item.path.name} or in {self.config.rootpath}")
        options = Options(self.config).shared()
        command = [sys.executable, "-m", "orrery_sim._node", str(self.folder), node_id.partition("::")[2],
                   str(item.path), f"--rootdir={self.config.rootpath}", *options]
        command += ["-c", str(self.config.inipath)] if self.config.inipath else []
        runner = "clients.runner=" + json.dumps(command).replace("&", r"\u0026")
        self.overrides = "?" + "&".join(filter(None, [settings, runner]))
        self.reference = f"{path}{self.overrides}"
        self.replay = shlex.join(["pytest", self.config.cwd_relative_nodeid(node_id), *options, "--orrery-seed"])

    def run(self) -> None:
        seed, is_worker = self.config.option.orrery_seed, hasattr(self.config, "workerinput")
        shutil.rmtree(self.folder / self.home / ".orrery/runs", ignore_errors=True)
        (self.folder / self.home).mkdir(parents=True, exist_ok=True)
        if seed and not is_worker:
            self.debug(seed)
        with tempfile.TemporaryDirectory() as scratch:
            junit = Path(scratch, "junit")
            search = ["fuzz", f"--runs={self.runs}", "--max-failures=1", f"--junit={junit}"]
            search += ["--jobs=1"] if is_worker else []
            search += [f"--seed-from={text}" for text in [self.config.option.orrery_seed_from] if text]
            words = ["run", f"--seed={seed}", "--keep"] if seed else search
            output = self.orrery(*words, "--no-diagram", f"--runner={self.replay}")
            reports = self.kept_reports(seed) if seed else list(filter(Path.exists, [junit]))
            if output.code in (0, 2):
                self.require_run(reports, has_passed=output.code == 0)
        self.judge(output, seed)

    def judge(self, output: Output, seed: str | None) -> None:
        # Orrery names a scenario with its overrides, which here include the whole command of the test program.
        text = output.text.replace(self.overrides, "")
        finding = output.finding
        if output.code == 0:
            return self.item.add_report_section("call", "orrery", text)
        if output.code == 130:
            raise KeyboardInterrupt
        if output.code != 1 or not finding:
            heading = "undecided, which is no pass" if output.code == 2 else f"orrery exited with code {output.code}"
            raise NoVerdict(f"{heading}\n\n{text}")
        if finding["property"] == "cluster-starts":
            raise NoVerdict(f"the cluster did not start\n\n{text}")
        if seed:
            raise Finding(self.describe(seed, text, signature=None))
        if self.config.option.usepdb:
            self.debug(finding["seed"])
        raise Finding(self.describe(finding["seed"], text, finding["signature"]))

    def orrery(self, verb: str, *options: str, captures: bool = True) -> Output:
        # The scenario's `python3` is that of the virtual environment, whether or not that is activated.
        path = os.pathsep.join([os.path.dirname(sys.executable), os.environ.get("PATH", os.defpath)])
        with subprocess.Popen(
            [program(), verb, "--allow-scenario", "--color=never", *options, "--", self.reference],
            cwd=self.folder / self.home, env={**os.environ, "PATH": path}, encoding="utf-8", errors="replace",
            stdout=subprocess.PIPE if captures else None, stderr=subprocess.PIPE if captures else None,
        ) as child:
            try:
                stdout, stderr = child.communicate()
            except BaseException:
                child.terminate()
                child.communicate()
                raise
        return Output(child.returncode, stdout or "", stderr or "")

    def debug(self, seed: str) -> None:
        capture = self.config.pluginmanager.getplugin("capturemanager")
        if capture:
            capture.suspend_global_capture(in_=True)
        try:
            when = "failures" if self.config.option.usepdb else "breakpoints"
            self.orrery("run", f"--seed={seed}", f"--console={when}", "--quiet", captures=False)
        finally:
            if capture:
                capture.resume_global_capture()

    def kept(self, seed: str) -> Path:
        runs = (self.folder / self.home).glob(f".orrery/runs/*@{int(seed, 0):#x}")
        return next((run.relative_to(self.folder) for run in runs), self.home)

    def kept_reports(self, seed: str) -> list[Path]:
        return sorted((self.folder / self.kept(seed)).glob("*/pytest.xml"))

    def require_run(self, reports: list[Path], has_passed: bool) -> None:
        """The node's pytest also exits with 0 for a test that did not come to its end."""
        cases = [case for report in reports for case in ElementTree.parse(report).iter("testcase")
                 if case.get("name", "").partition("[")[0] == self.item.name.partition("[")[0]]
        if any(case.find("skipped") is not None for case in cases):
            pytest.skip("the test skipped or xfailed itself in every run")
        if has_passed and not cases:
            raise NoVerdict("the test's process exited before the test had ended")

    def describe(self, seed: str, story: str, signature: str | None) -> str:
        failures = [element for report in self.kept_reports(seed) for element in ElementTree.parse(report).iter()
                    if element.tag in ("failure", "error")]
        assertions = ["{}\n\n{}".format(each.get("message", "").partition("\n")[0], each.text) for each in failures]
        steps = [f"replay  {self.replay} {seed}", f"logs    {self.kept(seed)}/"]
        steps += [f"more    orrery -C {self.home} logs {signature} --allow-scenario"] if signature else []
        return "\n\n".join([*assertions, story, "\n".join(steps)])
