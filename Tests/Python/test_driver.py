"""The loop of orrery_sim.driver, in a process of its own with nothing else of the package."""
from __future__ import annotations

import json
import shutil
import subprocess
import sys
import textwrap
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).resolve().parents[2]
MODULE = ROOT / "python/orrery_sim/driver.py"


def exchange(folder: Path, source: str, *kinds: str) -> tuple[list[Any], str]:
    """The replies to init and to one request of each kind, and the driver's stderr if it has failed."""
    (folder / "orrery_sim").mkdir()
    shutil.copy(MODULE, folder / "orrery_sim")
    # The alarm ends a driver that does not flush its reply.
    prelude = "import signal\nsignal.alarm(60)\nfrom orrery_sim.driver import *\n"
    (folder / "driver.py").write_text(prelude + textwrap.dedent(source))
    requests: list[Any] = [{"type": "init", "workload": "set"}] + [{"type": kind} for kind in kinds]
    replies = []
    with subprocess.Popen([sys.executable, "-ES", "driver.py"], cwd=folder, text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as driver:
        assert driver.stdin and driver.stdout
        for number, request in enumerate(requests, 1):
            message = {"src": "c1", "dest": "n2", "body": {**request, "msg_id": number}}
            print(json.dumps(message), file=driver.stdin, flush=True)
            line = driver.stdout.readline()
            if not line:
                break
            reply = json.loads(line)
            assert (reply["src"], reply["dest"], reply["body"].pop("in_reply_to")) == ("n2", "c1", number)
            replies.append(reply["body"])
        errors = driver.communicate()[1]
    return replies, errors if driver.returncode else ""


@pytest.mark.parametrize("statement, reply", [
    ("pass", {"type": "read_ok"}),
    ("request.clear()", {"type": "read_ok"}),
    ("return {'value': workload()}", {"type": "read_ok", "value": "set"}),
    ("return {'type': 'error', 'code': 22}", {"type": "error", "code": 22}),
    ("raise Failure(EMPTY)", {"type": "error", "code": 20}),
    ("raise Failure(TIMEOUT, 'two\\nlines')", {"type": "error", "code": 0, "text": "two\nlines"}),
    ("raise ConnectionRefusedError('shut')", {"type": "error", "code": 11, "text": "shut"}),
    ("raise TimeoutError", {"type": "error", "code": 13, "text": "TimeoutError()"}),
])
def test_outcome_becomes_reply(tmp_path: Path, statement: str, reply: Any) -> None:
    assert exchange(tmp_path, f"""
        def perform(request):
            with errors_as(CRASH, Exception), errors_as(UNAVAILABLE, KeyError, ConnectionRefusedError):
                {statement}
        serve(perform)
        """, "read", "read") == ([{"type": "init_ok"}, reply, reply], "")


def test_outer_block_cannot_make_a_failure_definite(tmp_path: Path) -> None:
    replies, _ = exchange(tmp_path, """
        cleaned = []
        def perform(request):
            with errors_as(ABORT, Exception, then=lambda: cleaned.append("outer")):
                with errors_as(CRASH, OSError, then=lambda: cleaned.append("inner")):
                    if request["type"] == "add":
                        raise OSError("reset")
            return {"value": cleaned}
        serve(perform)
        """, "add", "read")
    assert replies[1:] == [{"type": "error", "code": 13, "text": "reset"}, {"type": "read_ok", "value": ["inner"]}]


def test_unexpected_exception_ends_the_driver(tmp_path: Path) -> None:
    replies, errors = exchange(tmp_path, """
        def perform(request):
            with errors_as(CRASH, OSError):
                return request["typo"]
        serve(perform)
        """, "read")
    assert replies == [{"type": "init_ok"}] and "KeyError: 'typo'" in errors


def test_start_knows_the_workload_and_may_fail(tmp_path: Path) -> None:
    assert exchange(tmp_path, """
        def start():
            raise Failure(NOT_SUPPORTED, workload())
        serve(print, start=start)
        """) == ([{"type": "error", "code": 10, "text": "set"}], "")


def test_workload_is_unknown_before_serve(tmp_path: Path) -> None:
    assert "known only in the functions that serve calls" in exchange(tmp_path, "input(); workload()")[1]


def test_each_suite_with_a_driver_links_to_the_module() -> None:
    drivers = list(ROOT.glob("examples/servers/*/driver.py"))
    assert drivers
    for driver in drivers:
        assert (driver.parent / "orrery_sim/driver.py").resolve() == MODULE


def test_filler_has_its_size_and_reads_back(tmp_path):
    replies, errors = exchange(tmp_path, """
        import re, zlib
        assert padding({"type": "read"}) == ""
        for size in (0, 1, 4, 5, 100_000):
            filler = padding({"value": 7, "padding": size})
            assert len(filler) == size and re.fullmatch("(_[A-Za-z]*)?", filler)
            assert filler == padding({"from": 7, "to": 8, "from_padding": size}, of="from")
            assert unpadded(f"7{filler}") == unpadded(f"7{filler}".encode()) == 7
        assert len(zlib.compress(filler.encode())) > 70_000 and filler != padding({"value": 8, "padding": size})
        serve(print)
        """)
    assert (replies, errors) == ([{"type": "init_ok"}], "")


def test_damaged_filler_is_reported(tmp_path):
    replies, errors = exchange(tmp_path, """
        whole = "7" + padding({"value": 7, "padding": 900})
        stored = {"cut": whole[:512], "changed": whole[:-1] + whole[-1].swapcase(),
                  "zeros": b"7" + bytes(3), "empty": ""}
        def perform(request):
            with errors_as(CRASH, Exception):
                return {"value": unpadded(stored[request["type"]])}
        serve(perform)
        """, "cut", "changed", "zeros", "empty")
    assert ([reply["type"] for reply in replies[1:]], errors) == (["corrupt"] * 4, "")


@pytest.mark.parametrize("stored, reply", [
    ("text", {"type": "read_ok", "value": 10001}),
    ("text.encode()", {"type": "read_ok", "value": 10001}),
    ("text.replace('10001', '10002')", {"type": "corrupt"}),
    ("text[:-1]", {"type": "corrupt"}),
    ("text[1:]", {"type": "corrupt"}),
])
def test_a_labelled_value_is_checked_when_it_is_read_back(tmp_path: Path, stored: str, reply: Any) -> None:
    replies, _ = exchange(tmp_path, f"""
        text = labelled({{"value": 10001, "padding": 20}})
        serve(lambda request: {{"value": unlabelled({stored})}})
        """, "read")
    replies[1].pop("text", None)
    assert replies[1] == reply
