"""Has the `orrery` program run one marked test, and passes on its verdict."""
from __future__ import annotations

import contextlib
import importlib.metadata
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import warnings
import zlib
from fnmatch import fnmatchcase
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


def elements(reports: list[Path], *tags: str) -> list[ElementTree.Element]:
    found = []
    for report in reports:
        # A fault may have cut a node's report short, which must not cost the seed.
        with contextlib.suppress(ElementTree.ParseError):
            found += [element for element in ElementTree.parse(report).iter() if element.tag in tags]
    return found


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
    def doubts(self) -> list[str]:
        properties = self.first("run").get("properties", [])
        own = [each["detail"] for each in properties if each["standing"] == "unknown" and each["kind"] != "sometimes"]
        return own or list(self.first("summary").get("gaps", []))

    @property
    def text(self) -> str:
        story, verdict = self.first("story"), self.first("summary") or self.first("run")
        records = [story] if story and self.code == 1 else [verdict, story]
        return "\n".join([self.warnings, *(record.get("text", "") for record in records)]).strip()


class Campaign:
    def __init__(self, item: pytest.Item, node_id: str, scenario: str | os.PathLike[str], runs: int = 10) -> None:
        self.item, self.config = item, item.config
        self.folder = self.config.invocation_params.dir
        self.runs = runs if self.config.option.orrery_runs is None else self.config.option.orrery_runs
        name = re.sub("[^a-z0-9]+", "-", item.name.lower())[:40].strip("-") + f"-{zlib.crc32(node_id.encode()):x}"
        # Tests may share a scenario and a seed, so each keeps its runs in a folder of its own.
        self.home = Path(".orrery", "pytest", name)
        file, _, settings = os.fspath(scenario).partition("?")
        # pytest 6 has only the older name.
        source = Path(getattr(item, "path", None) or getattr(item, "fspath"))
        places = [source.parent / file, self.config.rootpath / file]
        path = next((place for place in places if place.is_file()), None)
        if path is None:
            raise NoVerdict(f"there is no scenario {file} beside {source.name} or in {self.config.rootpath}")
        options = Options(self.config).shared()
        command = [sys.executable, "-m", "orrery_sim._node", str(self.folder), node_id.partition("::")[2],
                   str(source), f"--rootdir={self.config.rootpath}", *options]
        command += ["-c", str(self.config.inipath)] if self.config.inipath else []
        runner = "clients.runner=" + json.dumps(command).replace("&", r"\u0026")
        self.overrides = "?" + "&".join(filter(None, [settings, runner]))
        self.reference = f"{path}{self.overrides}"
        self.pytest = shlex.join(["pytest", self.config.cwd_relative_nodeid(node_id), *options])
        self.replay = f"{self.pytest} --orrery-seed"
        # Drawn here, so that the seeds are known however Orrery ends.
        self.seed_from = self.config.option.orrery_seed_from or os.urandom(8).hex()

    def run(self) -> None:
        try:
            self.simulate()
        except pytest.fail.Exception as error:
            # That is how pytest-timeout ends a test.
            hint = "The limit covers all runs, in real time; @pytest.mark.timeout(0) lifts it."
            raise NoVerdict(f"undecided, which is no pass: {error}\n{hint}\n\n{self.repetition()}") from None

    def repetition(self) -> str:
        if seed := self.config.option.orrery_seed:
            return f"replay  {self.replay} {seed}"
        return f"repeat  {self.pytest} --orrery-runs={self.runs} --orrery-seed-from={shlex.quote(self.seed_from)}"

    def simulate(self) -> None:
        seed, is_worker = self.config.option.orrery_seed, hasattr(self.config, "workerinput")
        shutil.rmtree(self.folder / self.home / ".orrery/runs", ignore_errors=True)
        (self.folder / self.home).mkdir(parents=True, exist_ok=True)
        if seed and not is_worker:
            self.debug(seed)
        with tempfile.TemporaryDirectory() as scratch:
            junit = Path(scratch, "junit")
            search = ["fuzz", f"--runs={self.runs}", "--max-failures=1", f"--junit={junit}"]
            search += ["--jobs=1"] if is_worker else []
            search += [f"--seed-from={self.seed_from}"]
            words = ["run", f"--seed={seed}", "--keep"] if seed else search
            output = self.orrery(*words, "--no-diagram", f"--runner={self.replay}")
            reports = self.kept_reports(seed) if seed else list(filter(Path.exists, [junit]))
            if output.code == 0:
                self.require_run(reports)
        self.warn(output)
        self.judge(output, seed)

    def warn(self, output: Output) -> None:
        run = output.first("run")
        found = [(run["seed"], each) for each in run.get("warnings", [])]
        found += [(each["seed"], each["first"]) for each in output.first("summary").get("warnings", [])]
        with warnings.catch_warnings():
            # Only the scenario's `severity` makes a failure of it, and no filter of the project.
            warnings.simplefilter("always")
            for seed, warning in found:
                text = f"{warning['name']} in seed {seed}: {warning['detail']}\nreplay  {self.replay} {seed}"
                self.item.warn(pytest.PytestWarning(text))

    def judge(self, output: Output, seed: str | None) -> None:
        # Orrery names a scenario with its overrides, which here include the whole command of the test program.
        text = output.text.replace(self.overrides, "")
        finding = output.finding
        if output.code == 0:
            return self.item.add_report_section("call", "orrery", text)
        if finding:
            text = self.describe(seed or finding["seed"], text, None if seed else finding["signature"])
        else:
            text += f"\n\n{self.repetition()}"
        if output.code == 130:
            raise KeyboardInterrupt(self.repetition())
        if output.code == 2:
            heading = "\n".join(["undecided, which is no pass", *output.doubts]).replace(self.overrides, "")
            raise NoVerdict(f"{heading}\n\n{text}")
        if output.code != 1 or not finding:
            raise NoVerdict(f"orrery exited with code {output.code}\n\n{text}")
        if finding["property"] == "cluster-starts":
            raise NoVerdict(f"the cluster did not start\n\n{text}")
        if self.config.option.usepdb and not seed:
            self.debug(finding["seed"])
        raise Finding(text)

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

    def require_run(self, reports: list[Path]) -> None:
        """The node's pytest also exits with 0 for a test that did not come to its end."""
        # A reported name has asterisks in place of secrets.
        cases = [case for case in elements(reports, "testcase")
                 if fnmatchcase(self.item.name.partition("[")[0], case.get("name", "").partition("[")[0])]
        if any(case.find("skipped") is not None for case in cases):
            raise NoVerdict(f"the test was skipped on its node; see clients.inherit\n\n{self.repetition()}")
        if not cases:
            raise NoVerdict(f"the test's process exited before the test had ended\n\n{self.repetition()}")

    def describe(self, seed: str, story: str, signature: str | None) -> str:
        failures = elements(self.kept_reports(seed), "failure", "error")
        assertions = ["{}\n\n{}".format(each.get("message", "").partition("\n")[0], each.text) for each in failures]
        steps = [f"replay  {self.replay} {seed}", f"logs    {self.kept(seed)}/"]
        steps += [f"more    orrery -C {self.home} logs {signature} --allow-scenario"] if signature else []
        return "\n\n".join([*assertions, story, "\n".join(steps)])
