"""What a fault leaves half done is not misread: a body that is cut short, and a job that is handed out again late."""
import json

import pytest

PYTHON = ["/usr/bin/python3", "-S"]
PATH = "/usr/bin:/bin"
# Its bodies have no length, and take their time.
NAMES = """
import os, socket, sys, threading, time
def serve(link):
    with link:
        link.recv(999)
        link.sendall(b"HTTP/1.0 200 OK\\r\\n\\r\\nname-")
        time.sleep(0.5)
        link.sendall(os.urandom(int(sys.argv[1])).hex().encode())
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=listener.accept()[:1]).start()
"""
# It hides a job from its start until the wall clock reaches a deadline.
QUEUE = """
import json, os, socket, sys, threading, time
def work():
    while True:
        time.sleep(0.5)
        for job in sorted(os.listdir("queue")):
            if os.stat(f"queue/{job}").st_mtime <= time.time():
                os.utime(f"queue/{job}", (0, time.time() + float(sys.argv[1])))
                time.sleep(0.4)
                with open(os.environ["ORRERY_JOBS"], "a") as file:
                    file.write(f"done {job}\\n")
                os.remove(f"queue/{job}")
os.makedirs("queue", exist_ok=True)
threading.Thread(target=work).start()
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as link:
        open("queue" + link.recv(999).split()[1].decode(), "w").close()
        link.sendall(b"HTTP/1.0 200 OK\\r\\n\\r\\n")
"""


def run(lab, source, arguments, clients, script, code):
    lab.write("server.py", source)
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "4s", "quiet": "4s"}, "faults": {"script": script},
        "system": {"protocol": "programs", "roles": {"db": 1}, "options": {
            "ready_within": "4s",
            "programs": {"db": {"command": PYTHON + ["server.py", *arguments], "ready": {"port": 7000}}}}},
        "clients": clients}))
    return lab.orrery("run s.json5 --allow-scenario --no-story --seed 1 --json", code, PATH=PATH)


def faults(kind, *times):
    return [{"at": time, "for": "100ms", "do": kind, "node": "n1"} for time in times]


IDS = {"workload": "unique-ids", "count": 5, "rate": 40,
       "http": {"port": 7000, "generate": {"path": "/", "value": "text"}}}


@pytest.mark.parametrize("kind", ["crash", "graceful-stop", "process-kill"])
@pytest.mark.slow
def test_a_body_without_a_length_that_a_fault_cuts_short_is_no_answer(lab, kind):
    run(lab, NAMES, ["8"], IDS, faults(kind, "2s", "3s"), 0)


@pytest.mark.slow
def test_a_whole_body_without_a_length_is_an_answer(lab):
    assert "name-" in lab.finding(run(lab, NAMES, ["0"], IDS, faults("crash", "2s"), 1))["detail"]


@pytest.mark.parametrize("timeout, kind", [(3600, "late"), (1e8, "lost")])
def test_a_job_is_lost_only_if_a_later_time_does_not_bring_it_back(lab, timeout, kind):
    clients = {"workload": "jobs", "count": 1, "rate": 2, "work": "1s", "deadline": "5s",
               "http": {"port": 7000, "submit": {"method": "POST", "path": "/${job}"}}}
    finding = lab.finding(run(lab, QUEUE, [str(timeout)], clients, faults("crash", "1300ms", "2200ms", "3100ms"), 1))
    assert finding["kind"] == kind and ("a day ahead" in finding["detail"]) == (kind == "late")
