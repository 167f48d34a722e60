"""A test as Orrery runs it: its scenario with the command of its node, its folder, and the commands for its user."""
from __future__ import annotations

import json
import os
import re
import sys
import zlib
from pathlib import Path

import pytest

from ._folders import make_home, state_folder
from ._options import Options
from ._program import NoVerdict
from ._seeds import FailingSeeds
from ._session import NODE_ID, session_of
from ._text import command

# As in `orrery test`: a test may compute, log and allocate more than a server does.
ALONE: dict[str, object] = {"preemption": True, "memory_mib": 8192, "output_mib": 512, "spin_limit": "60s"}


def override(key: str, value: object) -> str:
    return f"{key}={json.dumps(value)}".replace("&", r"\u0026")


class Subject:
    def __init__(self, item: pytest.Item, scenario: str | os.PathLike[str] | None = None, runs: int = 10) -> None:
        self.item, self.config, option = item, item.config, item.config.option
        self.folder, root = self.config.invocation_params.dir, self.config.rootpath
        self.runs: int | None = option.orrery_runs or (None if option.orrery_for else runs)
        node_id = getattr(item, NODE_ID, item.nodeid)
        # pytest 6 has only the older name.
        own = Path(getattr(item, "path", None) or getattr(item, "fspath"))
        # A capsule stands for a test of another file.
        target: tuple[Path, str] = getattr(item, "target", (own, node_id.partition("::")[2]))
        self.source, self.test = target
        self.name = re.sub("[^a-z0-9]+", "-", item.name.lower())[:30].strip("-") + f"-{zlib.crc32(node_id.encode()):x}"
        # Tests may share a scenario and a seed, so each keeps its runs in a folder of its own.
        self.home = state_folder(self.folder) / "pytest" / self.name
        self.seeds = FailingSeeds(root / state_folder(root) / "pytest" / self.name / "seeds.json")
        # Without a scenario of its own, it is an ordinary test, which expects its project and its shell.
        self.is_ordinary = scenario is None
        written = os.fspath(scenario or option.orrery_scenario or "")
        self.has_servers = bool(written)
        file, _, settings = written.partition("?")
        self.path = self.find(file, [self.folder if self.is_ordinary else own.parent, root])
        options = Options(self.config).shared()
        runner = [sys.executable, "-m", "orrery_sim._node", str(self.folder), self.test, str(self.source),
                  f"--rootdir={root}", *options, *(["-c", str(self.config.inipath)] if self.config.inipath else [])]
        workspace = override("clients.workspace", str(root)) if self.is_ordinary else ""
        self.settings = list(filter(None, [settings, workspace]))
        self.overrides = "?" + "&".join([*self.settings, override("clients.runner", runner)])
        self.reference = f"{self.path}{self.overrides}"
        if self.is_ordinary:
            options.append(f"--orrery-scenario={written}" if written else "--orrery-all")
        self.pytest = ["pytest", self.config.cwd_relative_nodeid(node_id), *options]
        self.replay = [*self.pytest, "--orrery-replay"]

    @staticmethod
    def of(item: pytest.Item) -> Subject:
        mark = item.get_closest_marker("orrery")
        return Subject(item, *mark.args, **mark.kwargs) if mark else Subject(item)

    def find(self, file: str, folders: list[Path]) -> Path:
        if not file:
            return self.folder / self.home / "tests.json5"
        for folder in folders:
            if (folder / file).is_file():
                return folder / file
        raise NoVerdict(f"there is no scenario {file} in " + " or ".join(dict.fromkeys(map(str, folders))))

    def prepare(self) -> Path:
        """Makes the folder in which Orrery runs."""
        make_home(self.folder / self.home)
        if not self.has_servers:
            options = dict(ALONE, folder=str(self.config.rootpath), programs={})
            system = {"protocol": "programs", "roles": {}, "options": options}
            self.path.write_text(json.dumps({"orrery": 1, "name": "tests", "system": system}))
        return self.folder / self.home

    @property
    def jobs(self) -> list[str]:
        jobs = self.config.option.orrery_jobs or (1 if hasattr(self.config, "workerinput") else None)
        return [f"--jobs={jobs}"] if jobs else []

    def search(self, tests: int = 1) -> list[str]:
        """The options of `fuzz` for fresh seeds."""
        seconds = self.config.option.orrery_for
        limits = [] if self.runs is None else [f"--runs={self.runs}"]
        limits += [f"--for={round(seconds * tests * 1000)}ms"] if seconds else []
        return [f"--seed-from={session_of(self.config).seed_from}", *limits, *self.jobs]

    def replay_of(self, seed: str) -> str:
        return command("replay  ", [*self.replay, seed])

    def repetition(self, runs: int) -> str:
        """For a campaign that has made so many runs."""
        return command("repeat  ", [*self.pytest, f"--orrery-runs={self.runs or runs + 1}",
                                    f"--orrery-seed-from={session_of(self.config).seed_from}"])
