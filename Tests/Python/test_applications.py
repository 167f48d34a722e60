"""Verdicts and stories for a client, an application and the store behind it."""
import json
import re

import pytest

PYTHON = ["/usr/bin/python3", "-S"]
STORE = """
import os, socket, threading
def serve(stream):
    for _ in stream: stream.write(b"refused\\n" if os.path.exists("demoted") else b"fine\\n")
listener = socket.create_server(("", 7000))
while True: threading.Thread(target=serve, args=[listener.accept()[0].makefile("rwb", 0)]).start()
"""
# It keeps one connection to the store for good. With the trait `cached`, only its writes need that.
APPLICATION = """
import json, socket, sys, threading
store, turn, elements = socket.create_connection(("primary", 7000)).makefile("rwb", 0), threading.Lock(), []
def serve(link):
    method, path = link.recv(4096).decode().split()[:2]
    status = 200
    if method == "PUT" or sys.argv[1] != "cached":
        with turn:
            store.write(b"work\\n")
            status = 200 if store.readline() == b"fine\\n" else 500
    if (method, status) == ("PUT", 200): elements.append(int(path[1:]))
    body = json.dumps(elements)
    link.sendall(f"HTTP/1.0 {status} X\\r\\nContent-Length: {len(body)}\\r\\n\\r\\n{body}".encode())
    link.close()
listener = socket.create_server(("", 8000))
while True: threading.Thread(target=serve, args=[listener.accept()[0]]).start()
"""
DROP = {"at": "2s", "do": "connection-drop", "node": "n1"}


def run(lab, script, trait="plain"):
    lab.write("store.py", STORE)
    lab.write("application.py", APPLICATION)
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "faults": {"script": script}, "phases": {"chaos": "9s", "quiet": "1s"},
        "system": {"protocol": "programs", "roles": {"store": 2, "app": 1}, "options": {
            "ready_within": "15s",
            "hostnames": {"primary": {"nodes": "store", "demote": ["/usr/bin/touch", "demoted"]}},
            "programs": {
                "store": {"command": [*PYTHON, "store.py"], "ready": {"port": 7000}},
                "app": {"command": [*PYTHON, "application.py", trait], "after": "store", "ready": {"port": 8000}}}}},
        "clients": {"workload": "set", "count": 1, "rate": 2, "servers": "app", "http": {
            "port": 8000, "add": {"method": "PUT", "path": "/${element}"}, "read": {"path": "/", "value": "$"}}}}))
    return lab.report(lab.orrery("run s.json5 --allow-scenario --json --no-story", 1, PATH="/usr/bin:/bin"))


def story_without_reruns(lab, script):
    command = f"explain s.json5@{run(lab, script)['seed']} --allow-scenario --depth sentence --json"
    return lab.report(lab.orrery(command, PATH="/usr/bin:/bin"))["story"]


def test_a_story_tells_where_the_application_waits(lab):
    story = story_without_reruns(lab, [DROP])
    assert any("F1, connection-drop" in step["text"] for step in story["happened"])
    assert any(re.match(r"n3 still waits .* to n1:7000", step["text"]) for step in story["happened"])


def test_a_story_shows_the_name_that_the_application_did_not_follow(lab):
    script = [{"at": "2s", "for": "6s", "do": "process-pause", "node": "n3"},
              {"at": "3s", "do": "name-move", "node": "n2"}]
    steps = " ".join(step["text"] for step in story_without_reruns(lab, script)["happened"])
    assert re.search(r"primary moves from n1 to n2.* n3 reads `(PUT|GET) [^.]*; sends n1:7000 ", steps), steps


def test_writes_that_hang_get_enough_tries_for_a_verdict(lab):
    assert "had no add succeed in 10 tries" in run(lab, [DROP], "cached")["finding"]["detail"]


def boot(lab, web, code, other="exec /bin/sleep 999", ready=None):
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "clients": {"command": ["/bin/true"]},
        "system": {"protocol": "programs", "roles": {"other": 1, "web": 1}, "options": {"programs": {
            "other": {"command": ["/bin/sh", "-c", other], **({"ready": ready} if ready else {})},
            "web": {"command": web, "ready": {"log": "serving"}, "restart": True}}}}}))
    output = lab.orrery("run s.json5 --allow-scenario --keep", code)
    return output, next(lab.folder.glob(".orrery/runs/*/n2.log")).read_text()


def test_three_alike_exits_end_the_boot(lab):
    output, log = boot(lab, ["/bin/sh", "-c", "echo KeyError: SECRET $$; exit 1"], 2)
    assert log.count("KeyError") == 3 and "in the same way at 3 starts" in output and "KeyError: SECRET" in output


@pytest.mark.parametrize("ready", [{"port": 7000}, None], ids=["not-ready", "readiness-unknown"])
def test_a_server_may_restart_while_it_waits_for_another(lab, ready):
    listener = "import socket, time; time.sleep(8); s = socket.create_server(('', 7000)); time.sleep(999)"
    web = "import socket, time; socket.create_connection(('other', 7000)); print('serving'); time.sleep(999)"
    _, log = boot(lab, [*PYTHON, "-c", web], 0, f'exec /usr/bin/python3 -S -c "{listener}"', ready)
    assert log.count("ConnectionRefusedError") > 3
