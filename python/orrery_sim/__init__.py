"""Orrery for Python: the `cluster` of a test, a pytest plugin, and the loop of a driver.

PYTEST_DONT_REWRITE: a node imports this package before pytest starts, which would otherwise warn.
"""
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .cluster import Cluster, Command, ControlError, Fault

__all__ = ["Cluster", "Command", "ControlError", "Fault"]


def __getattr__(name: str) -> Any:
    # A driver starts in every run, and should not pay for an HTTP client.
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    from . import cluster
    return getattr(cluster, name)
