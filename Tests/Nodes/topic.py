"""A broker for the workload topic, and its driver: `topic.py server [FLAW]` and `topic.py driver`."""
import json
import os
import socket
import socketserver
import sys
import threading

from orrery_sim.driver import CRASH, errors_as, labelled, partitions, serve, unlabelled

FLAW = sys.argv[2] if len(sys.argv) > 2 else ""
lock = threading.Lock()
# A record is [stored text, whether it is committed]; the latter is None while its transaction is open.
logs: dict[int, list] = {}
transactions: dict[str, list] = {}
# The group has one position for each partition, which a rebalance takes back to the committed offset.
positions: dict[int, int] = {}
committed: dict[int, int] = {}


def end_transaction(client, commits):
    for place, record in enumerate(transactions.pop(client, [])):
        record[1] = commits and not (FLAW == "tears" and place == 0) or FLAW == "ignores-aborts"


def fetch(starts):
    """The committed records before the first open one of each partition; `starts` moves past them."""
    records = []
    for partition, log in logs.items():
        while (offset := starts.get(partition, 0)) < len(log) and log[offset][1] is not None:
            starts[partition] = offset + 1
            if log[offset][1]:
                records.append([partition, offset, log[offset][0]])
    return records


def append(request):
    log = logs.setdefault(request["partition"], [])
    log.append([request["text"], True if request["type"] == "send" else None])
    if request["type"] == "send_txn":
        transactions[request["client"]].append(log[-1])
    elif FLAW == "duplicates":
        log.append(log[-1])
    return {"offset": len(log) - 1}


def answer(request):
    kind, client = request["type"], request["client"]
    if kind in ("send", "send_txn"):
        return append(request)
    if kind in ("begin_txn", "commit_txn", "abort_txn", "read"):
        end_transaction(client, kind == "commit_txn")
        transactions[client] = []
    if kind == "subscribe":
        positions.clear()
        positions.update(committed)
    if kind == "commit" and FLAW != "forgets-commits":
        committed.update(request["offsets"])
    if kind == "poll":
        return {"records": fetch(positions)[FLAW == "skips":]}
    if kind == "read":
        return {"records": [record for record in fetch({}) if FLAW != "loses" or record[1] < 3]}
    return {"offsets": list(committed.items())} if kind == "committed" else {}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            with lock:
                self.wfile.write(json.dumps(answer(json.loads(line))).encode() + b"\n")


def perform(request):
    if request["type"] == "work":
        threading.Event().wait(request["ms"] / 1000)
        return {}
    assert request.get("partition", 0) < partitions()
    text = {"text": labelled(request)} if "value" in request else {}
    server = (os.environ["ORRERY_SERVER"], 7000)
    with errors_as(CRASH, OSError, ValueError), socket.create_connection(server, 1) as link:
        link.sendall(json.dumps({**request, **text, "client": os.environ["ORRERY_NODE"]}).encode() + b"\n")
        reply = json.loads(link.makefile().readline())
    for record in reply.get("records", []):
        record[2] = unlabelled(record[2])
    return reply


if sys.argv[1] == "server":
    socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
else:
    serve(perform)
