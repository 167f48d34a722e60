"""A story of real servers is a list of recorded steps, and each claim of a cause has a command that shows it."""
import ast
import json
import re
import subprocess
from pathlib import Path

import pytest
from conftest import Lab

ROOT = Path(__file__).parents[2]
PATH = {"PATH": "/usr/bin:/bin"}
PYTHON = ["/usr/bin/python3", "-S"]
SOURCE = ROOT / "Tests/Nodes/keeper.c"
DRIVER = """import socket, struct
from driver import CRASH, errors_as, serve
def perform(request):
    with errors_as(CRASH, OSError, struct.error), socket.create_connection(("store", 7000), 0.3) as peer:
        peer.sendall(struct.pack("<II", request["type"] == "add", request.get("element", 0)))
        count, = struct.unpack("<I", (stream := peer.makefile("rb")).read(4))
        return {"value": struct.unpack(f"<{count}I", stream.read(4 * count))} if request["type"] == "read" else None
serve(perform)
"""
DECODER = """import sys
for message in map(bytes.fromhex, sys.stdin):
    print(f"ADD <{message[4]}>" if message[:4] == bytes([1, 0, 0, 0]) and len(message) == 8 else "")
"""
SCRIPT = [{"at": at, "for": "50ms", "do": kind, "node": "store"}
          for at, kind in [("200ms", "pause"), ("900ms", "power-loss"), ("1500ms", "pause"), ("1700ms", "crash")]]
# The calls that can be behind each kind of act.
CALLS = {"read": "read|recv", "send": "write|send", "write": "p?write", "sync": r"\w*sync|p?write",
         "resize": "f?truncate|open", "rename": "rename", "remove": "unlink", "create": "open|creat"}
# An act has the time of its event, from which a process's clock runs ahead; a story shows tenths of a millisecond.
TOLERANCE_NS = 100_000


def scenario(**options):
    return json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": SCRIPT}, "phases": {"chaos": "2s", "quiet": "1s"},
        "system": {"protocol": "programs", "roles": {"store": 1},
                   "options": {"programs": {"store": {"command": ["./keeper"], "ready": {"port": 7000}}}, **options}},
        "clients": {"workload": "set", "rate": 10, "count": 1, "command": [*PYTHON, "client.py"]}})


def bundle_of(lab, run):
    lab.orrery(f"replay {run} --allow-scenario --bundle bundle.jsonl", 1, **PATH)
    head, *lines = map(json.loads, (lab.folder / "bundle.jsonl").read_text().splitlines())
    return head, {line["step"]: line for line in lines if line["kind"] == "step"}


def calls_of(lab, replay, node):
    """The time, the name and the first quoted bytes of each call of a node."""
    log = lab.orrery(f"{replay.removeprefix('orrery ')} --no-story --calls {node}", 1, **PATH)
    parts = re.split(r"(?<![\d.])(-?\d+\.\d{6}) \[\d+\] ", log)[1:]
    quoted = [re.search(r'"(?:[^"\\]|\\.)*"', call) for call in parts[1::2]]
    # The log writes a zero byte as \0, whatever follows it.
    data = [ast.literal_eval("b" + re.sub(r"\\(.)", lambda m: r"\x00" if m[1] == "0" else m[0], text[0])) if text
            else b"" for text in quoted]
    return [(round(float(time) * 1e9), call, content) for time, call, content in zip(parts[::2], parts[1::2], data)]


def bytes_of(act):
    return act["data"].encode() if "data" in act else bytes.fromhex(act.get("hex", ""))


def is_behind(act, call):
    """Whether a call has the kind, the time and the bytes of an act; the log has only the first bytes."""
    time, text, content = call
    mine, logged = bytes_of(act).replace(b" ", b""), content.replace(b" ", b"")
    return (re.match(CALLS[act["kind"]], text) and abs(time - act["ns"]) <= TOLERANCE_NS
            and (act["kind"] not in ("read", "send") or logged in mine or mine in logged))


