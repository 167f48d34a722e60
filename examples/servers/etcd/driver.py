"""Performs lin-kv, txn-list-append, set, watch and lock through etcd's JSON gateway."""
import base64
import http.client
import json
import os
import threading
import time
from typing import Any

from orrery_sim.driver import (
    CONFLICT, CRASH, NO_SUCH_KEY, PRECONDITION_FAILED, UNAVAILABLE, Body, Failure, errors_as, padding, serve,
    unpadded, workload)

FAILURES = (OSError, http.client.HTTPException, ValueError)
SERVER = os.environ["ORRERY_SERVER"]
SERIALIZABLE = os.environ.get("READS") == "serializable"
connection = http.client.HTTPConnection(SERVER, 2379, timeout=float(os.environ.get("DEADLINE", 2)))
watched: list[int] = []
lease = ""


def encode(value: Any) -> str:
    return base64.b64encode(json.dumps(value).encode()).decode()


def decode(pair: Body) -> Any:
    return json.loads(base64.b64decode(pair["value"]))


def call(method: str, request: Body, link: http.client.HTTPConnection = connection) -> Body:
    link.request("POST", f"/v3/{method}", json.dumps(request).encode())
    response = link.getresponse()
    result: Body = json.load(response)
    if response.status != 200:
        raise OSError(result.get("message"))
    return result


def ballast(request: Body) -> list[Body]:
    """Puts the padding into a key of its own, so that reads of a whole set or list stay small."""
    filler = padding(request)
    return [{"requestPut": {"key": encode("padding"), "value": encode(filler)}}] if filler else []


def add(request: Body) -> None:
    element = encode(request["element"])
    pair = {"key": element if workload() == "set" else encode("watched"), "value": element}
    if more := ballast(request):
        call("kv/txn", {"success": [{"requestPut": pair}] + more})
    else:
        call("kv/put", pair)


def padded(request: Body, field: str) -> str:
    return encode(f"{request[field]}{padding(request, of='from' if field == 'from' else None)}")


def register(request: Body) -> Body:
    key = encode(request["key"])
    if request["type"] == "read":
        found = call("kv/range", {"key": key, "serializable": SERIALIZABLE}).get("kvs")
        if not found:
            raise Failure(NO_SUCH_KEY)
        return {"value": unpadded(base64.b64decode(found[0].get("value", ""))[1:-1])}
    if request["type"] == "write":
        call("kv/put", {"key": key, "value": padded(request, "value")})
        return {}
    result = call("kv/txn", {
        "compare": [{"key": key, "target": "VALUE", "value": padded(request, "from")}],
        "success": [{"requestPut": {"key": key, "value": padded(request, "to")}}],
    })
    if not result.get("succeeded"):
        raise Failure(PRECONDITION_FAILED)
    return {}


def transaction(request: Body) -> Body:
    """Reads all keys, and writes if none has changed since."""
    steps = request["txn"]
    keys = sorted({key for _, key, _ in steps})
    ranges = call("kv/txn", {"success": [{"requestRange": {"key": encode(key)}} for key in keys]})["responses"]
    pairs = {key: one["response_range"].get("kvs", [{}])[0] for key, one in zip(keys, ranges)}
    lists = {key: decode(pair) if pair else [] for key, pair in pairs.items()}
    for step in steps:
        if step[0] == "r":
            step[2] = list(lists[step[1]])
        else:
            lists[step[1]].append(step[2])
    result = call("kv/txn", {
        "compare": [{"key": encode(key), "target": "MOD", "mod_revision": pair.get("mod_revision", "0")}
                    for key, pair in pairs.items()],
        "success": [{"requestPut": {"key": encode(key), "value": encode(lists[key])}}
                    for key in sorted({key for kind, key, _ in steps if kind != "r"})] + ballast(request),
    })
    if not result.get("succeeded"):
        raise Failure(CONFLICT)
    return {"txn": steps}


def watch() -> None:
    """Follows one key from its first revision, and resumes behind the last event after a failure."""
    revision = 0
    while True:
        try:
            # A member that loses power closes no connection, so only a timeout ends the wait.
            stream = http.client.HTTPConnection(SERVER, 2379, timeout=5)
            request = {"create_request": {"key": encode("watched"), "start_revision": revision + 1}}
            stream.request("POST", "/v3/watch", json.dumps(request).encode())
            for chunk in stream.getresponse():
                for event in json.loads(chunk).get("result", {}).get("events", []):
                    watched.append(decode(event["kv"]))
                    revision = int(event["kv"]["mod_revision"])
        except FAILURES:
            pass
        time.sleep(0.2)


def read_watched() -> Body:
    """Waits until the watch has reached the current value."""
    latest = call("kv/range", {"key": encode("watched")}).get("kvs")
    for _ in range(100):
        if not latest or decode(latest[0]) in watched:
            return {"value": watched}
        time.sleep(0.02)
    raise Failure(UNAVAILABLE)


def read_set() -> Body:
    """Each element is a key of its own; "~" is above all their digits."""
    pairs = call("kv/range", {"key": encode(0), "range_end": base64.b64encode(b"~").decode()}).get("kvs", [])
    # A key is put once, so a higher version shows that an entry of the log was applied again.
    return {"value": [decode(pair) for pair in pairs for _ in range(int(pair["version"]))]}


def acquire() -> Body:
    """The lock is a key with a lease; the revision of its creation is the fencing token."""
    global lease
    lease = call("lease/grant", {"TTL": 2})["ID"]
    result = call("kv/txn", {
        "compare": [{"key": encode("lock"), "target": "CREATE", "create_revision": "0"}],
        "success": [{"requestPut": {"key": encode("lock"), "lease": lease}}],
    })
    if not result.get("succeeded"):
        raise Failure(CONFLICT)
    return {"token": int(result["header"]["revision"])}


def perform(request: Body) -> Body:
    match request["type"]:
        case "read" if "key" not in request:
            return read_set() if workload() == "set" else read_watched()
        case "read" | "write" | "cas":
            return register(request)
        case "txn":
            return transaction(request)
        case "acquire":
            return acquire()
        case "add":
            add(request)
        case "work":
            time.sleep(request["ms"] / 1000)
        case "release":
            call("lease/revoke", {"ID": lease})
    return {}


def answer(request: Body) -> Body:
    # A request that was never sent has certainly failed; any other may still take effect.
    with errors_as(UNAVAILABLE, *FAILURES, then=connection.close):
        if connection.sock is None:
            connection.connect()
    with errors_as(CRASH, *FAILURES, then=connection.close):
        return perform(request)


def local_read(server: str) -> Body:
    """Each key of one member with its revisions; a serializable read asks no other member."""
    link = http.client.HTTPConnection(server, 2379, timeout=2)
    everything = {"key": "AA==", "range_end": "AA==", "serializable": True, "keys_only": True}
    with errors_as(UNAVAILABLE, *FAILURES, then=link.close):
        pairs = call("kv/range", everything, link).get("kvs", [])
    link.close()
    return {base64.b64decode(pair.pop("key")).decode(): pair for pair in pairs}


def start() -> None:
    if workload() == "watch":
        threading.Thread(target=watch, daemon=True).start()


serve(answer, start=start, local_read=local_read)
