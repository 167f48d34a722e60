#!/usr/bin/env python3
"""Broadcast with batches and retries. It has a race unless it is started with the argument `fixed`."""
import json
import sys
import threading
import time
from typing import Any

FIXED = sys.argv[1:] == ["fixed"]
lock = threading.Lock()
name = ""
seen: set[int] = set()
# What each peer has not acknowledged yet.
pending: dict[str, set[int]] = {}


def send(dest: str, body: dict[str, Any]) -> None:
    sys.stdout.write(json.dumps({"src": name, "dest": dest, "body": body}) + "\n")
    sys.stdout.flush()


def gossip() -> None:
    while True:
        time.sleep(0.1)
        with lock:
            for peer, values in pending.items():
                if values:
                    send(peer, {"type": "gossip", "values": sorted(values)})


def handle(src: str, body: dict[str, Any]) -> None:
    global name
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        name = body["node_id"]
        pending.update({peer: set() for peer in body["node_ids"] if peer != name})
    elif body["type"] == "broadcast":
        seen.add(body["message"])
        for values in pending.values():
            values.add(body["message"])
    elif body["type"] == "read":
        reply["messages"] = sorted(seen)
    elif body["type"] == "gossip":
        seen.update(body["values"])
        reply = {"type": "gossip_ok", "values": body["values"]}
    elif body["type"] == "gossip_ok":
        # The race: a value that arrived while the batch was in flight is dropped with it.
        done = set(body["values"] if FIXED else pending[src])
        pending[src] -= done
        sys.stderr.write(f"{src} has {sorted(done)}\n")
        return
    send(src, reply)


threading.Thread(target=gossip, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])
