"""Performs set, queue and lock with redis-py, through Sentinel if the scenario has that role."""
import contextlib
import json
import os
import sys
import time
from typing import Any

import redis
import redis.sentinel

Body = dict[str, Any]
UNAVAILABLE, CRASH, EMPTY, CONFLICT = 11, 13, 20, 30
TIMEOUTS = {"socket_timeout": 1, "socket_connect_timeout": 1}
if sentinels := os.environ.get("ORRERY_NODES_SENTINEL"):
    addresses = [(name, 26379) for name in sentinels.split(",")]
    client = redis.sentinel.Sentinel(addresses, **TIMEOUTS).master_for("main")
else:
    client = redis.Redis(os.environ["ORRERY_SERVER"], **TIMEOUTS)
lock = client.lock("lock", timeout=2)


def dequeue() -> Body:
    """Redis's reliable queue: an element stays in `taken` until it has arrived, so a lost reply loses nothing."""
    try:
        element = client.lmove("queue", "taken")
    except redis.RedisError as error:
        return {"code": UNAVAILABLE, "text": str(error)}
    if element is None:
        return {"code": EMPTY}
    with contextlib.suppress(redis.RedisError):
        client.lrem("taken", 1, element)
    return {"element": int(element)}


def perform(request: Body) -> Body:
    match request["type"]:
        case "read":
            return {"value": [int(element) for element in client.smembers("set")]}
        case "dequeue":
            return dequeue()
        case "drain":
            left = client.lrange("queue", 0, -1) + client.lrange("taken", 0, -1)
            return {"elements": [int(element) for element in left]}
        case "acquire" if not lock.acquire(blocking=False):
            return {"code": CONFLICT}
        case "add":
            client.sadd("set", request["element"])
        case "enqueue":
            client.rpush("queue", request["element"])
        case "work":
            time.sleep(request["ms"] / 1000)
        case "release":
            lock.release()
    return {}


def answer(request: Body) -> Body:
    try:
        result = perform(request)
    except (redis.ResponseError, redis.sentinel.MasterNotFoundError) as error:
        result = {"code": UNAVAILABLE, "text": str(error)}
    except redis.RedisError as error:
        result = {"code": CRASH, "text": str(error)}
    return result | {"type": "error" if "code" in result else request["type"] + "_ok"}


for line in sys.stdin:
    message = json.loads(line)
    body = answer(message["body"]) | {"in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
