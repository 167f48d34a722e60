"""Offers the supervisor a sample of the places in the application at which CPython may switch threads.

Any Python code can lose the GIL, ours included. So callbacks run only where the program could have lost it too.
"""
from __future__ import annotations

import atexit
import itertools
import os
import sys
from _thread import get_ident
from functools import partial
from opcode import hasjabs, opname
from operator import attrgetter
# Bound now, since tests mock such names.
from posix import access, urandom
from sys import _getframe, getprofile, gettrace, setprofile, settrace

TYPE_CHECKING: bool = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any, Iterator

MINOR: int = sys.version_info[1]
FIRST_HITS: int = 12
FIRST_OFFERS: int = 10_000
HOT_HITS: int = 1_000
HIT_COST: int = 8  # In calls, of which tracing sees a bounded number.
THREAD_BUDGET: int = 50_000
BUSY_EVENTS: int = 16_384  # They natively take a few milliseconds.
FREE_PAUSES: int = 32  # The events before so many pauses after the start of a thread cost no budget.
RESUMABLE: int = 0x2a0  # The flags of generators and coroutines.
FOREIGN_STARTS: tuple[str, ...] = (os.path.dirname(os.__file__) + "/", "/orrery/", "<frozen ", "<orrery>")
FOREIGN_FOLDERS: set[str] = {"site-packages", "dist-packages", "_pytest", "pluggy", "coverage", "orrery_sim"}

state: int = int.from_bytes(urandom(8), "little")
budget: int = 600_000
events: int = 0
free_pauses: int = 0
offers: int = 0
starts: int = 0
threads: set[object] = set()  # A token for each but the first.
young: dict[int, int] = {}  # The hits that a new thread may still offer, however hot their sites are.
hits: dict[tuple[int, ...], int] = {}
calls: dict[int, int] = {}
own_files: dict[str, bool] = {}
watched: dict[int, tuple[CodeType, Any]] = {}  # By address, since the hash of code is slow.


def draw(bound: int) -> int:
    global state
    state = (state * 6364136223846793005 + 1442695040888963407) & 0xffff_ffff_ffff_ffff
    return (state >> 32) % bound


def is_own(code: CodeType) -> bool:
    path: str = code.co_filename
    if path not in own_files:
        own_files[path] = not path.startswith(FOREIGN_STARTS) and FOREIGN_FOLDERS.isdisjoint(path.split("/"))
    return own_files[path]


def own_frames() -> Iterator[FrameType]:
    frame: FrameType | None = _getframe().f_back
    while frame:
        if is_own(frame.f_code):
            yield frame
        frame = frame.f_back


def hit(frame: FrameType) -> int:
    """Returns how often the frame's place has been reached from its caller."""
    global budget, offers
    budget -= HIT_COST
    code, caller = frame.f_code, frame.f_back or frame
    site: tuple[int, ...] = (id(code), frame.f_lasti, id(caller.f_code), caller.f_lasti)
    hits[site] = count = hits.get(site, 0) + 1
    if young.get(get_ident()):
        young[get_ident()] -= 1
    elif draw(count) >= FIRST_HITS:
        return count
    offers += 1
    if draw(offers) < FIRST_OFFERS:
        name: str = getattr(code, "co_qualname", code.co_name).rpartition("<locals>.")[2]
        place: str = f"{name}|{code.co_filename.rpartition('/')[2]}|{frame.f_lineno or code.co_firstlineno}"
        access(b"/orrery/site/" + place.encode("utf-8", "replace"), 0)
    return count


def tires(frame: FrameType) -> bool:
    """Counts a hit inside a function; true if the rest of this call is too hot to watch."""
    return hit(frame) > HOT_HITS and draw(FIRST_HITS) == 0


def goes_on() -> bool:
    """Pays for one event, or else detaches until another thread starts."""
    global budget, events, free_pauses
    if threads and budget > 0:
        budget, events = budget - 1, events + 1
        if events % BUSY_EVENTS == 0 and access(b"/orrery/site/busy", 0) and free_pauses:
            budget, free_pauses = budget + BUSY_EVENTS, free_pauses - 1
        return True
    watcher.detach()
    return False


