"""Loads sites.py when the first thread starts, so that a program without threads pays nothing for it."""
import _thread
import posix

TYPE_CHECKING: bool = False
if TYPE_CHECKING:
    from typing import Any

SOURCE: bytes = globals()["SOURCE"]  # From entry.py.
sites: "dict[str, Any]" = {}


class Starter:
    """A class, since a function would become a method where a library keeps it as a class attribute."""

    def __init__(self, start: "Any") -> None:
        self.__wrapped__: Any = start
        self.__name__: str = start.__name__

    def __call__(self, *arguments: "Any", **options: "Any") -> "Any":
        if not sites:
            sites["__name__"] = "orrery"
            try:
                exec(compile(SOURCE, "<orrery>", "exec"), sites)
            except Exception:
                pass  # The thread must start all the same.
        if "start_thread" in sites and arguments and callable(arguments[0]):
            return sites["start_thread"](self.__wrapped__, *arguments, **options)
        return self.__wrapped__(*arguments, **options)


for name in ("start_new_thread", "start_joinable_thread"):
    if hasattr(_thread, name):
        setattr(_thread, name, Starter(getattr(_thread, name)))
posix.access(b"/orrery/site/", 0)
