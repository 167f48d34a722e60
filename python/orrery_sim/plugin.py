"""The pytest plugin: a test that is marked `orrery` runs as the test program of a scenario, once for each seed."""
from __future__ import annotations

import os
from typing import Any, Generator

import pytest

from .cluster import Cluster

# An attribute of an item, since pytest 6 has no stash.
NODE_ID = "_orrery_node_id"


def seed(text: str) -> str:
    return hex(int(text, 0))


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("orrery", "deterministic simulation")
    group.addoption("--orrery-seed", type=seed, metavar="SEED", help="Replay this seed; breakpoint() stops in it.")
    group.addoption("--orrery-runs", type=int, metavar="N", help="Make N runs of each test, whatever its mark says.")
    group.addoption("--orrery-seed-from", metavar="TEXT", help="Derive the seeds from a text, such as a commit hash.")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "orrery(scenario, runs=10): run the test in a simulated cluster, for each seed")


@pytest.fixture(scope="session")
def cluster() -> Cluster:
    """The simulated cluster of a test that is marked `orrery`."""
    return Cluster()


def is_simulated(item: pytest.Item) -> bool:
    return item.get_closest_marker("orrery") is not None and "ORRERY_CONTROL" not in os.environ


def pytest_itemcollected(item: pytest.Item) -> None:
    # pytest-xdist may append a group later.
    setattr(item, NODE_ID, item.nodeid)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    mark = item.get_closest_marker("orrery")
    if mark is None or not is_simulated(item):
        return
    from ._campaign import Campaign
    arguments, keywords = mark.args, mark.kwargs
    # Fixtures belong to the node, where the servers are.
    vars(item).update(
        setup=lambda: None, teardown=lambda: None,
        runtest=lambda: Campaign(item, getattr(item, NODE_ID, item.nodeid), *arguments, **keywords).run())


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if call.excinfo is None or not is_simulated(item):
        return
    from ._campaign import Finding, NoVerdict
    error = call.excinfo.value
    if isinstance(error, Exception) and not isinstance(error, Finding):
        # Only a finding is the failure that `xfail` expects.

        report.outcome = "failed"
        vars(report).pop("wasxfail", None)
    if isinstance(error, (Finding, NoVerdict)):
        report.longrepr = str(error)
        # `--pdb` has been served on the node.
        call.excinfo = None