def enter(frame: FrameType) -> bool:
    """Returns whether to watch this call. The entry of a library counts for the line that calls it."""
    code, caller = frame.f_code, frame.f_back or frame
    key: int = id(code) ^ caller.f_lasti << 48
    calls[key] = count = calls.get(key, 0) + 1
    # The cheap way out for most calls of a hot function.
    if count > 255 and (count + (state >> 40)) % (count >> 7) and not young.get(get_ident()):
        return False
    own: bool = is_own(code)
    if not code.co_flags & RESUMABLE and (own or is_own(caller.f_code)):
        hit(frame if own else caller)
    return own


class Monitor:
    """From Python 3.12, where tools do not compete."""

    def __init__(self) -> None:
        self.api: Any = getattr(sys, "monitoring")
        # The other numbers are reserved for kinds of tools.
        self.tool: int = 3 if self.api.get_tool(4) else 4
        self.api.use_tool_id(self.tool, "orrery")
        self.api.register_callback(self.tool, self.api.events.PY_START, self.on_start)
        self.api.register_callback(self.tool, self.api.events.JUMP, self.on_jump)
        self.api.register_callback(self.tool, self.api.events.C_RETURN, self.on_return)

    def attach(self) -> None:
        self.api.set_events(self.tool, self.api.events.PY_START)
        for frame in own_frames():
            self.watch(frame.f_code)

    def detach(self) -> None:
        self.api.set_events(self.tool, 0)

    def watch(self, code: CodeType) -> None:
        self.api.set_local_events(self.tool, code, self.api.events.JUMP | self.api.events.CALL)

    def on_start(self, code: CodeType, offset: int) -> None:
        if goes_on() and enter(_getframe(1)):
            self.watch(code)

    def on_jump(self, code: CodeType, source: int, target: int) -> Any:
        return self.on_site(_getframe(1)) if opname[code.co_code[source]] == "JUMP_BACKWARD" else self.api.DISABLE

    def on_return(self, code: CodeType, offset: int, function: object, argument: object) -> None:
        self.on_site(_getframe(1))

    def on_site(self, frame: FrameType) -> None:
        if not goes_on() or tires(frame):
            self.api.set_local_events(self.tool, frame.f_code, 0)


# A call of it calls its next item.
Dispatcher: Any = type("Dispatcher", (map,), {"__call__": property(next)})
# It is called when its last reference goes.
Deferred: Any = type("Deferred", (partial,), {"__del__": partial.__call__})


def dispatcher(table: dict[Any, Any], by_steps: bool) -> Any:
    """A trace function that runs no Python code unless a table has the frame's offset, or its last two."""
    keys: Any = map(attrgetter("f_lasti"), map(_getframe, itertools.repeat(0)))
    ignore: Any = getattr((), "__init__")
    result: Any = Dispatcher(
        table.get, getattr(itertools, "pairwise")(keys) if by_steps else keys, itertools.repeat(ignore))
    result.table = table
    return result


def cell_guard(frame: FrameType) -> object:
    """After a trace function CPython writes old values back to closures, which would undo other threads' stores.

    The result reads them again when the trace function's variables go, after its last chance to lose the GIL.
    """
    code: CodeType = frame.f_code
    if (code.co_freevars or code.co_cellvars) and (MINOR < 11 or "locals" in code.co_names or "vars" in code.co_names):
        return Deferred(getattr, frame, "f_locals")
    return None


