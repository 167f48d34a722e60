"""Tells Orrery when each test of pytest or unittest begins and ends; TestRecord.swift describes the records.

order.py loads it when a runner begins.
"""
import os
import sys
import time

TYPE_CHECKING: bool = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterator

CHANNEL: str = "/orrery/out/assertions.jsonl"
# Far more than Orrery keeps of a field, so that the cut splits no secret in the kept part.
LONGEST_FIELD: int = 2000


class Records:
    """The records of one run of a runner; it keeps the functions that it needs, since tests replace them by mocks."""

    def __init__(self, runner: str) -> None:
        self.head: str = f"\x1e{runner}\t{os.getpid()}\t"
        self.write: "Callable[[int, bytes], int]" = os.write
        self.close: "Callable[[int], None]" = os.close
        self.file: "int | None" = os.open(CHANNEL, os.O_WRONLY | os.O_APPEND)
        os.register_at_fork(after_in_child=self.mute)
        self.say("started", suite="overlapping")

    def mute(self) -> None:
        self.file = None

    def say(self, event: str, name: str = "", suite: str = "", place: str = "", message: str = "", kind: str = "",
            seconds: "float | None" = None) -> None:
        first, _, rest = message[:LONGEST_FIELD].strip().partition("\n")
        length: str = "" if seconds is None else str(round(seconds * 1e6))
        fields: "list[str]" = [event, "0", suite, name[:LONGEST_FIELD], place, first, kind, length, rest]
        line: str = "\t".join(field.replace("\t", " ").replace("\n", " ") for field in fields)
        try:
            if self.file is not None:
                self.write(self.file, f"{self.head}{line}\n".encode(errors="replace"))
        except OSError:
            self.mute()  # A test has closed the descriptor; Orrery then reads the runner's output.

    def end(self) -> None:
        self.say("ended")
        if self.file is not None:
            self.close(self.file)
        self.mute()


def class_name(kind: type) -> str:
    return kind.__qualname__ if kind.__module__ == "builtins" else f"{kind.__module__}.{kind.__qualname__}"


class PytestRun:
    """Turns the reports of pytest into records; under xdist, only the controller has one."""

    def __init__(self, config: "Any", name_of: "Callable[[str], str]") -> None:
        self.records: Records = Records("pytest")
        self.name_of: "Callable[[str], str]" = name_of
        self.root: str = str(config.rootdir)
        self.start: str = os.getcwd() + "/"
        # The seconds that each test without an outcome has taken so far.
        self.open: "dict[str, float]" = {}
        # The tests whose next start is no retry: one that each worker runs, or that a plugin wants to pass again.
        self.repeated: "set[str]" = set()
        self.is_on_each_worker: bool = config.getoption("dist", "") == "each"
        self.failed_subtests: "dict[str, Any]" = {}
        self.has_run: bool = False

    def begin(self, nodeid: str, location: "Any") -> None:
        place: str = "" if location[1] is None else f"{os.path.join(self.root, location[0])}:{location[1] + 1}"
        is_repeated: bool = nodeid in self.repeated
        (self.repeated.add if self.is_on_each_worker else self.repeated.discard)(nodeid)
        self.open[nodeid] = 0
        self.records.say("repeated" if is_repeated else "began", self.name_of(nodeid), place=os.path.normpath(place))

    def report(self, report: "Any") -> None:
        nodeid: str = report.nodeid
        if hasattr(report, "context"):
            if report.failed:
                self.failed_subtests.setdefault(nodeid, report)
        elif not (report.passed or report.failed or report.skipped):
            # Plugins report an attempt that is not the last with an outcome of their own, such as "rerun".
            self.failed_subtests.pop(nodeid, None)
            self.records.say("retried", self.name_of(nodeid), kind=getattr(report, "orrery_class", ""))
        elif report.passed and report.when == "setup":
            self.open[nodeid] = report.duration
            self.records.say("called")
        elif report.passed and report.when == "teardown":
            if self.open.pop(nodeid, None) is not None:
                self.records.say("withdrawn", self.name_of(nodeid))
        else:
            seconds: "float | None" = self.open.pop(nodeid) + report.duration if nodeid in self.open else None
            subtest: "Any" = self.failed_subtests.pop(nodeid, None)
            self.has_run = self.has_run or not report.skipped
            self.say(report if report.failed or subtest is None else subtest, seconds)

    def say(self, report: "Any", seconds: "float | None" = None) -> None:
        place: str = ""
        message: str = ""
        crash: "Any" = getattr(report.longrepr, "reprcrash", None)
        if report.failed and crash:
            path: str = str(crash.path)
            place = f"{path[len(self.start):] if path.startswith(self.start) else path}:{crash.lineno}"
            message = crash.message
        elif report.skipped and hasattr(report, "wasxfail"):
            reason: str = report.wasxfail.replace("reason: ", "", 1)
            message = "expected failure" + (f": {reason}" if reason else "")
        elif report.skipped and isinstance(report.longrepr, (tuple, list)):
            message = report.longrepr[2].replace("Skipped: ", "", 1)
        event: str = "failed" if report.failed else "skipped" if report.skipped else "passed"
        self.records.say(event, self.name_of(report.nodeid), place=place, message=message,
                         kind=getattr(report, "orrery_class", ""), seconds=seconds)

    def end(self) -> None:
        # A run that ends before any result is an empty suite, and no fault of its first test.
        for nodeid in [] if self.has_run else self.open:
            self.records.say("withdrawn", self.name_of(nodeid))
        self.records.end()


