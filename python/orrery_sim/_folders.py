"""The folder `.orrery`, in which the plugin keeps the seeds and the runs of each test."""
from __future__ import annotations

import contextlib
from pathlib import Path


def make_home(home: Path) -> None:
    """Makes a test's folder `.orrery/pytest/NAME`, and a `.gitignore` for all of `.orrery` unless there is one."""
    home.mkdir(parents=True, exist_ok=True)
    with contextlib.suppress(OSError), open(home.parents[1] / ".gitignore", "x") as file:
        file.write("*\n")