def switching_steps(code: CodeType) -> Iterator[tuple[int, int]]:
    """The offsets of two instructions between which Python 3.8 to 3.11 may switch."""
    kinds: tuple[str, ...] = ("CALL",) if MINOR > 9 else ("CALL_FU", "CALL_M", "INPLACE_", "BINARY_", "LOAD_ATTR")
    data: bytes = code.co_code
    start = argument = 0
    for offset in range(0, len(data), 2):
        name: str = opname[data[offset]]
        argument = argument << 8 | data[offset + 1]
        if name.startswith(kinds):
            yield start, offset + (10 if name == "CALL" else 2)
        elif "JUMP_BACKWARD" in name and "NO_INTERRUPT" not in name:
            yield start, offset + 2 - 2 * argument
        elif data[offset] in hasjabs and name.startswith(("JUMP_ABSOLUTE", "POP_JUMP")):
            target: int = argument * (2 if MINOR > 9 else 1)
            if target <= offset:
                yield start, target
        if name != "EXTENDED_ARG":
            start, argument = offset + 2, 0


class Tracer:
    """Up to Python 3.11. A thread that another tool traces is profiled instead, which shows only entries."""

    def __init__(self) -> None:
        self.trace: Any = self.on_call
        self.profile: Any = dispatcher(dict.fromkeys((-1,) if MINOR < 11 else (0, 2, 4), self.on_profile), False)
        vars(sys).update(settrace=self.give_way, gettrace=self.other_tracer)

    def other_tracer(self) -> Any:
        return None if gettrace() is self.trace else gettrace()

    def give_way(self, function: Any) -> None:
        if gettrace() is self.trace:
            if function is None:
                return
            self.detach()
            if getprofile() is None:
                setprofile(self.profile)
        settrace(function)

    def attach(self) -> None:
        if self.other_tracer() is None:
            for frame in own_frames():
                frame.f_trace = self.watch(frame)
            settrace(self.trace)
        elif getprofile() is None:
            setprofile(self.profile)

    def detach(self) -> None:
        if getprofile() is self.profile:
            setprofile(None)
        if gettrace() is self.trace:
            settrace(None)
            for frame in own_frames():
                self.leave(frame)

    def watch(self, frame: FrameType) -> Any:
        code: CodeType = frame.f_code
        if id(code) not in watched:
            table: dict[Any, Any] = {step if MINOR > 9 else step[1]: self.on_site for step in switching_steps(code)}
            watched[id(code)] = code, dispatcher(table, MINOR > 9)
        frame.f_trace_opcodes = True
        return watched[id(code)][1]

    def leave(self, frame: FrameType) -> None:
        frame.f_trace_opcodes = False
        if isinstance(frame.f_trace, Dispatcher):
            frame.f_trace = None

    def on_call(self, frame: FrameType, event: str, argument: object) -> Any:
        _ = cell_guard(frame)
        caller: Any = frame.f_back
        if MINOR == 11 and caller and type(caller.f_trace) is Dispatcher:
            # It does not switch after a call of Python code, during which the offset is that of the call's last cache.
            caller.f_trace.table.pop((caller.f_lasti - 8, caller.f_lasti + 2), None)
        return self.watch(frame) if goes_on() and enter(frame) else None

    def on_site(self, frame: FrameType, event: str, argument: object) -> None:
        _ = cell_guard(frame)
        if event in ("line", "opcode") and (not goes_on() or tires(frame)):
            self.leave(frame)

    def on_profile(self, frame: FrameType, event: str, argument: object) -> None:
        _ = cell_guard(frame)
        if event == "call" and goes_on():
            enter(frame)


watcher: Monitor | Tracer = Monitor() if MINOR >= 12 else Tracer()
os.register_at_fork(after_in_child=threads.clear)
atexit.register(watcher.detach)


def start_thread(start: Any, function: Any, /, *arguments: Any, **options: Any) -> Any:
    global budget, starts, free_pauses
    token: object = object()

    def run(*values: Any, **named: Any) -> None:
        young[get_ident()] = FIRST_HITS
        watcher.attach()
        try:
            function(*values, **named)
        finally:
            threads.discard(token)
            young.pop(get_ident(), None)

    if not threads:
        access(b"/orrery/site/", 0)  # This may be a fork.
    starts, free_pauses = starts + 1, FREE_PAUSES
    if draw(starts) < FIRST_HITS:
        budget = max(budget, THREAD_BUDGET)
    threads.add(token)
    watcher.attach()
    return start(run, *arguments, **options)
