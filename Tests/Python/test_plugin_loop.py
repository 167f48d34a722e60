"""The plugin's everyday loop: progress, stored seeds, capsules, unmarked tests, shared boots, and pdb in servers."""
import json
import os
import pty
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import jsonschema
import pytest
from orrery_sim._program import program
from orrery_sim._text import command
from test_plugin import SERVER, run  # noqa: F401

SCHEMA = json.loads((Path(__file__).parents[2] / "docs/output.schema.json").read_text())
SEED = "0xfedcba9876543210"
MARKED = '@pytest.mark.orrery("shop.json5")\ndef test_a(): pass'
# Takes the place of orrery, and notes its arguments. The variable FAILS says which calls find something.
FAKE = """#!{python}
import json, os, re, sys, time
def record(kind, **fields): print(json.dumps(dict(fields, kind=kind)), flush=True)
line = " ".join(sys.argv)
print(line, file=open(os.environ["CALLS"], "a"), flush=True)
if "--console" in line:
    sys.exit(time.sleep(float(os.environ["AT_PROMPT"])))
if "WAITS" in os.environ:
    record("progress", runs=3, virtual_ns=21 * 10**9, failing_seeds=os.environ["WAITS"].split(),
           failures=["assert 2 == 1"])
    time.sleep(60)
if re.search(os.environ["FAILS"], line):
    record("finding", seed="{seed}", signature="F-12345678", property="test-passes")
    record("summary", runs=4, text="in shop?" + sys.argv[-1].partition("?")[2].replace(" ", "\\n  ") + " at last")
    sys.exit(1)
for path in re.findall(r"--junit=(\\S+)", line):
    open(path, "w").write('<testcase name="*"/>')
record("summary", runs=int(re.search(r"--runs=(\\d+)", line + "--runs=1")[1]), unknown=0)
"""


@pytest.fixture
def calls(lab, monkeypatch):
    """Returns the calls of the fake since the last look."""
    lab.write("fake", FAKE.format(python=sys.executable, seed=SEED))
    for name, value in {"ORRERY_PROGRAM": lab.folder / "fake", "CALLS": lab.folder / "calls", "FAILS": "^$"}.items():
        monkeypatch.setenv(name, str(value))

    def calls():
        lines = (lab.folder / "calls").read_text().splitlines()
        (lab.folder / "calls").unlink()
        return lines
    return calls


def outer_pytest(*options, **keywords):
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    # A shell's background job ignores SIGINT, and its children would inherit that.
    return subprocess.Popen([sys.executable, "-m", "pytest", *options], env={**variables, "TERM": "xterm"},
                            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL), **keywords)


@pytest.mark.slow
def test_a_failing_seed_goes_first_until_enough_fresh_ones_have_passed(run, calls, monkeypatch):  # noqa: F811
    monkeypatch.setenv("FAILS", "--seed-from=1 ")
    assert "= 1 failed" in run(MARKED) and len(calls()) == 1
    monkeypatch.setenv("FAILS", SEED)
    assert "= 1 failed" in run(MARKED, "--orrery-seed-from=2") and f"--seeds={SEED}..{SEED}" in calls()[0]
    monkeypatch.setenv("FAILS", "^$")
    for options in [], ["-n", "1"]:
        output = run(MARKED, *options)
        assert "= 1 passed" in output and "passed 10 of the 41 fresh seeds" in " ".join(output.split()), output
    assert "settle  pytest test_shop.py::test_a --orrery-runs=31" in output and len(calls()) == 4
    assert "settle" not in run(MARKED, "--orrery-seed-from=2", "--orrery-runs=31") and len(calls()) == 2
    run(MARKED, "--orrery-for=2m", "--orrery-jobs=3")
    [search] = calls()
    assert "--for=120000ms --jobs=3" in search and "--runs" not in search


def test_a_replay_runs_its_seed(run, calls):  # noqa: F811
    run(MARKED, "--orrery-replay=7")
    call = calls()[0]
    assert " run " in call and "0x7" in call, call