def check_against_calls(lab, run):
    """Every act of every step that the story shows is in the call log of its node. Returns how many there are."""
    head, steps = bundle_of(lab, run)
    rows = [(row, steps[row["step"]]) for row in head["story"]["happened"] if "step" in row]
    logs = {node: calls_of(lab, head["replay"], node) for node in {step["node"] for _, step in rows}}
    checked = 0
    for row, step in rows:
        assert row["ns"] == step["ns"] and row["text"].startswith(step["node"] + " ")
        for act in (act for act in step["acts"] if act["kind"] in CALLS):
            near = [call for call in logs[step["node"]] if abs(call[0] - act["ns"]) < 1_000_000]
            assert any(is_behind(act, call) for call in near), (row, act, near)
            checked += 1
    return checked


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    lab = Lab(tmp_path_factory.mktemp("keeper"))
    subprocess.run(["gcc", "-g", "-o", lab.folder / "keeper", SOURCE], check=True)
    files = {"driver.py": (ROOT / "python/orrery_sim/driver.py").read_text(), "client.py": DRIVER, "decode.py": DECODER,
             "s.json5": scenario(), "decoded.json5": scenario(decoder=[*PYTHON, "decode.py"]),
             "broken.json5": scenario(decoder=["/bin/false"])}
    for name, text in files.items():
        lab.write(name, text)
    output = lab.orrery("fuzz s.json5 --allow-scenario --seeds 1..9 --max-failures 1 --jobs 1 --json", 1, **PATH)
    record = next(record for record in lab.records(output) if record["kind"] == "story")
    return lab, record["seed"], record["story"]


def test_every_row_is_in_the_call_log(found):
    lab, seed, _ = found
    assert check_against_calls(lab, f"s.json5@{seed}") >= 5


def test_an_act_that_did_not_happen_is_not_in_the_call_log():
    call = (1000, 'write(4, "yes", 3) = 3', b"yes")
    act = {"kind": "send", "ns": 1000, "data": "yes"}
    changes = {"data": "no"}, {"ns": 999_000}, {"kind": "read"}
    assert is_behind(act, call)
    assert not any(is_behind({**act, **change}, call) for change in changes)


def test_the_dye_marks_only_the_record_of_the_lost_element_through_a_binary_format(found):
    lab, seed, story = found
    element = int(re.search(r"Element (\d+) was acknowledged", story["headline"])[1])
    _, steps = bundle_of(lab, f"s.json5@{seed}")
    writes = [act for step in steps.values() for act in step["acts"] if act["kind"] == "write"]
    [dyed] = [act for act in writes if act.get("dyed")]
    assert len(writes) > 3 and bytes_of(dyed) == (element ^ 0x80808080).to_bytes(4, "little")
    line = next(place for place, text in enumerate(SOURCE.read_text().splitlines(), 1) if "put(log, " in text)
    assert re.fullmatch(rf"writes <\w+>\* to log \[lost at 900.0 ms\] in add \(keeper.c:{line}\)", dyed["text"])
    assert any(dyed["text"] in row["text"] for row in story["happened"])
    assert [frame.split()[0] for frame in dyed["stack"]] == ["put", "add", "main"]


def test_the_two_ends_of_a_message_link_to_each_other(found):
    lab, seed, _ = found
    _, steps = bundle_of(lab, f"s.json5@{seed}")
    linked = [(number, act) for number, step in steps.items() for act in step["acts"] if "link" in act]
    assert len(linked) > 10
    for number, act in linked:
        assert any(other.get("link") == number and bytes_of(other) == bytes_of(act)
                   for other in steps[act["link"]]["acts"])


def test_each_claim_of_a_cause_has_a_command_that_shows_it(found):
    lab, _, story = found
    assert "the power-loss at 900.0 ms, is needed" in story["cause"]["text"]
    assert [trial["fails"] for trial in story["cause"]["trials"]] == [True, False]
    for trial in story["cause"]["trials"]:
        log = lab.orrery(trial["replay"].removeprefix("orrery ") + " --log --no-story", int(trial["fails"]), **PATH)
        assert ("power" in log) == trial["fails"] and "crash" not in log, log


@pytest.mark.parametrize("faults", ["4", "2-1", "1,,2", "x", "0-1-2"])
def test_a_wrong_list_of_faults_is_refused(found, faults):
    lab, seed, _ = found
    assert "this run has 4 faults" in lab.orrery(f"replay s.json5@{seed} --allow-scenario --without {faults}", 64)