def follow_pytest(config: "Any", name_of: "Callable[[str], str]", attempt: "Callable[..., None]") -> "PytestRun | None":
    hookimpl: "Any" = sys.modules["_pytest.config"].hookimpl
    run: "PytestRun | None" = None if hasattr(config, "workerinput") else PytestRun(config, name_of)

    def note(report: "Any", call: "Any") -> None:
        # A worker of xdist sends the attributes of a report along.
        if call.excinfo is not None and report.failed:
            report.orrery_class = class_name(call.excinfo.type)
        if run and report.when == "call" and report.passed and not hasattr(report, "context"):
            run.repeated.add(report.nodeid)

    def record(action: "Callable[..., None]", *arguments: "Any") -> None:
        try:
            action(*arguments)
        except Exception:
            # An unknown release has changed what the records rest on. Without their end, Orrery reads the output.
            if run:
                run.records.mute()

    class Plugin:
        @hookimpl(hookwrapper=True, tryfirst=True)  # type: ignore[misc]
        def pytest_runtest_makereport(self, call: "Any") -> "Iterator[None]":
            made: "Any" = yield
            attempt(lambda: note(made.get_result(), call))

        @hookimpl(trylast=True)  # type: ignore[misc]
        def pytest_runtest_logstart(self, nodeid: str, location: "Any") -> None:
            if run:
                record(run.begin, nodeid, location)

        @hookimpl(trylast=True)  # type: ignore[misc]
        def pytest_runtest_logreport(self, report: "Any") -> None:
            if run:
                record(run.report, report)

        def pytest_collectreport(self, report: "Any") -> None:
            if run and not report.passed:
                record(run.say, report)

        @hookimpl(tryfirst=True)  # type: ignore[misc]
        def pytest_sessionfinish(self) -> None:
            if run:
                attempt(run.end)

    config.pluginmanager.register(Plugin(), "orrery-records")
    return run


class UnittestRun:
    """Turns the calls that a result of unittest gets into records."""

    def __init__(self, result: "Any", attempt: "Callable[..., None]") -> None:
        self.records: Records = Records("unittest")
        self.clock: "Callable[[], float]" = time.perf_counter
        self.start: "float | None" = None
        # The identity of the last test of each name, since another instance of a case is no retry.
        self.instances: "dict[str, int]" = {}
        self.result: Any = result
        # Django's parallel runner replays a test after it has ended.
        self.is_timed: bool = True
        self.listeners: "dict[str, Callable[..., None]]" = {
            "startTest": self.begin,
            "addSuccess": lambda test: self.say("passed", test),
            "addFailure": self.fail,
            "addError": self.fail,
            "addSubTest": lambda test, _, error: self.fail(test, error),
            "addSkip": lambda test, reason: self.say("skipped", getattr(test, "test_case", test), str(reason)),
            "addExpectedFailure": lambda test, _: self.say("skipped", test, "expected failure"),
            "addUnexpectedSuccess": lambda test: self.say("failed", test)}
        self.hidden: "dict[str, Any]" = {name: vars(result)[name] for name in self.listeners if name in vars(result)}
        for name, listener in self.listeners.items():
            setattr(result, name, self.followed(getattr(result, name), listener, attempt))

    @staticmethod
    def followed(method: "Any", listener: "Any", attempt: "Callable[..., None]") -> "Callable[..., Any]":
        def call(*arguments: "Any", **options: "Any") -> "Any":
            answer: "Any" = method(*arguments, **options)
            attempt(listener, *arguments, *options.values())
            return answer

        return call

    def begin(self, test: "Any") -> None:
        name: str = str(test)
        method: "Any" = getattr(type(test), getattr(test, "_testMethodName", ""), None)
        code: "Any" = getattr(sys.modules["inspect"].unwrap(method) if "inspect" in sys.modules else method,
                              "__code__", None)
        is_namesake: bool = self.instances.get(name, id(test)) != id(test)
        self.instances[name] = id(test)
        self.start = self.clock() if self.is_timed else None
        self.records.say("repeated" if is_namesake else "began", name,
                         place=f"{code.co_filename}:{code.co_firstlineno}" if code else "")

    def fail(self, test: "Any", error: "Any") -> None:
        if error is not None:
            kind: str = class_name(error[0])
            try:
                message: str = f"{kind}: {error[1]}"
            except Exception:
                message = kind
            self.say("failed", test, message, kind)

    def say(self, event: str, test: "Any", message: str = "", kind: str = "") -> None:
        is_timed: bool = str(test) in self.instances
        seconds: "float | None" = self.clock() - self.start if is_timed and self.start is not None else None
        self.records.say(event, str(test), message=message, kind=kind, seconds=seconds)

    def end(self) -> None:
        for name in self.listeners:
            delattr(self.result, name)
        vars(self.result).update(self.hidden)
        self.records.end()


def follow_unittest(suite: "Any", result: "Any", attempt: "Callable[..., None]") -> UnittestRun:
    """Raises unless the result is shown, since a program may run a suite as its work."""
    if result.stream.fileno() not in (1, 2):
        raise ValueError("the result is not shown")
    run: UnittestRun = UnittestRun(result, attempt)
    run.is_timed = not hasattr(suite, "subsuites")
    return run