def test_lines_fit_and_their_commands_run(run, calls, monkeypatch):  # noqa: F811
    monkeypatch.setenv("FAILS", "fuzz")
    name = "test_" + "long_" * 14 + "name"
    output = run(MARKED.replace("test_a", name), "--flavour=a b", "-rN")
    lines = output[output.index("\nreplay") + 1:].splitlines()
    assert max(map(len, lines)) <= 80 and f"--orrery-replay {SEED}" in output and "F-12345678" in output, output
    assert "\nin shop at last\n" in output, output
    replay = re.search(r"^replay +((.*\\\n)*.*)", output, re.M)[1]
    assert words_of(replay) == ["pytest", f"test_shop.py::{name}", "--flavour=a b", "--orrery-replay", SEED]
    odd = ["pytest", "a.py::b[it's $odd " * 12 + "]", "-x"]
    assert words_of(command("", odd)) == odd and max(map(len, command("", odd).splitlines())) <= 80


def words_of(line):
    return subprocess.check_output(["sh", "-c", f"printf '%s\\n' {line}"], text=True).splitlines()


@pytest.mark.parametrize("found, words", [("", "no finding.\r\nrepeat "), (SEED, "a finding.\r\nreplay ")])
@pytest.mark.slow
def test_a_terminal_shows_progress_and_what_ctrl_c_has_ended(lab, calls, monkeypatch, found, words):
    lab.write("test_shop.py", "import pytest\n" + MARKED)
    lab.write("shop.json5", "{}")
    monkeypatch.setenv("WAITS", found)
    ours, theirs = pty.openpty()
    with outer_pytest(cwd=lab.folder, stdout=theirs, stderr=theirs) as child:
        os.close(theirs)
        screen = b""
        while f"3/10 runs  21.0 s virtual  {len(found.split())} finding".encode() not in screen:
            screen += os.read(ours, 999)
        child.send_signal(signal.SIGINT)
        while b"no tests ran" not in screen:
            screen += os.read(ours, 999)
    os.close(ours)
    assert f"test_a was interrupted after 3 runs (21.0 s virtual), with {words}" in screen.decode(), screen
    assert screen.decode().count(f"test_a fails with seed {found}: assert 2 == 1") == len(found.split())
    stored = [json.loads(path.read_text())[0]["seed"] for path in lab.folder.glob(".orrery/pytest/*/seeds.json")]
    assert stored == found.split()


@pytest.mark.slow
def test_a_timeout_counts_the_runs_and_not_the_prompt(run, calls, monkeypatch):  # noqa: F811
    monkeypatch.setenv("AT_PROMPT", "3")
    monkeypatch.setenv("WAITS", SEED)
    output = run(MARKED, "--timeout=2", "--orrery-replay=1")
    assert "= 1 failed" in output and "Timeout" in output and len(calls()) == 2, output


@pytest.mark.slow
def test_a_capsule_is_a_test_in_another_checkout(run, tmp_path, tmp_path_factory):  # noqa: F811
    output = run("""
@pytest.mark.orrery("shop.json5")
def test_loss(cluster, ask):
    ask("1")
    cluster.power_loss("db", lasts=1)
    cluster.wait_until_healed()
    assert ask() == "1"
""", "--orrery-replay=1", "--orrery-capsule", "--orrery-for=1s", "--orrery-jobs=1")
    assert "test_loss --orrery-replay 0x1" in (tmp_path / re.search("^report +(.*)", output, re.M)[1]).read_text()
    capsule = re.search("^capsule git add (.*)", output, re.M)[1]
    assert not re.search('"/', (tmp_path / capsule).read_text())
    other = tmp_path_factory.mktemp("checkout") / "elsewhere"
    shutil.copytree(tmp_path, other, ignore=shutil.ignore_patterns(".*", "__pycache__"))

    def verdict():
        with outer_pytest("capsules", "--orrery-runs=1", cwd=other, stdout=subprocess.PIPE, text=True) as child:
            return child.communicate()[0]
    assert f"FAILED {capsule}::test_loss" in (output := verdict()) and "unsynced" in output, output
    (other / "db.py").write_text(SERVER.replace("file.seek(0)", "file.seek(0); __import__('os').sync()"))
    assert "= 1 passed" in (output := verdict()) and "settle" not in output, output
    (other / capsule).write_text(re.sub(r'"(simulator|kernel)_revision": \d+,', "", (other / capsule).read_text()))
    assert "= 1 failed" in (output := verdict()) and "STALE" in output, output


