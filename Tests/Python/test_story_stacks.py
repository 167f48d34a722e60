"""The stacks in a story are those that the programs' own runtimes report."""
import json
import re
import shutil
import subprocess

import pytest
from test_mechanisms import CLIENT, PYTHON, STORE, fault
from test_story_steps import PATH, ROOT, bundle_of

SOURCES = ROOT / "Tests/Nodes/stacks"


def write(lab, server, client, script=()):
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": list(script)}, "phases": {"chaos": "6s", "quiet": "2s"},
        "system": {"protocol": "programs", "roles": {"store": 1}, "options": {"programs": {"store": server}}},
        "clients": {"command": client, "count": 1}}))


def check_stacks(lab, command, functions):
    """Each write holds the stack that has made it; `functions` are those of one of them."""
    write(lab, {"command": command}, ["/bin/sh", "-c", "sleep 5; exit 1"])
    _, steps = bundle_of(lab, "s.json5@1")
    writes = [act for step in steps.values() for act in step["acts"] if act["kind"] == "write" and act["file"] == "log"]
    assert len(writes) >= 3
    for act in writes:
        assert [re.search(r"\((\S+)\)$", frame)[1] for frame in act.get("stack", [])] == act["data"].split(), act
    assert functions in [[frame.split()[0] for frame in act["stack"]] for act in writes]


def tool(name):
    return shutil.which(name) or pytest.skip(f"needs {name}")


def test_python(lab):
    lab.write("teller.py", (SOURCES / "teller.py").read_text())
    check_stacks(lab, [*PYTHON, "teller.py"], ["tell", "tell", "generator", "<module>"])


@pytest.mark.parametrize("flags", [[], ["-ldflags=-s -w"], ["-buildmode=pie"]], ids=["whole", "stripped", "pie"])
def test_go(lab, flags):
    subprocess.run([tool("go"), "build", *flags, "-o", lab.folder / "teller", SOURCES / "teller.go"], check=True)
    check_stacks(lab, ["./teller"], ["main.tell", "main.inlined", "main.main"])


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["-Xint", "-Xbatch"])
def test_java(lab, mode):
    subprocess.run([tool("javac"), "-d", lab.folder, SOURCES / "Teller.java"], check=True)
    command = [tool("java"), mode, "-cp", str(lab.folder), "Teller"]
    check_stacks(lab, command, ["Teller.tell", "Teller.hot", "Teller.main"])


def test_a_request_and_its_retry_come_first_with_their_lines(lab):
    client = CLIENT + 'time.sleep(2.5), insist("RPUSH", "orders", "41")\nassert ask("LRANGE", "orders") == "41"\n'
    for name, text in {"store.py": STORE, "client.py": client,
                       "driver.py": (ROOT / "python/orrery_sim/driver.py").read_text()}.items():
        lab.write(name, text)
    write(lab, {"command": [*PYTHON, "store.py"], "ready": {"port": 7000}}, [*PYTHON, "client.py"],
          [fault("lost-reply", "store", request="RPUSH")])
    story = lab.report(lab.orrery("replay s.json5@1 --allow-scenario --json", 1, **PATH))["story"]
    first, retry = [row["text"] for row in story["happened"] if row.get("weight") == "key"][:2]
    lines = [place for place, line in enumerate(client.splitlines(), 1) if line.strip() == "return ask(*words)"]
    assert f"`RPUSH orders 41` -> `OK`, a reply that n2 never reads in insist (client.py:{lines[0]})" in first
    assert f"`RPUSH orders 41` -> `OK` in insist (client.py:{lines[1]})" in retry
