"""The state folder, usually `.orrery`, in which the plugin keeps the seeds and the runs of each test."""
from __future__ import annotations

import contextlib
import os
from pathlib import Path

STATE_VARIABLE: str = "ORRERY_STATE_DIR"


def state_folder(project: Path) -> Path:
    """Relative to the project if it lies there. A read-only project has it among the user's own state."""
    if os.environ.get(STATE_VARIABLE):
        return (project / os.environ[STATE_VARIABLE]).resolve()
    usual = (project / ".orrery").resolve()
    if os.access(next(path for path in [usual, *usual.parents] if path.exists()), os.W_OK):
        return usual if (project / ".orrery").is_symlink() else Path(".orrery")
    return Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state", "orrery", *usual.parts[1:])


def make_home(home: Path) -> None:
    """Makes a test's folder `STATE/pytest/NAME`, and a `.gitignore` for the state unless it has one, or other files."""
    state = home.parents[1]
    state.mkdir(parents=True, exist_ok=True)
    if state.name == ".orrery" or not any(state.iterdir()):
        with contextlib.suppress(OSError), open(state / ".gitignore", "x") as file:
            file.write("*\n")
    home.mkdir(parents=True, exist_ok=True)
