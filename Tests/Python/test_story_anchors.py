"""Where a story begins: at the operations of a test program's history, and at the bytes that hold a value."""
import json
import os
import re
import signal
import subprocess
from pathlib import Path

import pytest
from test_mechanisms import PYTHON, STORE, durable, fault
from test_story_truth import ASK, PATH


def write(lab, store, client, script, chaos="12s", **clients):
    lab.write("driver.py", (Path(__file__).parents[2] / "python/orrery_sim/driver.py").read_text())
    lab.write("store.py", store)
    lab.write("client.py", client)
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": script}, "phases": {"chaos": chaos, "quiet": "2s"},
        "system": {"protocol": "programs", "roles": {"store": 1},
                   "options": {"programs": {"store": {"command": [*PYTHON, "store.py"], "ready": {"port": 7000}}}}},
        "clients": {"command": [*PYTHON, "client.py"], "count": 1, **clients}}))


def story(lab):
    """The story without reruns, which follows from the operations alone."""
    return lab.report(lab.orrery("explain s.json5@1 --allow-scenario --depth sentence --json", **PATH))["story"]


# The register forgets at the crash, long before the last fault and the exit.
REGISTER = ASK + """import json, urllib.request
%s
def perform(function, value, *words):
    record({"process": 0, "type": "invoke", "f": function, "value": value})
    answer = ask(*words)
    record({"process": 0, "type": "ok", "f": function, "value": value or (int(answer) if answer else None)})
time.sleep(1), connect(), perform("write", 41, "RPUSH", "x", "41")
time.sleep(3), connect(), perform("read", None, "LRANGE", "x")
time.sleep(5), fails(ask, "GET", "mode")
"""
FILE = 'file = open(os.environ["ORRERY_HISTORY"], "w", %d)\nrecord = lambda event: print(json.dumps(%s), file=file)'
WAYS = {
    "line by line": FILE % (1, "event"),
    "buffered, with the monotonic clock": FILE % (-1, '{**event, "time": time.monotonic_ns()}'),
    "buffered, with the wall clock": FILE % (-1, '{**event, "time": time.time_ns()}'),
    "through the control interface": 'record = lambda event: urllib.request.urlopen('
                                     'os.environ["ORRERY_CONTROL"] + "/operations", json.dumps(event).encode())',
}
FAULTS = [fault("crash", "store", "2s", "100ms"), fault("connection-reset", "store", "8s")]


@pytest.mark.parametrize("way", WAYS)
def test_a_checkers_finding_is_told_from_its_operations(lab, way):
    write(lab, STORE, REGISTER % WAYS[way], FAULTS, checker="register")
    told = story(lab)
    invoked = [(round(step["ns"] / 1e9), step["text"]) for step in told["happened"] if "n2 invokes" in step["text"]]
    assert [time for time, _ in invoked] == [1, 4] and "write 41" in invoked[0][1] and "read" in invoked[1][1], told
    assert "F1 crashes n1" in str(told["happened"]) and not re.search("exit|reset", str(told["happened"])), told


def test_operations_of_unknown_times_are_not_placed(lab):
    write(lab, STORE, REGISTER % (FILE % (-1, "event")), FAULTS, checker="register")
    told = story(lab)
    assert "invokes" not in str(told["happened"]) and "whose times are unknown" in str(told["why"]), told


# A store whose log is binary and not synced, beside a synced text file whose numbers are those of the values.
LOGGING = durable(
    "", 'items.append(value), open("segment", "ab").write(b"\\xff\\1" + value + b"\\xfe"), '
        'put("positions", b"events 0 %d\\n" % (len(items) - 1))')
DRIVER = ASK + """from driver import CRASH, errors_as, padding, serve, unpadded
def perform(request):
    with errors_as(CRASH, OSError):
        connect()
        if request["type"] == "read":
            return {"value": [unpadded(word) for word in ask("LRANGE", "set").split()]}
        ask("RPUSH", "set", f"{request['element']}{padding(request)}")
serve(perform)
"""


@pytest.mark.parametrize("size", [40, 0])
def test_a_number_that_only_equals_the_lost_value_is_not_dyed(lab, size):
    write(lab, LOGGING, DRIVER, [fault("crash", "store")], chaos="3s", workload="set", rate=4,
          **({"value_bytes": [size, size]} if size else {}))
    steps = " ".join(step["text"] for step in lab.report(lab.orrery("run s.json5 --allow-scenario --json", 1, **PATH))
                     ["story"]["happened"])
    assert re.search(r"\* to segment.*events 0 0` to positions", steps) and "* to positions" not in steps, steps


@pytest.mark.slow
def test_ctrl_c_in_a_campaign_keeps_the_logs_of_the_run_under_way(lab):
    store = 'import socket, time\nkept = socket.create_server(("", 7000))\nprint("the first line", flush=True)\n' \
        'while True: sum(range(10 ** 5)), time.sleep(0.001)'
    write(lab, store, "import time\ntime.sleep(9999)", [], chaos="9999s")
    words = "fuzz s.json5 --allow-scenario --seeds 7..8 --jobs 1".split()
    command = [os.environ.get("ORRERY_PROGRAM") or "orrery", *words]
    with subprocess.Popen(command, cwd=lab.folder, stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True,
                          env={**os.environ, "XDG_CACHE_HOME": str(lab.folder / "cache")}) as campaign:
        assert any("seed 0x7" in line for line in campaign.stderr)
        campaign.send_signal(signal.SIGINT)
        assert "the logs of the interrupted run are in .orrery/runs/s@0x7-interrupted/" in campaign.stderr.read()
    assert campaign.returncode == 130
    assert "the first line" in (lab.folder / ".orrery/runs/s@0x7-interrupted/n1.log").read_text()


def test_a_reset_names_the_request_that_it_meets_on_its_way(lab):
    client = ASK + 'connect(), ask("GET", "earlier")\ntime.sleep(0.55), ask("RPUSH", "x", "41")\n'
    write(lab, STORE, client, [fault("connection-reset", "store", "1s", "1ms")], chaos="3s")
    run = "'s.json5?network.delay=100ms@1' --allow-scenario"
    output = lab.orrery(f"explain {run}", **PATH)
    assert 'is reset after "GET earlier", while `RPUSH x 41` is on its way' in output, output
    # The finding comes before the reruns.
    assert re.match(r"F-\w+ .* the story follows the reruns", output), output
