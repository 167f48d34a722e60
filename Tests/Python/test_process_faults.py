"""Pauses of processes, deployments, the backoff of restarts, and what a full disk excuses."""
import json
import re
import subprocess

import pytest

HEAD = """
import _signal as signal, _socket, os, sys, time
def listen(host=b"0.0.0.0", port=7000):
    listener = _socket.socket(); listener.bind((host, port)); listener.listen(8)
    return listener
def connect(host=b"n1", port=7000):
    connection = _socket.socket(); connection.settimeout(0.5); connection.connect((host, port))
    return connection
def ask(connection):
    connection.send(b"?")
    return connection.recv(99).decode()
"""

DRIVER = """
import json
for line in sys.stdin:
    body = json.loads(line)["body"]
    reply = {"id": time.time_ns(), "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] != "init" and not work(): reply.update(type="error", code=11)
    print(json.dumps({"body": reply}), flush=True)
"""

NAMED = """
import _thread
def serve(file):
    while os.read(file, 1): os.write(file, f"{_socket.gethostname()} {sys.argv[1:]}".encode())
signal.signal(signal.SIGTERM, lambda *_: print("draining"))
time.sleep(1)
try: connect(b"127.0.0.1"); print("reached the other")
except OSError: pass
listener = listen()
while True: _thread.start_new_thread(serve, (listener._accept()[0],))
"""


def python(lab, name, text):
    lab.write(name, HEAD + text)
    return ["/usr/bin/python3", "-S", name]


def fault(kind, at, length, node="n1", **keys):
    return {"do": kind, "at": f"{at}s", "for": f"{length}s", "node": node, **keys}


def run(lab, programs, clients, *script, chaos=10, code=0, verb="run --follow --seed 1", **options):
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": f"{chaos}s", "quiet": "1s"}, "faults": {"script": script},
        "system": {"protocol": "programs", "roles": dict.fromkeys(programs, 1),
                   "options": {"programs": programs, "ready_within": "4s", **options}},
        "clients": {"command": python(lab, "c.py", clients)} if isinstance(clients, str) else clients}))
    return lab.orrery(f"{verb} s.json5 --allow-scenario --no-story", code, ORRERY_SNAPSHOTS="log")


def server(lab, text, **keys):
    return {"app": {"command": python(lab, "s.py", text), "ready": {"port": 7000}, **keys}}


def driver(lab, work, **keys):
    return {"command": python(lab, "d.py", work + DRIVER), "workload": "unique-ids", "count": 1, "rate": 4, **keys}


ECHO = "while True: file = listener._accept()[0]; os.write(file, os.read(file, 9))"
PEER = """
connection = connect(*address)
try: ask(connection); sys.exit("answered")
except TimeoutError: pass
assert connection.getsockopt(6, _socket.TCP_INFO, 28)[24:] == bytes(4), "unacknowledged"
resume()
connection.settimeout(None)
assert connection.recv(9) == b"?"
"""


def test_sigstop_on_linux_leaves_the_kernel_working(lab):
    subprocess.run(python(lab, "native.py", f"""
import atexit
listener = listen(b"127.0.0.1", 0); address = listener.getsockname()
if not (child := os.fork()):
    {ECHO}
atexit.register(os.kill, child, 9)
os.kill(child, signal.SIGSTOP); os.waitpid(child, os.WUNTRACED)
def resume(): os.kill(child, signal.SIGCONT)""" + PEER), cwd=lab.folder, check=True)


@pytest.mark.parametrize("kind, code", [("process-pause", 0), ("pause", 1)])
def test_only_a_process_pause_does_the_same(lab, kind, code):
    run(lab, server(lab, "listener = listen()\n" + ECHO), """
time.sleep(2); address = ()
def resume():
    for option in _socket.TCP_KEEPIDLE, _socket.TCP_KEEPINTVL, _socket.TCP_KEEPCNT: connection.setsockopt(6, option, 1)
    connection.setsockopt(_socket.SOL_SOCKET, _socket.SO_KEEPALIVE, 1)""" + PEER, fault(kind, 1, 8), code=code)


@pytest.mark.parametrize("peer, silence, code", [
    ("held = connect()", 30, 0), ("held = connect()", 200, 1), ("connect().close()", 30, 1)])
@pytest.mark.slow
def test_a_half_open_connection_gives_its_server_the_time_of_a_keep_alive(lab, peer, silence, code):
    text = f"""
if os.path.exists("life"): time.sleep({silence})
open("life", "w").close(); os.sync()
kept = listen(); time.sleep(999)"""
    other = {"command": python(lab, "p.py", f"{peer}; time.sleep(999)"), "after": "app"}
    programs = {**server(lab, text), "peer": other}
    run(lab, programs, driver(lab, "def work(): return True"), fault("power-loss", 1, 1), chaos=3, code=code)


@pytest.mark.parametrize("kind, length", [("process-pause", 4), ("process-pause", 9), ("pause", 4)])
def test_a_paused_driver_is_not_overdue(lab, kind, length):
    work = 'print("DRIVER", flush=True)\ndef work(): return [time.sleep(0.1) for _ in range(7)]'
    log = run(lab, {"app": {"command": ["/bin/sleep", "1d"]}}, driver(lab, work, timeout="1s", rate=500),
              fault(kind, 1, length, "n2"), verb="run --follow --seed 1 --json")
    assert log.count("DRIVER") == 1 and lab.report(log).get("clients", {}).get("late_answers", 0) == 0