@pytest.mark.slow
def test_unmarked_tests_run_under_seeds_as_from_the_shell(run, tmp_path, monkeypatch):  # noqa: F811
    monkeypatch.setenv("SHOP_COLOUR", "red")
    output = run("""
def test_plain():
    open("scratch", "w").close()
    assert os.environ["SHOP_COLOUR"] == "red" and os.environ["ORRERY_SEED"]
    time.sleep(20)
def test_skips(): pytest.skip("no printer")
""", "--orrery-all", "--orrery-runs=1", "-rs")
    assert "= 1 passed, 1 skipped" in output and "test_shop.py:7: on its node: no printer" in output, output
    assert not (tmp_path / "scratch").exists()
    output = run("def test_server(ask): assert ask('1') == '1'", "--orrery-scenario=shop.json5", "--orrery-runs=1")
    assert "= 1 passed" in output, output


def test_orrery_test_skips_a_test_that_has_a_scenario(lab):
    lab.write("test_shop.py", "import pytest\n" + MARKED.replace("pass", "assert False") + "\ndef test_b(): pass")
    output = lab.orrery(f"test --replay 1 -- {sys.executable} -m pytest")
    assert "1 passed, 1 skipped" in output and "it needs its own cluster" in output


@pytest.mark.slow
def test_tests_of_one_scenario_share_boots_and_replay_alone(run, lab, monkeypatch):  # noqa: F811
    lab.write("copier", f'#!/bin/bash\nset -o pipefail\n{program()} "$@" 2>>{lab.folder}/errors | '
              f'tee -a {lab.folder}/records')
    monkeypatch.setenv("ORRERY_PROGRAM", str(lab.folder / "copier"))
    monkeypatch.setenv("ORRERY_SNAPSHOTS", "log")
    mark = '@pytest.mark.orrery("shop.json5", runs=1)'
    tests = f"""
{mark}
def test_a(ask): assert ask("a") == "a"
{mark}
def test_b(ask): assert ask("b") == "b"
{mark}
def test_c(ask): assert ask("c") == "b"
{mark}
@pytest.mark.skipif(True, reason="")
def test_d(): pass
"""
    output = run(tests, "--orrery-jobs=1")
    assert "= 1 failed, 2 passed, 1 skipped" in output and "WHAT HAPPENED" in output, output
    assert "= 1 passed" in run(tests, "-k", "test_b")
    records = list(map(json.loads, (lab.folder / "records").read_text().splitlines()))
    assert [len(each["scenarios"]) for each in records if each["kind"] == "header"] == [3, 1, 1]
    digests = [each["digest"] for each in records if each["kind"] == "summary"]
    assert len(set(digests)) == 3 and digests[3:] == [digests[2], digests[1]]
    jsonschema.validate(next(each for each in records if each["kind"] == "progress"), SCHEMA)
    assert (lab.folder / "errors").read_text().count("snapshot 0 restored") == 3


@pytest.mark.parametrize("start", ["exec python3 -IS s.py", "python3 s.py </dev/null"])
def test_pdb_in_a_server_gets_the_console_and_blocks_no_other_run(lab, start):
    lab.write("s.py", """
import socket, time
server = socket.create_server(("", 7000))
with server.accept()[0] as client:
    stamp = time.monotonic_ns()
    print("stamp", stamp)
    breakpoint()
    client.sendall(b"done")
time.sleep(99)
""")
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "clients": {"command": ["bash", "-c", "grep done </dev/tcp/db/7000"]},
        "system": {"protocol": "programs", "roles": {"db": 1}, "options": {"programs": {
            "db": {"command": ["sh", "-c", start], "files": ["s.py"], "ready": {"port": 7000}}}}}}))
    stamp = re.search(r"stamp (\d+)", lab.orrery("run s.json5 --allow-scenario --follow", PATH="/usr/bin"))[1]
    done = subprocess.run([program(), "run", "s.json5", "--allow-scenario", "--console=breakpoints"], cwd=lab.folder,
                          input="p stamp + 1\nn\n", env={"PATH": "/usr/bin"}, capture_output=True, text=True)
    assert f"(Pdb) {int(stamp) + 1}\n" in done.stderr and done.stderr.count("(Pdb) ") == 3, done.stderr
    assert "breakpoint on n1\n> " in done.stderr and f"stamp {stamp}" not in done.stderr, done.stderr
