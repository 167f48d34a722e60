"""Under `orrery test --faults production`, a worker with replicas is paused until another has taken over its work."""
import re

import pytest

# A mock of redis-server that leases each job for 45 s, as long as the session of a Kafka consumer lasts.
QUEUE = r"""#!/usr/bin/python3 -IS
import select, socket, sys, time
if "--version" in sys.argv:
    sys.exit(print("Mock server v=6.5.4"))
listener, peers, due, done = socket.create_server(("", 6379)), [], {}, []
def answer(verb, job="", lease=""):
    if verb == "PUSH":
        due[job] = 0
    elif verb == "POP":
        for job in [job for job in due if due[job] <= time.time()][:1]:
            due[job] = time.time() + 45
            return f"{job} {due[job]}"
    elif verb == "COMMIT" and lease in ("", str(due.get(job))):
        due.pop(job, None)
        done.append(job)
    return " ".join(done) if verb == "GET" else ""
while True:
    for peer in select.select([listener] + peers, [], [])[0]:
        if peer is listener:
            peers.append(listener.accept()[0])
            continue
        try:
            peer.send(answer(*peer.makefile().readline().rpartition("\n")[0].split()).encode() + b"\n")
        except (OSError, TypeError):
            peers.remove(peer)
            peer.close()
"""
CLIENT = r"""
import socket
def ask(request):
    with socket.create_connection(("queue", 6379), timeout=5) as link:
        link.send(request.encode() + b"\n")
        return link.makefile().readline().rpartition("\n")[0].split()
"""
WORKER = r"""
import sys, time
from client import ask
while True:
    try:
        if taken := ask("POP"):
            ask(f"COMMIT {taken[0]} {taken[1] if sys.argv[1] == 'fenced' else ''}")
        else:
            time.sleep(2)
    except OSError:
        time.sleep(2)
"""
SUITE = r"""
import os, time, unittest
from client import ask
def work(self):
    job = os.urandom(4).hex()
    ask(f"PUSH {job}")
    for _ in range(30):
        time.sleep(2)
        if job in (done := ask("GET")):
            return self.assertEqual(len(done), len(set(done)), "a job was done twice")
    raise TimeoutError
Jobs = type("Jobs", (unittest.TestCase,), {f"test_{n:02}": work for n in range(20)})
"""
COMPOSE = """
services:
  queue: {image: redis}
  worker: {build: ., command: "python3 -S worker.py ${VERSION}", deploy: {replicas: 2}, restart: always}
"""


def campaign(lab, version, code):
    (lab.folder / "tools/python3").symlink_to("/usr/bin/python3")
    files = {"tools/redis-server": QUEUE, "client.py": CLIENT, "worker.py": WORKER, "test_jobs.py": SUITE,
             "compose.yaml": COMPOSE}
    for name, text in files.items():
        lab.write(name, text)
    return lab.orrery("test --with compose.yaml --faults production --vary none --stalls none --seed 1 --runs 8 "
                      "--max-failures 1 --jobs 1 -- python3 -S -m unittest", code, VERSION=version)


@pytest.mark.slow
def test_a_zombie_does_its_job_again(lab):
    output = campaign(lab, "unfenced", 1)
    assert "a job was done twice" in output and "cause: process-pause at worker" in output


@pytest.mark.slow
def test_a_fenced_worker_survives_the_same_pauses(lab):
    assert re.search(r"process-pauses [1-9]", campaign(lab, "fenced", 0))
