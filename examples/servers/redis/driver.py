"""Performs set, queue and lock with redis-py, through Sentinel if the scenario has that role."""
import contextlib
import os
import time

import redis
import redis.sentinel
from orrery_sim.driver import CONFLICT, CRASH, EMPTY, UNAVAILABLE, Body, Corrupt, Failure, errors_as, padding, serve
from redis.backoff import NoBackoff
from redis.retry import Retry

TRANSACTIONS = os.environ.get("TRANSACTIONS") == "on"
TIMEOUTS = {"socket_timeout": 1, "socket_connect_timeout": 1}
if sentinels := os.environ.get("ORRERY_NODES_SENTINEL"):
    addresses = [(name, 26379) for name in sentinels.split(",")]
    client = redis.sentinel.Sentinel(addresses, **TIMEOUTS).master_for("main")
else:
    # A retry could apply a write twice.
    client = redis.Redis(os.environ["ORRERY_SERVER"], retry=Retry(NoBackoff(), 0), **TIMEOUTS)
lock = client.lock("lock", timeout=2)


def write(request: Body) -> None:
    """The set is a hash of counts, so that a write shows if recovery replays it twice, or only in part."""
    element = request["element"]
    is_transaction = TRANSACTIONS and request["type"] == "add" and element % 2 == 0
    commands = client.pipeline(transaction=is_transaction)
    if request["type"] == "add":
        commands.hincrby("set", element, 2 if is_transaction else 1)
    else:
        commands.rpush("queue", element)
    if filler := padding(request):
        commands.set(f"padding:{element % 5}", filler)
    if is_transaction:
        commands.hincrby("set", element, -1)
    # One command may be refused after another has been applied.
    with errors_as(CRASH, redis.ResponseError):
        commands.execute()


def read() -> Body:
    commands = client.pipeline(transaction=False).hgetall("set")
    if not sentinels:
        # After a kill, Redis serves the end of its log without syncing it. A write makes what is read durable.
        commands.incr("reads")
    counts = commands.execute()[0]
    for element, count in counts.items():
        if count != b"1":
            raise Corrupt(f"element {int(element)} has the count {int(count)}")
    return {"value": [int(element) for element in counts]}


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
