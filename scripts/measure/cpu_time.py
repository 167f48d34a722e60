"""The CPU time of all that this process has started, whether it still runs or not."""
import ctypes
import os
from pathlib import Path

SET_CHILD_SUBREAPER: int = 36


def adopt_orphans() -> None:
    """Keeps orphans among the descendants. They are never reaped, so their time stays readable."""
    ctypes.CDLL(None).prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def cpu_seconds() -> float:
    """Sums over all descendants; the time of one that has ended has gone to its parent."""
    children: dict[int, list[tuple[int, int]]] = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        try:
            fields = Path("/proc", name, "stat").read_bytes().rpartition(b")")[2].split()
            children.setdefault(int(fields[1]), []).append((int(name), sum(map(int, fields[11:15]))))
        except (OSError, IndexError):
            continue
    family = list(children.get(os.getpid(), []))
    for process, _ in family:
        family += children.get(process, [])
    own: os.times_result = os.times()
    return own.children_user + own.children_system + sum(ticks for _, ticks in family) / os.sysconf("SC_CLK_TCK")
