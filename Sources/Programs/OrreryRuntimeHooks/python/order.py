"""Orders, selects and repeats the tests of pytest and unittest as the files of a suite plan say, and has them recorded.

It imports neither runner, and patches each when the program imports it.
"""
import os
import sys

TYPE_CHECKING: bool = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterator

FOLDER: str = globals()["FOLDER"]  # From entry.py.
HOOKS: str = globals()["HOOKS"]
# Only the control run gives these: where its records go, and what takes its hook out of the environment.
CHANNEL: "str | None" = globals().get("CHANNEL")
WITHDRAW: "Callable[[], None] | None" = globals().get("WITHDRAW")
# Set while a runner collects and runs, so that a runner that a test starts in another process is left alone.
NESTED: str = "ORRERY_IN_SUITE"
# The length at which Orrery clips the name of a test.
LONGEST_NAME: int = 200
# A power modulo a prime is a hash that needs no import.
EXPONENT: int = 65537
PRIME: int = 2 ** 61 - 1
# The markers of pytest with which a test relies on those above it in its file.
ORDERED_MARKERS: "tuple[str, ...]" = ("dependency", "incremental")
# The plugins of pytest that shuffle, and the options that give them a seed.
SHUFFLERS: "tuple[str, ...]" = ("randomly", "random_order")
SEED_OPTIONS: "tuple[str, ...]" = ("--randomly-seed", "--random-order-seed")


def planned(name: str) -> "list[str]":
    try:
        with open(f"{FOLDER}/{name}", encoding="utf-8", errors="replace", newline="\n") as file:
            return file.read().split("\n")[:-1]
    except OSError:
        return []


ORDER: str = "".join(planned("order"))
SELECTION: "set[str]" = {line.partition("\t")[2] for line in planned("selection")}
LAPS: int = int("".join(planned("laps")) or 1)
running: "list[object]" = []


def is_selected(*names: str) -> bool:
    return not SELECTION or any(
        (name[:LONGEST_NAME] + "..." if len(name) > LONGEST_NAME else name) in SELECTION for name in names)


def ordered(tests: "list[Any]", levels_of: "Callable[[Any], list[str]]") -> "list[Any]":
    """Sorts by each level of the tests' names, so that files and classes stay together, and equal names in order."""
    ranks: "dict[str, int]" = {}

    def key(test: "Any") -> "list[int]":
        path: str = ORDER
        found: "list[int]" = []
        for level in levels_of(test):
            path += " " + level
            if path not in ranks:
                number: int = int.from_bytes(path.encode(errors="replace"), "big")
                ranks[path] = -len(ranks) if ORDER == "reversed" else pow(number, EXPONENT, PRIME)
            found.append(ranks[path])
        return found

    return sorted(tests, key=key) if ORDER else tests


def enter(runner: object) -> bool:
    """Notes that a runner begins, and returns whether it is the outermost."""
    if running or NESTED in os.environ:
        return False
    running.append(runner)
    os.environ[NESTED] = "1"
    if WITHDRAW:
        WITHDRAW()
    return True


def leave() -> None:
    running.clear()
    os.environ.pop(NESTED, None)


def order_items(items: "list[Any]") -> None:
    kept: "set[str]" = {
        item.nodeid.partition("::")[0] for item in items
        if any(marker.name in ORDERED_MARKERS for marker in item.iter_markers())}

    def levels(item: "Any") -> "list[str]":
        path, _, rest = item.nodeid.partition("::")
        name, _, parameters = rest.partition("[")
        return [*path.split("/"), *([] if path in kept else [*name.split("::"), parameters])]

    items[:] = ordered(items, levels)


def name_of(nodeid: str, config: "Any") -> str:
    """The name that pytest prints, without the way from a node's working directory to `/scenario`."""
    path, separator, inner = nodeid.partition("::")
    root, start = str(config.rootdir), str(config.invocation_params.dir)
    name: str = nodeid if root == start else os.path.relpath(os.path.join(root, path), start) + separator + inner
    way, mount, rest = name.partition("/scenario/")
    return rest if mount and set(way.split("/")) <= {"", ".."} else name


