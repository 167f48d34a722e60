"""Performs set, queue and lock with redis-py, through Sentinel if the scenario has that role."""
import contextlib
import json
import os
import time

import redis
import redis.sentinel
from orrery_sim.driver import CONFLICT, CRASH, EMPTY, UNAVAILABLE, Body, Failure, errors_as, padding, serve
from redis.backoff import NoBackoff
from redis.retry import Retry

TIMEOUTS = {"socket_timeout": 1, "socket_connect_timeout": 1}
if sentinels := os.environ.get("ORRERY_NODES_SENTINEL"):
    addresses = [(name, 26379) for name in sentinels.split(",")]
    client = redis.sentinel.Sentinel(addresses, **TIMEOUTS).master_for("main")
else:
    # A retry could apply a write twice.
    client = redis.Redis(os.environ["ORRERY_SERVER"], retry=Retry(NoBackoff(), 0), **TIMEOUTS)
lock = client.lock("lock", timeout=2)
assertions = open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a")


def write(request: Body) -> None:
    """Even elements are written in a transaction that counts them, and odd ones by plain commands."""
    element = request["element"]
    is_counted = element % 2 == 0
    commands = client.pipeline(transaction=is_counted)
    if request["type"] == "add":
        commands.sadd("set", element)
    else:
        commands.rpush("queue", element)
    if filler := padding(request):
        commands.set(f"padding:{element % 5}", filler)
    if is_counted:
        commands.incr("even")
    # One command may be refused after another has been applied.
    with errors_as(CRASH, redis.ResponseError):
        commands.execute()


def read() -> Body:
    if sentinels:
        return {"value": [int(element) for element in client.smembers("set")]}
    # After a kill, Redis serves the end of its log without syncing it. A write makes what is read durable.
    members, counted, _ = client.pipeline().smembers("set").get("even").incr("reads").execute()
    elements = [int(element) for element in members]
    details = {"found": sum(element % 2 == 0 for element in elements), "counted": int(counted or 0)}
    assertion = {
        "message": "a transaction is applied whole and once", "assert_type": "always", "hit": True,
        "condition": details["found"] == details["counted"], "details": details}
    print(json.dumps({"antithesis_assert": assertion}), file=assertions, flush=True)
    return {"value": elements}


def dequeue() -> Body:
    """Redis's reliable queue: an element stays in `taken` until it has arrived, so a lost reply loses nothing."""
    with errors_as(UNAVAILABLE, redis.RedisError):
        element = client.lmove("queue", "taken")
    if element is None:
        raise Failure(EMPTY)
    with contextlib.suppress(redis.RedisError):
        client.lrem("taken", 1, element)
    return {"element": int(element)}


def perform(request: Body) -> Body:
    match request["type"]:
        case "read":
            return read()
        case "dequeue":
            return dequeue()
        case "drain":
            left = client.lrange("queue", 0, -1) + client.lrange("taken", 0, -1)
            return {"elements": [int(element) for element in left]}
        case "acquire" if not lock.acquire(blocking=False):
            raise Failure(CONFLICT)
        case "add" | "enqueue":
            write(request)
        case "work":
            time.sleep(request["ms"] / 1000)
        case "release":
            lock.release()
    return {}


def answer(request: Body) -> Body:
    with errors_as(CRASH, redis.RedisError):
        with errors_as(UNAVAILABLE, redis.ResponseError, redis.sentinel.MasterNotFoundError):
            return perform(request)


serve(answer)
