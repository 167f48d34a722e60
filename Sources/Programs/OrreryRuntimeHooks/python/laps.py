"""Repeats each test of pytest or unittest, with its own fixtures, until it has made its laps or does not pass.

The runner and its plugins see one start and the outcome of the last lap. order.py loads it for a run with laps.
"""
import os
import sys

TYPE_CHECKING: bool = False
if TYPE_CHECKING:
    from typing import Any, Callable

LAPS: int = globals()["LAPS"]  # From order.py.
# The first release in which a session's state can be torn down for any next test.
OLDEST_PYTEST: int = 7
# Tests replace it by mocks.
urandom: "Callable[[int], bytes]" = os.urandom


def state_of_generator() -> object:
    generator: "Any" = getattr(sys.modules.get("random"), "_inst", None)
    return generator and generator.getstate()


def repeat(make_lap: "Callable[[], bool]", announce: "Callable[[], None]") -> None:
    state: object = state_of_generator()
    has_passed: bool = make_lap()
    if state_of_generator() != state:
        urandom(1)  # By this call Orrery sees that the test draws random numbers, and gives it more laps.
    for _ in range(LAPS - 1):
        if not has_passed:
            return
        announce()
        has_passed = make_lap()


def repeat_in_pytest(config: "Any", announce: "Callable[[str], None]") -> None:
    runner: "Any" = sys.modules["_pytest.runner"]
    if int(sys.modules["_pytest"].__version__.partition(".")[0]) < OLDEST_PYTEST:
        return

    class Plugin:
        @sys.modules["_pytest.config"].hookimpl(tryfirst=True)  # type: ignore[misc]
        def pytest_runtest_protocol(self, item: "Any", nextitem: "Any") -> bool:
            reports: "list[Any]" = []

            def make_lap() -> bool:
                if reports and getattr(item, "cls", None):
                    # A method gets a new instance of its class.
                    item._obj = None
                    vars(item).pop("_instance", None)
                item._report_sections.clear()
                # With the parent as the next item, only the test's own fixtures are torn down.
                reports[:] = runner.runtestprotocol(item, log=False, nextitem=item.parent)
                return all(report.passed for report in reports)

            item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
            repeat(make_lap, lambda: announce(item.nodeid))
            try:
                item.session._setupstate.teardown_exact(nextitem)
            except Exception:
                pass  # A fixture that tests share is judged by the runs without laps.
            for report in reports:
                item.ihook.pytest_runtest_logreport(report=report)
            item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)
            return True

    config.pluginmanager.register(Plugin(), "orrery-laps")


class Lap:
    """Stands in for a result of unittest, and keeps the outcomes that one lap reports."""

    failfast: bool = False

    def __init__(self) -> None:
        self.outcomes: "list[tuple[str, tuple[Any, ...]]]" = []

    def __getattr__(self, name: str) -> "Callable[..., None]":
        if name in ("startTest", "stopTest", "addDuration"):
            return lambda *_: None
        if name.startswith("add"):
            return lambda *arguments: self.outcomes.append((name, arguments))
        raise AttributeError(name)


class RepeatedCase:
    """Stands in for a test case in its suite, which prepares classes and modules by `__class__`."""

    def __init__(self, case: "Any", announce: "Callable[[str], None]") -> None:
        self.case: Any = case
        self.announce: "Callable[[str], None]" = announce

    __class__ = property(lambda self: type(self.case))  # type: ignore[assignment]

    def __getattr__(self, name: str) -> "Any":
        return getattr(self.case, name)

    def __call__(self, result: "Any") -> None:
        fresh: "dict[str, Any]" = dict(vars(self.case))
        lap: Lap = Lap()

        def make_lap() -> bool:
            self.case.__dict__ = dict(fresh)
            lap.outcomes.clear()
            self.case(lap)
            return any(name == "addSuccess" for name, _ in lap.outcomes)

        result.startTest(self.case)
        repeat(make_lap, lambda: self.announce(str(self.case)))
        for name, arguments in lap.outcomes:
            getattr(result, name)(*arguments)
        result.stopTest(self.case)


def repeat_in_unittest(suite: "Any", announce: "Callable[[str], None]") -> None:
    for index, test in enumerate(suite._tests):
        if isinstance(test, sys.modules["unittest.suite"].BaseTestSuite):
            repeat_in_unittest(test, announce)
        elif isinstance(test, sys.modules["unittest.case"].TestCase):
            suite._tests[index] = RepeatedCase(test, announce)