def select_items(config: "Any", items: "list[Any]") -> None:
    kept: "list[Any]" = []
    dropped: "list[Any]" = []
    for item in items:
        (kept if is_selected(name_of(item.nodeid, config), item.nodeid) else dropped).append(item)
    items[:] = kept
    if dropped:
        config.hook.pytest_deselected(items=dropped)


def attempt(action: "Callable[..., None]", *arguments: "Any") -> None:
    try:
        action(*arguments)
    except Exception:
        pass  # An unknown release of a runner must run its tests all the same.


def hook(name: str) -> "dict[str, Any]":
    names: "dict[str, Any]" = {"__name__": "orrery", "LAPS": LAPS}
    with open(f"{HOOKS}/{name}.txt", "rb") as file:
        exec(compile(file.read(), "<orrery>", "exec"), names)
    if CHANNEL:
        names["CHANNEL"] = CHANNEL
    return names


def follow_pytest(config: "Any") -> None:
    run: "Any" = hook("records")["follow_pytest"](config, lambda nodeid: name_of(nodeid, config), attempt)
    if run and LAPS > 1:
        hook("laps")["repeat_in_pytest"](config, lambda nodeid: run.records.say("lap", name_of(nodeid, config)))


def follow_unittest(suite: "Any", result: "Any", ends: "list[Callable[[], None]]") -> None:
    run: "Any" = hook("records")["follow_unittest"](suite, result, attempt)
    ends.append(run.end)
    if LAPS > 1 and run.is_timed:
        hook("laps")["repeat_in_unittest"](suite, lambda name: run.records.say("lap", name))


def stop_shuffling(config: "Any") -> None:
    """A plugin that shuffles by a fresh seed would make an order look like chance, and no subset would repeat it."""
    words: "list[Any]" = [*config.invocation_params.args, *config.getini("addopts"), os.environ.get("PYTEST_ADDOPTS")]
    if any(option in str(word) for word in words for option in SEED_OPTIONS):
        return
    caller: "Any" = config.hook.pytest_collection_modifyitems
    for implementation in caller.get_hookimpls():
        if any(name in implementation.plugin_name.rpartition("/")[2].replace("-", "_") for name in SHUFFLERS):
            caller._remove_plugin(implementation.plugin)


def register_plugin(config: "Any") -> None:
    hookimpl: "Any" = sys.modules["_pytest.config"].hookimpl

    class Plugin:
        # It orders before all other plugins, so that theirs is the last word. It selects after them, so that a
        # subset keeps its order even under those that look at all tests.
        @hookimpl(hookwrapper=True, tryfirst=True)  # type: ignore[misc]
        def pytest_collection_modifyitems(self, items: "list[Any]") -> "Iterator[None]":
            if ORDER:
                attempt(order_items, items)
            yield
            if SELECTION:
                attempt(select_items, config, items)

    config.add_cleanup(leave)
    if not CHANNEL:
        attempt(stop_shuffling, config)
    config.pluginmanager.register(Plugin(), "orrery-order")


def patch_pytest(module: "Any") -> None:
    """The controller of xdist collects nothing, so each of its workers is an outermost runner too."""
    collect: "Any" = module.Session.perform_collect
    start: "Any" = module._main

    def main(config: "Any", session: "Any") -> "Any":
        if not running and NESTED not in os.environ:
            attempt(follow_pytest, config)
        return start(config, session)

    def perform_collect(session: "Any", *arguments: "Any", **options: "Any") -> "Any":
        if enter(session):
            attempt(register_plugin, session.config)
        return collect(session, *arguments, **options)

    module.Session.perform_collect = perform_collect
    module._main = main


def patch_tracebacks(module: "Any") -> None:
    hook("tracebacks")["remember_statements"](module)


def is_suite(test: "Any") -> bool:
    return isinstance(test, sys.modules["unittest.suite"].BaseTestSuite)