def test_a_grace_period_waits_for_a_paused_process(lab):
    text = "signal.signal(15, lambda *_: (time.sleep(1.5), sys.exit('DRAINED'))); kept = listen(); time.sleep(99)"
    assert "DRAINED" in run(lab, server(lab, text), "time.sleep(9)",
                            fault("graceful-stop", 1, 1, grace="2s"), fault("process-pause", 2, 5))


def test_a_deployment_hands_over_new_connections_and_lasts(lab):
    programs = server(lab, NAMED, upgrade=["/usr/bin/python3", "-S", "s.py", "new"])
    log = run(lab, programs, """
time.sleep(1.5); old = connect()
assert ask(old) == "n1 []"
time.sleep(3); new = connect(b"n1-r2")
assert (ask(old), ask(new)) == ("n1 []", "n1-r2 ['new']")
new.close(); time.sleep(3)
assert old.recv(1) == b""
time.sleep(3)
assert ask(connect()) == "n1-r2 ['new']"
""", fault("deployment", 1, 1, grace="3s"), fault("crash", 8, 1))
    assert log.count("draining") == 1 and "reached the other" not in log


def test_a_branch_of_a_snapshot_pauses_and_deploys_like_a_full_run(lab):
    log = run(lab, server(lab, NAMED), "time.sleep(8); assert ask(connect()) == 'n1-r2 []'",
              fault("deployment", 1, 1, grace="1s"), fault("process-pause", 1.5, 1),
              verb="fuzz --seeds 1..2 --jobs 1 --verify-every 1", runs_per_boot=8)
    assert "restored" in log and "without a snapshot" not in log


def test_an_image_has_its_new_name_everywhere(lab):
    lab.image()
    log = lab.run({"command": ["sleep", "5"]},
                  {"command": ["sh", "-c", "echo I am $HOSTNAME $(hostname) $(cat /etc/hostname); sleep 999"]},
                  faults={"script": [fault("deployment", 1, 1)]})
    assert "I am n1 n1 n1" in log and "I am n1-r2 n1-r2 n1-r2" in log


@pytest.mark.parametrize("flags, is_waived", [("fcntl.LOCK_EX", False), ("fcntl.LOCK_EX | fcntl.LOCK_NB", True)])
def test_a_new_instance_may_need_what_the_old_one_holds(lab, flags, is_waived):
    text = f"import fcntl; fcntl.flock(os.open('f', os.O_CREAT), {flags})\nprint('MINE'); listener = listen()\n"
    log = run(lab, server(lab, text + ECHO), driver(lab, "def work(): return True"), fault("deployment", 1, 1), chaos=2)
    assert log.count("MINE") == 2 and ("waived n1 had a new instance exit" in log) == is_waived


@pytest.mark.parametrize("kind", ["crash", "power-loss", "wipe", "graceful-stop"])
def test_no_old_instance_outlives_a_stop(lab, kind):
    text = "kept = listen()\nwhile True: print('alive:' + _socket.gethostname()); time.sleep(0.05)"
    log = run(lab, server(lab, text), "time.sleep(1.15); print('LATER'); time.sleep(2)",
              fault("deployment", 1, 1), fault(kind, 1.1, 1))
    assert set(re.findall(r"alive:(\S+)", log.split("LATER")[1])) == {"n1-r2"}


def test_a_crash_loop_backs_off_until_the_heal(lab):
    worker = {"command": ["/bin/bash", "-c", "echo STARTS; exec 3<>/dev/tcp/n1/7000 && echo up && read <&3"],
              "ready": {"log": "up"}, "after": "app", "restart": True}
    log = run(lab, {**server(lab, "kept = listen(); time.sleep(9999)"), "worker": worker},
              "time.sleep(1205)", fault("crash", 1, 1199), chaos=1200)
    assert 28 <= log.count("STARTS") <= 32


@pytest.mark.parametrize("start, reaction, code, words", [
    ("", "sys.exit(1)", 0, "waived n1 exited after a disk error"),
    ("", "is_stuck = True", 1, "never served again"),
    ("os.fsync(data)", "is_stuck = True", 0, "waived n1 was restarted"),
    ("assert os.fstat(data).st_size % 5000 == 0", "sys.exit(1)", 1, "at its restart"),
])
@pytest.mark.slow
def test_what_a_full_disk_excuses(lab, start, reaction, code, words):
    text = f"""
data = os.open("data", os.O_WRONLY | os.O_CREAT | os.O_APPEND); is_stuck = False
{start}
listener = listen()
while True:
    file = listener._accept()[0]
    try: os.write(data, bytes(5000))
    except OSError: {reaction}
    os.read(file, 1); os.write(file, b"no" if is_stuck else b"ok"); os.read(file, 1); os.close(file)"""
    work = "def work():\n    try: return ask(connect()) == 'ok'\n    except OSError: return False"
    assert words in run(lab, server(lab, text), driver(lab, work), fault("full-disk", 1, 2), chaos=4, code=code)


def test_an_injected_fault_does_not_take_the_hit_of_another_for_its_own(lab, steer):
    output = steer("""
fault("process-kill", "5s", node="db", process="absent")
fault("process-kill", "5s", node="db", process="sleep")
time.sleep(1), heal()
""", verb="run --no-story --json", db={})
    claims = [entry for entry in lab.report(output)["properties"] if entry["name"] == "injected-process-kill-hits"]
    assert claims[0]["checked"] == 1, claims
