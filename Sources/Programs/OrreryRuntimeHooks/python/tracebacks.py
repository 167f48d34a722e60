"""Lets pytest remember where the statements of a traceback end, which changes no report.

For each frame of each failure, pytest parses and walks the frame's whole file. Under faults most tests fail, and in
the same few lines of a client library, so that would take most of a run's time. order.py loads it with pytest.
"""
TYPE_CHECKING: bool = False
if TYPE_CHECKING:
    from typing import Any


def remember_statements(module: "Any") -> None:
    find: "Any" = module.getstatementrange_ast
    # By the line and the file's text. Syntax trees are not kept: they would slow the tests' garbage collections.
    ranges: "dict[int, tuple[int, ...]]" = {}

    def find_once(*arguments: "Any", **options: "Any") -> "Any":
        key: int = hash(tuple(map(str, arguments)))
        if key in ranges:
            return (options.get("astnode"), *ranges[key])
        found: "Any" = find(*arguments, **options)
        ranges[key] = found[1:]
        return found

    module.getstatementrange_ast = find_once