def test_a_changed_run_is_not_passed_against_a_digest(found):
    lab, seed, _ = found
    assert "unchanged run" in lab.orrery(f"replay s.json5@{seed} --allow-scenario --without 1 --expect-digest 1", 64)


def test_a_bundle_replaces_no_other_file(found):
    lab, seed, _ = found
    assert "is not a bundle" in lab.orrery(f"replay s.json5@{seed} --allow-scenario --bundle client.py", 64)


def test_a_decoder_words_the_messages_and_needs_permission(found):
    lab, seed, _ = found
    assert re.search(r"n1 reads `ADD <\d+>`\*", lab.orrery(f"replay decoded.json5@{seed} --allow-scenario", 1, **PATH))
    allowed = "--allow ./keeper --allow '/usr/bin/python3 -S client.py'"
    assert "--allow '/usr/bin/python3 -S decode.py'" in lab.orrery(f"replay decoded.json5@{seed} {allowed}", 64)


def test_a_story_does_without_a_decoder_that_fails(found):
    lab, seed, _ = found
    text = lab.orrery(f"replay broken.json5@{seed} --allow-scenario", 1, **PATH)
    assert "decoder is left out" in text and "n1 reads <01000000 " in text, text


def test_a_secret_that_two_writes_share_is_masked_in_both(lab):
    lab.write(".env", "DB_PASSWORD=quartz7Lantern9mosaic\n")
    lab.write("keeper", "#!/bin/sh\nsleep 1; printf 'a quartz7Lan' >> log; printf 'tern9mosaic z' >> log; exit 3\n")
    settings = json.loads(scenario(programs={"store": {"command": ["./keeper"]}}))
    lab.write("s.json5", json.dumps({**settings, "faults": {}, "clients": {"command": ["/bin/sleep", "3"]}}))
    _, steps = bundle_of(lab, "s.json5@1")
    writes = [act["data"] for step in steps.values() for act in step["acts"] if act["kind"] == "write"]
    assert writes == ["a " + "*" * 10, "*" * 11 + " z"]
    assert not re.search("quartz|mosaic", (lab.folder / "bundle.jsonl").read_text())


# The first of three transfers in a row is credited three times, so neither its amount nor its time gives it away.
BANK = """import json, socket
balances, row = [0] * 5, []
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as peer:
        request = json.loads(peer.makefile().readline())
        row = row + [request] if request["type"] == "transfer" else []
        if row:
            balances[request["from"]] -= request["amount"]
            balances[request["to"]] += request["amount"]
        if len(row) == 3 and not sum(balances):
            balances[row[0]["to"]] += 2 * row[0]["amount"]
            print("broken: amount %(amount)d, from %(from)d, to %(to)d" % row[0], flush=True)
        peer.sendall(json.dumps(balances).encode() + b"\\n")
"""
TELLER = """import json, socket
from driver import serve
def perform(request):
    with socket.create_connection(("store", 7000)) as peer:
        peer.sendall(json.dumps(request).encode() + b"\\n")
        balances = json.loads(peer.makefile().readline())
        return {"balances": balances} if request["type"] == "read" else None
serve(perform)
"""


@pytest.mark.parametrize("seed", [1, 2])
def test_the_transfer_that_breaks_a_total_is_found_by_its_dye(lab, seed):
    files = {"driver.py": (ROOT / "python/orrery_sim/driver.py").read_text(), "client.py": TELLER, "bank.py": BANK}
    for name, text in files.items():
        lab.write(name, text)
    settings = json.loads(scenario(programs={"store": {"command": [*PYTHON, "bank.py"], "ready": {"port": 7000}}}))
    settings["clients"].update(workload="bank", rate=40)
    lab.write("s.json5", json.dumps({**settings, "faults": {}}))
    text = lab.orrery(f"replay s.json5@{seed} --allow-scenario", 1, **PATH)
    broken, amount = re.search(r"logs: broken: (amount (\d), from \d, to \d)", text).groups()
    assert f"invokes transfer ({broken})" in text and f"The total is then {2 * int(amount) + 2}." in text, text
