"""Chooses which of pytest's command-line options the pytest on a node gets too."""
from __future__ import annotations

import itertools
import os
import re
import shlex

import pytest

# Their options choose, distribute, time or report tests, which the outer pytest does.
OUTER_GROUPS = {"general", "terminal reporting", "collect", "debugconfig", "xdist", "cov", "timeout", "orrery",
                "rerunfailures"}
SHARED_OPTIONS = {"-p", "-o", "--import-mode", "--assert", "--tb", "--showlocals", "--confcutdir", "--noconftest"}
OPTION_NAME = re.compile(r"-[A-Za-z]|--[^ =]+(?==|$)")


class Options:
    """A plugin, since only the hook `pytest_addoption` hands out the parser; pytest calls it upon registration."""

    def __init__(self, config: pytest.Config) -> None:
        words = [*config.getini("addopts"), *shlex.split(os.environ.get("PYTEST_ADDOPTS", "")),
                 *map(str, config.invocation_params.args)]
        self.words = list(itertools.takewhile(lambda word: word != "--", words))
        config.pluginmanager.register(self)
        config.pluginmanager.unregister(self)

    def pytest_addoption(self, parser: pytest.Parser) -> None:
        self.parser = parser

    def shared(self) -> list[str]:
        """The user's options that may matter to the test itself, such as those of a conftest.py, with their values."""
        outer = {name for group in OUTER_GROUPS for option in self.parser.getgroup(group).options
                 if SHARED_OPTIONS.isdisjoint(option.names()) for name in option.names()}
        shared = []
        for place, word in enumerate(self.words):
            if (name := OPTION_NAME.match(word)) and name[0] not in outer:
                following = list(itertools.takewhile(lambda each: not OPTION_NAME.match(each), self.words[place + 1:]))
                paths = self.count_paths(word, *following) - self.count_paths()
                shared += [word, *following[:max(0, len(following) - paths)]]
        return shared

    def count_paths(self, *more: str) -> int:
        """How many words belong to no option. The whole line is parsed, since an option may be required."""
        known, unknown = self.parser.parse_known_and_unknown_args([*self.words, *more])
        return len(known.file_or_dir) + len(unknown)
