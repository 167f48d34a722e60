"""Performs lin-kv and set with kazoo: a register or an element is a znode, and a compare-and-set checks its version."""
import os

from kazoo import exceptions
from kazoo.client import KazooClient
from kazoo.handlers.threading import KazooTimeoutError
from orrery_sim.driver import (
    CONFLICT, CRASH, NO_SUCH_KEY, PRECONDITION_FAILED, Body, Failure, errors_as, padding, serve)

FAILURES = (exceptions.KazooException, KazooTimeoutError)
# What comes before each read: nothing, sync, or a write. Only a write is a quorum operation.
BEFORE_READ = os.environ.get("BEFORE_READ", "write")
client = KazooClient(os.environ["ORRERY_SERVER"], timeout=4, connection_retry={"max_tries": -1, "max_delay": 0.5})


def perform(request: Body) -> Body:
    path = f"/{request.get('key', '')}"
    if request["type"] == "add":
        client.create_async(f"/{request['element']}", padding(request).encode()).get(timeout=2)
        return {}
    if filler := padding(request):
        # It goes through the log just ahead of the write, and no read has to fetch it.
        client.set_async("/", filler.encode())
    if request["type"] == "write":
        try:
            client.set_async(path, str(request["value"]).encode()).get(timeout=2)
        except exceptions.NoNodeError:
            client.create_async(path, str(request["value"]).encode()).get(timeout=2)
        return {}
    if BEFORE_READ == "sync":
        client.sync_async(path).get(timeout=2)
    elif BEFORE_READ == "write":
        client.set_async("/", b"").get(timeout=2)
    if "key" not in request:
        return {"value": [int(name) for name in client.get_children_async("/").get(timeout=2) if name.isdigit()]}
    data, status = client.get_async(path).get(timeout=2)
    if request["type"] == "read":
        return {"value": int(data)}
    if int(data) != request["from"]:
        raise Failure(PRECONDITION_FAILED)
    client.set_async(path, str(request["to"]).encode(), status.version).get(timeout=2)
    return {}


def answer(request: Body) -> Body:
    with errors_as(CRASH, *FAILURES), errors_as(NO_SUCH_KEY, exceptions.NoNodeError):
        with errors_as(CONFLICT, exceptions.BadVersionError, exceptions.NodeExistsError):
            return perform(request)


def local_read(server: str) -> list[str]:
    """The znodes of one server, which answers a read without `sync` from its own tree."""
    own = KazooClient(server, timeout=4)
    try:
        with errors_as(CRASH, *FAILURES):
            own.start(timeout=2)
            return sorted(own.get_children_async("/").get(timeout=2))
    finally:
        own.stop()
        own.close()


def start() -> None:
    with errors_as(CRASH, *FAILURES):
        client.start(timeout=60)


serve(answer, start=start, local_read=local_read)
