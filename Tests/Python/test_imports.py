"""The modules of orrery_sim import each other without a cycle."""
from __future__ import annotations

import ast
from pathlib import Path

import pytest

PACKAGE = Path(__file__).resolve().parents[2] / "python/orrery_sim"


def imported_modules(source: str, modules: set[str]) -> set[str]:
    """The modules of the package that a source imports anywhere, also in functions and under TYPE_CHECKING."""
    names: list[str] = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            base = ".".join(filter(None, [PACKAGE.name if node.level else "", node.module]))
            names += [f"{base}.{alias.name}" for alias in node.names]
    paths = [[*name.split("."), "__init__"] for name in names]
    return {path[1] if path[1] in modules else "__init__" for path in paths if path[0] == PACKAGE.name}


def tangled(sources: dict[str, str]) -> list[str]:
    """The modules that are in a cycle of imports, or import a module that is."""
    imports = {name: imported_modules(source, set(sources)) for name, source in sources.items()}
    while leaves := [name for name, others in imports.items() if others.isdisjoint(imports)]:
        for name in leaves:
            del imports[name]
    return sorted(imports)


def test_the_package_has_no_cycle_of_imports() -> None:
    sources = {path.stem: path.read_text() for path in PACKAGE.glob("*.py")}
    assert "_campaign" in imported_modules(sources["plugin"], set(sources))
    assert tangled(sources) == []


@pytest.mark.parametrize("source", [
    "from .a import name",
    "from . import a",
    "import orrery_sim.a",
    "from orrery_sim import a",
    "def later():\n    from .a import name",
    "if TYPE_CHECKING:\n    from .a import Name",
])
def test_a_cycle_is_seen_however_it_is_written(source: str) -> None:
    assert tangled({"a": "from . import b, c", "b": source, "c": "import os"}) == ["a", "b"]
