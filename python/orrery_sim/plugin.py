"""The pytest plugin: a test that is marked `orrery` runs as the test program of a scenario, once for each seed.

Every pytest loads this module, also on a node, so it imports the modules that run a test only when one needs them.
"""
from __future__ import annotations

import argparse
import os
import re
from pathlib import Path
from typing import Any, Generator

import pytest

from ._session import CAPSULE_HEAD, NODE_ID, NOTES, SESSION, TIMEOUT, Session, is_simulated, session_of
from .cluster import Cluster


def seed(text: str) -> str:
    if not 0 <= int(text, 0) < 1 << 64:
        raise ValueError(text)
    return hex(int(text, 0))


def count(text: str) -> int:
    if not text.isdigit() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"{text!r} is not a number from 1 on")
    return int(text)


def duration(text: str) -> float:
    parts = re.fullmatch(r"(\d+(?:\.\d+)?)([smh])", text)
    if not parts or float(parts[1]) < 0.001:
        raise argparse.ArgumentTypeError(f"{text!r} is not a duration such as 90s, 10m or 1h")
    return float(parts[1]) * {"s": 1, "m": 60, "h": 3600}[parts[2]]


def pytest_addoption(parser: pytest.Parser) -> None:
    add = parser.getgroup("orrery", "deterministic simulation").addoption
    add("--orrery-replay", type=seed, metavar="SEED", help="Replay this seed; breakpoint() stops in it.")
    add("--orrery-runs", type=count, metavar="N", help="Make N runs of each test, whatever its mark says.")
    add("--orrery-for", type=duration, metavar="DURATION", help="Give each test this much real time, such as 90s.")
    add("--orrery-jobs", type=count, metavar="N", help="Use N workers (default: one per core; under xdist, one).")
    add("--orrery-seed-from", metavar="TEXT", help="Derive the seeds from a text, such as a commit hash.")
    add("--orrery-capsule", action="store_true", help="Shrink each finding, and save it as a test to commit.")
    add("--orrery-all", action="store_true", help="Run unmarked tests under seeds too.")
    add("--orrery-scenario", metavar="FILE", help="The same, beside the servers of this scenario.")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "orrery(scenario, runs=10): run the test in a simulated cluster, for each seed")
    if "ORRERY_CONTROL" not in os.environ:
        setattr(config, SESSION, Session(config))


@pytest.fixture(scope="session")
def cluster() -> Cluster:
    """The simulated cluster of a test that is marked `orrery`."""
    return Cluster()


def lacks_its_cluster(item: pytest.Item) -> bool:
    """Whether a test with a scenario runs among all others, in the workspace of `orrery test`."""
    mark = item.get_closest_marker("orrery")
    return (mark is not None and bool(mark.args or "scenario" in mark.kwargs) and "ORRERY_WORKSPACE" in os.environ
            and not item.config.pluginmanager.has_plugin("orrery-node"))


def collect_capsule(file: Path, parent: pytest.Collector, **place: Any) -> pytest.Collector | None:
    if file.suffix != ".capsule" or not file.read_bytes().startswith(CAPSULE_HEAD.encode()):
        return None
    from ._capsule import CapsuleFile
    collector: pytest.Collector = CapsuleFile.from_parent(parent, **place)
    return collector


def collect_file_of_pytest_6(path: Any, parent: pytest.Collector) -> pytest.Collector | None:
    return collect_capsule(Path(path), parent, fspath=path)


def collect_file(file_path: Path, parent: pytest.Collector) -> pytest.Collector | None:
    return collect_capsule(file_path, parent, path=file_path)


pytest_collect_file = collect_file_of_pytest_6 if pytest.__version__.startswith("6.") else collect_file


def pytest_itemcollected(item: pytest.Item) -> None:
    # pytest-xdist may append a group later.
    setattr(item, NODE_ID, item.nodeid)
    if lacks_its_cluster(item):
        item.add_marker(pytest.mark.skip(reason="it needs its own cluster; run it with plain pytest"))


@pytest.hookimpl(optionalhook=True, tryfirst=True)
def pytest_timeout_set_timer(item: pytest.Item, settings: object) -> None:
    setattr(item, TIMEOUT, settings)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    if not is_simulated(item):
        return
    from ._campaign import Campaign
    from ._subject import Subject
    # Fixtures belong to the node, where the servers are.
    vars(item).update(setup=lambda: None, teardown=lambda: None, runtest=lambda: Campaign(Subject.of(item)).run())


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if hasattr(item, NOTES):
        # A report also comes from a worker of pytest-xdist.
        setattr(report, NOTES, vars(item).pop(NOTES))
    if call.excinfo is None or not is_simulated(item):
        return
    from ._program import Finding, NoVerdict
    error = call.excinfo.value
    if isinstance(error, Exception) and not isinstance(error, Finding):
        # Only a finding is the failure that `xfail` expects.
        report.outcome = "failed"
        vars(report).pop("wasxfail", None)
    if report.skipped and isinstance(report.longrepr, tuple) and call.when == "call":
        # The test has skipped itself, not the plugin.
        report.longrepr = (str(item.reportinfo()[0]), (item.location[1] or 0) + 1, report.longrepr[2])
    if isinstance(error, (Finding, NoVerdict)):
        report.longrepr = str(error)
        # `--pdb` has been served on the node.
        call.excinfo = None


def pytest_terminal_summary(terminalreporter: Any, config: pytest.Config) -> None:
    reports = [report for reports in terminalreporter.stats.values() for report in reports]
    notes = [getattr(report, NOTES) for report in reports if hasattr(report, NOTES)]
    notes += session_of(config).told if hasattr(config, SESSION) else []
    if notes:
        terminalreporter.section("orrery")
        terminalreporter.write_line("\n\n".join(notes))
