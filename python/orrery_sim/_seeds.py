"""The seeds with which a test has failed; they are tried before fresh ones.

An edit can move a seed's run, so a seed that passes proves no fix. It is kept until the test has passed so many fresh
seeds that its bug would have shown again.
"""
from __future__ import annotations

import contextlib
import json
from pathlib import Path
from typing import Any

from ._folders import make_home

MOST_KEPT = 5


def runs_needed(failed: int, runs: int, least: int) -> int:
    """How many seeds, up to 200, a bug with this record passes with a probability of 1 %, by Laplace's rule."""
    risk, needed = 1.0, 0
    while needed < 200 and (needed < least or risk > 0.01):
        risk *= 1 - (failed + 1) / (runs + needed + 2)
        needed += 1
    return needed


class FailingSeeds:
    def __init__(self, path: Path) -> None:
        self.path = path
        # The latest first. `clean` has the runs for each `--orrery-seed-from`, so that repeated seeds count once.
        self.entries: list[dict[str, Any]] = []
        with contextlib.suppress(OSError, ValueError, LookupError, TypeError, AttributeError):
            self.entries = [
                {"seed": hex(int(each["seed"], 0)), "found_after": max(1, int(each["found_after"])),
                 "clean": {text: int(runs) for text, runs in each["clean"].items()}}
                for each in json.loads(path.read_text())]

    @property
    def all(self) -> list[str]:
        return [entry["seed"] for entry in self.entries]

    def add(self, seed: str, found_after: int) -> None:
        seed = hex(int(seed, 0))
        found_after = next((each["found_after"] for each in self.entries if each["seed"] == seed), max(1, found_after))
        others = [each for each in self.entries if each["seed"] != seed]
        self.save([{"seed": seed, "found_after": found_after, "clean": {}}, *others][:MOST_KEPT])

    def count_clean(self, runs: int, seed_from: str) -> list[tuple[str, int, int]]:
        """Takes in a campaign that passed; returns each seed that stays, with the clean runs that it has and needs."""
        kept, standings = [], []
        for entry in self.entries:
            entry["clean"][seed_from] = max(runs, entry["clean"].get(seed_from, 0))
            clean, needed = sum(entry["clean"].values()), runs_needed(1, entry["found_after"], least=20)
            if clean < needed:
                kept.append(entry)
                standings.append((entry["seed"], clean, needed))
        self.save(kept)
        return standings

    def save(self, entries: list[dict[str, Any]]) -> None:
        self.entries = entries
        # The verdict stands even in a folder that cannot be written.
        with contextlib.suppress(OSError):
            if entries:
                make_home(self.path.parent)
                self.path.write_text(json.dumps(entries))
            else:
                self.path.unlink()
