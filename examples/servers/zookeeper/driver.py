"""Performs lin-kv with kazoo: a register is a znode, and a compare-and-set checks its version."""
import json
import os
import sys
from typing import Any

from kazoo import exceptions
from kazoo.client import KazooClient
from kazoo.handlers.threading import KazooTimeoutError

Body = dict[str, Any]
CRASH, NO_SUCH_KEY, PRECONDITION_FAILED, CONFLICT = 13, 20, 22, 30
# What comes before each read: nothing, sync, or a write. Only a write is a quorum operation.
BEFORE_READ = os.environ.get("BEFORE_READ", "write")
client = KazooClient(os.environ["ORRERY_SERVER"], timeout=4, connection_retry={"max_tries": -1, "max_delay": 0.5})


def perform(request: Body) -> Body:
    if request["type"] == "init":
        client.start(timeout=60)
        return {}
    path = f"/{request['key']}"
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
    data, status = client.get_async(path).get(timeout=2)
    if request["type"] == "read":
        return {"value": int(data)}
    if int(data) != request["from"]:
        return {"code": PRECONDITION_FAILED}
    client.set_async(path, str(request["to"]).encode(), status.version).get(timeout=2)
    return {}


def answer(request: Body) -> Body:
    try:
        result = perform(request)
    except exceptions.NoNodeError:
        result = {"code": NO_SUCH_KEY}
    except (exceptions.BadVersionError, exceptions.NodeExistsError):
        result = {"code": CONFLICT}
    except (exceptions.KazooException, KazooTimeoutError) as error:
        result = {"code": CRASH, "text": repr(error)}
    return result | {"type": "error" if "code" in result else request["type"] + "_ok"}


for line in sys.stdin:
    message = json.loads(line)
    body = answer(message["body"]) | {"in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
