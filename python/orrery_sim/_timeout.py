"""Adjusts the timer of pytest-timeout (2.1 or later) for work that is not that of one test."""
from __future__ import annotations

import contextlib
from typing import Iterator

import pytest

from ._session import TIMEOUT


@contextlib.contextmanager
def limit_times(factor: int, item: pytest.Item) -> Iterator[None]:
    """The work gets so many times the test's limit, or none for zero; afterwards that limit begins anew."""
    settings, hooks = getattr(item, TIMEOUT, None), item.config.pluginmanager.hook
    if settings:
        hooks.pytest_timeout_cancel_timer(item=item)
        if factor:
            hooks.pytest_timeout_set_timer(item=item, settings=settings._replace(timeout=settings.timeout * factor))
    try:
        yield
    finally:
        if settings:
            hooks.pytest_timeout_cancel_timer(item=item)
            hooks.pytest_timeout_set_timer(item=item, settings=settings)
