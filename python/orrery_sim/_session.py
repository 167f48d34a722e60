"""The state that the plugin keeps on pytest's configuration and on its items.

The hooks in `plugin` and the modules that run a test both use it, so it imports no other module of this package.
"""
from __future__ import annotations

import os

import pytest

# The plugin keeps its state in attributes with the following names, since pytest 6 has no stash.
# On the configuration: the `Session`. A pytest that runs on a simulated node has none.
SESSION = "_orrery_session"
# On an item: its ID as it was collected, before pytest-xdist appends a group.
NODE_ID = "_orrery_node_id"
# On an item, and then on its report: text for the terminal summary.
NOTES = "_orrery_notes"
# On an item: its `Output` from a campaign that it shared with other tests, or None if it needs a campaign of its own.
SHARE = "_orrery_share"
# On an item: the settings with which pytest-timeout has started its timer.
TIMEOUT = "_orrery_timeout"

# A capsule file that begins with this text is collected as a test; the rest of the line names that test.
CAPSULE_HEAD = "// pytest: "


class Session:
    """What all tests of one pytest process share: the source of their seeds, and the stream for progress."""

    def __init__(self, config: pytest.Config) -> None:
        # Drawn here, so that the seeds are known however Orrery ends, and tests can share their boots.
        self.seed_from: str = config.option.orrery_seed_from or os.urandom(8).hex()
        self.is_worker = hasattr(config, "workerinput")
        self.repaints = not self.is_worker and os.isatty(1) and os.environ.get("TERM", "dumb") != "dumb"
        # A copy, since pytest captures the descriptor during a test.
        self.stream = os.dup(1 if self.repaints else 2)
        config.add_cleanup(lambda: os.close(self.stream))
        self.told: list[str] = []

    def write(self, text: str) -> None:
        os.write(self.stream, text.encode(errors="replace"))

    def tell(self, text: str) -> None:
        """Keeps a note about an interrupted test for the terminal summary, since pytest makes no report of it."""
        self.told.append(text)
        if self.is_worker:
            self.write(f"\n{text}\n")


def session_of(config: pytest.Config) -> Session:
    session: Session = getattr(config, SESSION)
    return session


def is_simulated(item: pytest.Item) -> bool:
    """Whether the plugin runs a test under seeds, which it never does in a pytest that is on a node already."""
    option = item.config.option
    is_asked = bool(option.orrery_all or option.orrery_scenario) and isinstance(item, pytest.Function)
    return (is_asked or item.get_closest_marker("orrery") is not None) and hasattr(item.config, SESSION)
