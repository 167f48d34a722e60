"""The test program: `python -m orrery_sim._node FOLDER NAME ARGUMENT...` runs one test of a file on a node."""
from __future__ import annotations

import os
import pdb
import sys
from typing import Any

from . import _console

# Imports and collection depend on what else lies in the project, which must not move a run.
_console.ask(_console.STOP_CLOCK)

import pytest  # noqa: E402


class OneTest:
    # pytest registers it under this name, by which the plugin knows that the cluster is this test's own.
    __name__ = "orrery-node"

    def __init__(self, name: str) -> None:
        self.name = name
        self.is_skipped = False

    @pytest.hookimpl(tryfirst=True)
    def pytest_configure(self, config: pytest.Config) -> None:
        # pytest-timeout's limits are meant in real time, which the outer pytest measures.
        if hasattr(config.option, "timeout_method"):
            config.option.timeout, config.option.session_timeout = 0, float("inf")

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        self.is_skipped |= report.skipped

    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        items[:] = [item for item in items if item.nodeid.partition("::")[2] == self.name]
        if not items and self.is_skipped:
            return
        if not items:
            raise pytest.UsageError(f"there is no test {self.name} on the node; give its parameters stable IDs")
        # The outer pytest applies these marks to the whole campaign.
        for node in items[0].listchain():
            node.own_markers[:] = [mark for mark in node.own_markers if mark.name not in ("xfail", "timeout")]

    def pytest_runtest_logstart(self) -> None:
        sys.breakpointhook = pdb.set_trace = _console.set_trace
        _console.ask(_console.START_CLOCK)
        # This call also resets what the vDSO has counted.
        os.sched_yield()

    def pytest_exception_interact(self, call: pytest.CallInfo[Any], report: pytest.TestReport) -> None:
        if call.excinfo:
            _console.post_mortem(report.longreprtext, call.excinfo.tb)


def main(folder: str, name: str, *arguments: str) -> int:
    os.chdir(folder)
    # As with `python -m pytest`, if that was what found the project's modules.
    sys.path.append(folder)
    own = ["-qs", "-rfEs", "-o", "addopts=", "--junitxml=/node/pytest.xml"]
    # Without its plugin the key is unknown, and the warning about that may be an error.
    if not any(word.endswith("no:cacheprovider") for word in arguments):
        own += ["-o", "cache_dir=/tmp/.pytest_cache"]
    return int(pytest.main([*arguments, *own], [OneTest(name)]))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
