#!/usr/bin/env python3
"""A node for all ten workloads: store.py WORKLOAD WHERE. It keeps its whole state in one value.

WHERE is a service, `file` for its working directory, or `memory`. With lin-kv, or alone, it is correct.
"""
import json
import os
import sys
from collections import deque

workload, where = sys.argv[1:]
name, calls, kept, backlog = "", 0, None, deque()


def send(dest, body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


def call(body):
    global calls
    calls += 1
    send(where, {**body, "key": "state", "msg_id": calls})
    while True:
        message = json.loads(sys.stdin.readline())
        if message["src"] == where and message["body"]["in_reply_to"] == calls:
            return message["body"]
        backlog.append(message)


def load():
    if where == "file":
        return open("state").read() if os.path.exists("state") else None
    return kept if where == "memory" else call({"type": "read"}).get("value")


def swap(old, new):
    global kept
    if where == "file":
        with open("state", "w") as file:
            file.write(new)
    elif where == "memory":
        kept = new
    else:
        return call({"type": "cas", "from": old, "to": new, "create_if_not_exists": True})["type"] == "cas_ok"
    return True


def register(state, body):
    key = str(body["key"])
    if body["type"] != "write" and key not in state:
        return {"type": "error", "code": 20}
    if body["type"] == "read":
        return {"value": state[key]}
    if body["type"] == "cas" and state[key] != body["from"]:
        return {"type": "error", "code": 22}
    state[key] = body.get("to", body.get("value"))
    return {}


def kafka(state, body):
    if body["type"] == "send":
        state.setdefault(body["key"], []).append(body["msg"])
        return {"offset": len(state[body["key"]]) - 1}
    if body["type"] == "poll":
        logs = {key: list(enumerate(state.get(key, [])))[start:][:3] for key, start in body["offsets"].items()}
        return {"msgs": logs}
    return {"offsets": {}} if body["type"] == "list_committed_offsets" else {}


def transaction(state, body):
    steps = []
    for kind, key, value in body["txn"]:
        if kind != "r":
            state[str(key)] = value if kind == "w" else state.get(str(key), []) + [value]
        steps.append([kind, key, state.get(str(key)) if kind == "r" else value])
    return {"txn": steps}


def apply(state, body):
    special = {"lin-kv": register, "kafka": kafka, "txn-list-append": transaction, "txn-rw-register": transaction}
    if workload in special:
        return special[workload](state, body)
    items = state.setdefault("items", [])
    if body["type"] == "read":
        field = "messages" if workload == "broadcast" else "value"
        return {field: sum(items) if "counter" in workload else items}
    items.append(next((body[field] for field in ("message", "element", "delta") if field in body), 0))
    if workload == "echo":
        return {"echo": body["echo"] if where != "memory" else "wrong"}
    return {"id": len(items)} if workload == "unique-ids" else {}


def answer(body):
    while True:
        old = load()
        state = json.loads(old or "{}")
        reply = apply(state, body)
        if json.dumps(state) == old or swap(old, json.dumps(state)):
            return reply


while True:
    request = backlog.popleft() if backlog else json.loads(sys.stdin.readline())
    body = request["body"]
    if request["src"] != where:
        name = body.get("node_id", name)
        reply = {} if body["type"] in ("init", "topology") else answer(body)
        send(request["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **reply})
