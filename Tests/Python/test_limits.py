"""The table of limits: each row leaves a run undecided, and the advice that it prints leads to a pass."""
import json
import re
from pathlib import Path

import pytest

PATH = "/usr/bin:/bin"
MANUAL = Path(__file__).resolve().parents[2] / "docs/reference/commands.md"
# The virtual clock hardly moves while a program computes, so these count laps of about 10 ms each.
LAPS = "import os\nfor lap in range({}):\n    sum(range(500_000)); os.write(2, b'lap\\n')\n"
BUFFERS = """
import socket
listener, kept = socket.create_server(("127.0.0.1", 7000)), []
for _ in range(48):
    kept.append(socket.create_connection(("127.0.0.1", 7000)))
    kept.append(listener.accept()[0])
    kept[-2].sendall(bytes(50_000))
__import__("time").sleep(1)
"""
# For each row: a low value, and a healthy program that needs more.
CASES = {
    "real-time": ("1s", LAPS.format(600)),
    "run-memory": ("8MiB", LAPS.format(100)),
    "events": ("100", "import time\nfor _ in range(200): time.sleep(1)"),
    "test-time": ("10m", "import time\nfor _ in range(1500): time.sleep(1)"),
    "spin": ("100ms", "sum(range(100_000_000))"),
    "memory": ("32MiB", "kept = b'x' * (64 << 20); __import__('time').sleep(1)"),
    "output": ("1MiB", "print('line\\n' * 2000)"),
    "threads": ("8", "import threading, time\nfor _ in range(20): threading.Timer(1, int).start()"),
    "descriptors": ("32", "kept = [open('suite.py') for _ in range(64)]"),
    "tmp": ("1MiB", "open('/tmp/archive', 'wb').write(bytes(2 << 20))"),
    "files": ("4MiB", "open('archive', 'wb').write(bytes(8 << 20))"),
    "disk": ("1MiB", "open('/node/archive', 'wb').write(bytes(2 << 20))"),
    "buffers": ("1MiB", BUFFERS),
}
# The machine decides how much time and memory a run takes, so these may need the advice more than once.
MEASURED = {"real-time", "run-memory", "spin"}


def run(lab, program, options, code, runs="--runs 1 --seed 1"):
    lab.write("suite.py", program)
    return lab.orrery(f"test --jobs 1 {runs} {options} -- python3 suite.py", code, PATH=PATH)


def test_every_row_has_a_case_and_a_line_in_the_manual(lab):
    names = re.search(r"one of ([a-z, -]+) See:", lab.orrery("test --limit xxxxxxxxxx=1 -- true", 64))
    rows = names[1].split(", ")
    assert rows == list(CASES)
    section = MANUAL.read_text().partition("\n## Limits\n")[2]
    assert re.findall(r"(?m)^\| `([a-z-]+)` \|", section) == rows


@pytest.mark.slow
@pytest.mark.parametrize("name", CASES)
def test_a_limit_is_undecided_and_its_advice_leads_to_a_pass(lab, name):
    value, program = CASES[name]
    options = f"--limit {name}={value}"
    text = run(lab, program, options, 2)
    for _ in range(4 if name in MEASURED else 1):
        assert "reached Orrery's limit of" in text
        options += " " + re.search(rf"raise it with (--limit {name}=\w+)", text)[1]
        try:
            run(lab, program, options, 0)
            return
        except AssertionError as error:
            text = str(error)
    pytest.fail(text)


def test_the_caveat_is_typed_and_there_is_no_finding(lab):
    text = run(lab, CASES["tmp"][1], "--json --limit tmp=1MiB", 2)
    assert '"kind":"limit-reached"' in text and '"signature"' not in text
    assert lab.records(text)[0]["run_limits"] == ["--limit tmp=1MiB"]


def test_a_failure_before_the_limit_stays_and_its_replay_has_the_limit(lab):
    program = ("print('1..2\\nnot ok 1 - early', flush=True)\n"
               "try: open('/tmp/archive', 'wb').write(bytes(2 << 20))\n"
               "except OSError: print('not ok 2 - late'); raise SystemExit(1)\n")
    text = run(lab, program, "--limit tmp=1MiB", 1)
    assert re.search(r"orrery test --limit tmp=1MiB .*--replay", text)
    assert "1 failed, 1 undecided" in text and "undecided late" in text


def test_a_limit_leaves_the_signatures_of_findings_alone(lab):
    texts = [run(lab, "raise SystemExit(1)", f"--json {limit}", 1) for limit in ("", "--limit tmp=1GiB")]
    assert len({re.search(r'"signature":"(F-\w+)"', text)[1] for text in texts}) == 1


@pytest.mark.parametrize("program", [
    "import resource\nresource.setrlimit(resource.RLIMIT_NOFILE, (20, 20))\n" + CASES["descriptors"][1],
    "import threading; threading.Event().wait()",
    "import os; os.read(os.pipe()[0], 1)",
], ids=["own-limit", "deadlock", "endless-wait"])
@pytest.mark.slow
def test_what_is_the_programs_own_stays_a_finding(lab, program):
    assert "Orrery's limit" not in run(lab, program, "", 1)


def test_tests_that_pass_despite_a_limit_pass(lab):
    run(lab, "try: " + CASES["descriptors"][1] + "\nexcept OSError: pass", "--limit descriptors=32", 0)


@pytest.mark.parametrize("limit, work", [
    ("output=1MiB", "print('line\\n' * 600)"),
    ("test-time=10m", "time.sleep(400)"),
    pytest.param("real-time=2s", "sum(range(30_000_000))", marks=pytest.mark.slow),
])
def test_the_end_of_a_test_is_progress(lab, limit, work):
    program = f"import time\nprint('1..16')\nfor n in range(1, 17):\n    {work}; print('ok', n, '- t', n, flush=True)"
    run(lab, program, f"--limit {limit}", 0)


def test_the_advice_allows_for_a_long_sleep(lab):
    program = "import time; time.sleep(86_400)"
    run(lab, program, re.search(r"--limit test-time=\w+", run(lab, program, "", 2))[0], 0)


@pytest.mark.parametrize("options, role, limit, code", [
    ({}, {}, "disk=1MiB", 2), ({"disk_mib": 1}, {}, "tmp=1GiB", 1), ({"disk_mib": 1}, {}, "disk=4MiB", 0),
    ({}, {}, "descriptors=32", 2), ({}, {"descriptors": 32}, "tmp=1GiB", 1),
])
def test_a_server_is_blamed_only_on_the_machine_that_its_scenario_describes(lab, options, role, limit, code):
    server = ("import time; time.sleep(3)\nkept = [open('/etc/hosts') for _ in range(64)]\n"
              "with open('data', 'wb') as f: f.write(bytes(2 << 20))\ntime.sleep(1000)")
    programs = {"db": {"command": ["python3", "-c", server], **role}}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "clients": {"command": ["sleep", "5"]},
        "system": {"protocol": "programs", "roles": {"db": 1}, "options": {"programs": programs, **options}}}))
    text = lab.orrery(f"run s.json5 --allow-scenario --no-story --limit {limit}", code, PATH=PATH)
    assert ("raise it with --limit" in text) == (code == 2)


@pytest.mark.parametrize("setting, message", [
    ("tmp", "must be NAME=VALUE"), ("tpm=1GiB", "has no limit"), ("tmp=4", "tmp must lie between 1MiB and"),
    ("spin=5", "needs a unit"), ("threads=0", "must lie between 1 and"),
])
def test_mistakes_are_explained(lab, setting, message):
    assert message in lab.orrery(f"test --limit {setting} -- true", 64)