def flattened(suite: "Any") -> "Iterator[Any]":
    """The tests of a suite, among which a suite of a custom class stays whole, since it may prepare for its tests."""
    for test in suite._tests:
        if type(test) is sys.modules["unittest.suite"].TestSuite:
            yield from flattened(test)
        elif test is not None:
            yield test


def first_case(test: "Any") -> "Any":
    return first_case(next(flattened(test), None)) if is_suite(test) else test


def levels_of_case(test: "Any") -> "list[str]":
    kind: type = type(first_case(test))
    return [*kind.__module__.split("."), kind.__qualname__, *([] if is_suite(test) else [str(test)])]


def names_of_case(test: "Any") -> "list[str]":
    """The test's own name, and those under which the fixtures around it fail."""
    module: str = type(test).__module__
    places: "dict[str, str]" = {"Class": f"{module}.{type(test).__qualname__}", "Module": module}
    return [str(test), *(f"{verb}{kind} ({places[kind]})" for verb in ("setUp", "tearDown") for kind in places)]


def arranged(tests: "list[Any]") -> "list[Any]":
    django: "Any" = sys.modules.get("django.test") if "django.test.runner" in sys.modules else None
    if not django:
        tests = ordered(tests, levels_of_case)
    elif not any(word.partition("=")[0] in ("--shuffle", "--reverse", "-r") for word in sys.argv):
        # A TransactionTestCase empties the database, so Django runs every TestCase first.
        tests = sorted(ordered(tests, levels_of_case), key=lambda test: [
            not isinstance(first_case(test), kind) for kind in (django.TestCase, django.SimpleTestCase)])
    for suite in filter(is_suite, tests):
        arrange_suite(suite)
    return [test for test in tests if (test._tests if is_suite(test) else is_selected(*names_of_case(test)))]


def arrange_suite(suite: "Any") -> None:
    suite._tests = arranged(list(flattened(suite)))


def arrange_subsuites(suite: "Any") -> None:
    """Django's workers report a test by its position, so its main process must arrange their suites."""
    suite.subsuites = arranged(suite.subsuites)


def patch_run(kind: "Any", arrange: "Callable[[Any], None]") -> None:
    original: "Any" = kind.run

    def run(suite: "Any", *arguments: "Any", **options: "Any") -> "Any":
        if not enter(suite):
            return original(suite, *arguments, **options)
        ends: "list[Callable[[], None]]" = []
        try:
            if ORDER or SELECTION:
                attempt(arrange, suite)
            attempt(lambda: follow_unittest(suite, arguments[0], ends))
            return original(suite, *arguments, **options)
        finally:
            for end in ends:
                attempt(end)
            leave()

    kind.run = run


PATCHES: "dict[str, Callable[[Any], None]]" = {
    "_pytest.main": patch_pytest,
    "_pytest._code.code": patch_tracebacks,
    "unittest.suite": lambda module: patch_run(module.TestSuite, arrange_suite),
    "django.test.runner": lambda module: patch_run(module.ParallelTestSuite, arrange_subsuites)}


class Loader:
    """Stands in for a module's loader until the module is executed, and then patches it."""

    def __init__(self, loader: "Any") -> None:
        self.loader: Any = loader

    def __getattr__(self, name: str) -> "Any":
        return getattr(self.loader, name)

    def exec_module(self, module: "Any") -> None:
        module.__loader__ = module.__spec__.loader = self.loader
        self.loader.exec_module(module)
        attempt(PATCHES[module.__name__], module)


class Finder:
    def find_spec(self, name: str, path: "Any" = None, target: "Any" = None) -> "Any":
        for finder in sys.meta_path if name in PATCHES else []:
            if finder is not self and hasattr(finder, "find_spec"):
                spec: Any = finder.find_spec(name, path, target)
                if spec:
                    spec.loader = Loader(spec.loader) if hasattr(spec.loader, "exec_module") else spec.loader
                    return spec
        return None


if NESTED not in os.environ:
    sys.meta_path.insert(0, Finder())
    # A `.pth` file may have imported a runner already.
    for imported in PATCHES.keys() & sys.modules.keys():
        attempt(PATCHES[imported], sys.modules[imported])
