"""Fits text into 80 columns, so that a terminal breaks no seed and no signature."""
from __future__ import annotations

import shlex
import textwrap
from typing import Iterable

WIDTH = 80


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}{'' if count == 1 else 's'}"


def wrap(line: str, label: str = "") -> str:
    indent = " " * (len(label) + len(line) - len(line.lstrip()))
    return textwrap.fill(label + line, WIDTH, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)


def command(label: str, words: Iterable[str]) -> str:
    """A command that a shell takes as it stands, continued with backslashes."""
    lines, indent = [label.rstrip()], " " * (len(label) + 2)
    for place, word in enumerate(words):
        quoted = shlex.quote(word)
        if place == 0:
            lines = [label + quoted]
        elif len(lines[-1]) + len(quoted) + 3 <= WIDTH:
            lines[-1] += " " + quoted
        else:
            # An option stays with its value.
            head, _, last = lines[-1].rpartition(" ")
            moves = last == "--orrery-replay"
            lines[-1] = (head if moves else lines[-1]) + " \\"
            lines += _pieces(word, indent + last + " " if moves else indent)
    return "\n".join(lines)


def _pieces(word: str, line: str) -> list[str]:
    """A word that no line can hold goes on in the first column, where the shell joins it."""
    lines, piece = [], ""
    for character in word:
        if len(line + shlex.quote(piece + character)) + 2 > WIDTH:
            lines.append(line + shlex.quote(piece) + "\\")
            line, piece = "", ""
        piece += character
    return [*lines, line + shlex.quote(piece)]


def fit(text: str, replay: list[str]) -> str:
    """Wraps the long lines of Orrery's text, in which the words `replay` and a seed may end a line."""
    def fitted(line: str) -> str:
        label, found, seed = line.partition(shlex.join(replay))
        if not found:
            return wrap(line)
        if len(label) > WIDTH // 4:
            return wrap(label) + "\n" + command("  ", [*replay, *seed.split()])
        return command(label, [*replay, *seed.split()])
    return "\n".join(line if len(line) <= WIDTH else fitted(line) for line in text.split("\n"))
