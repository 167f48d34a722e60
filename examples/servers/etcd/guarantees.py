"""Random traffic against one member, with etcd's documented API guarantees as assertions.

OPERATIONS names what a run uses: put, delete, get, compact, watch, lease and lock; flood, which leaves a lagging
member in need of a snapshot; and maintain. DURATION, TTL and DEADLINE are the seconds of the traffic, of a lease
and of a request.
"""
import base64
import http.client
import json
import os
import random
import threading
import time
from collections.abc import Callable
from typing import Any

from antithesis.assertions import always

Body = dict[str, Any]
SECONDS = float(os.environ.get("DURATION", 18))
TTL = int(os.environ.get("TTL", 3))
DEADLINE = float(os.environ.get("DEADLINE", 2))
OPERATIONS = os.environ["OPERATIONS"].split()
# The highest revision that a linearizable request has returned, and the last one that the watch has delivered.
seen = watched = 1
is_served = False
floods = iter(range(2_900))


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Client:
    def __init__(self, timeout: float) -> None:
        self.connection = http.client.HTTPConnection(os.environ["ORRERY_SERVER"], 2379, timeout=timeout)

    def send(self, method: str, **request: Any) -> http.client.HTTPResponse:
        self.connection.request("POST", f"/v3/{method}", json.dumps(request).encode())
        response = self.connection.getresponse()
        if response.status != 200:
            raise OSError(response.read())
        return response

    def call(self, method: str, **request: Any) -> Body:
        result: Body = json.load(self.send(method, **request))
        return result

    def renew(self, lease: str) -> bool:
        return int(self.call("lease/keepalive", ID=lease).get("result", {}).get("TTL", 0)) > 0


def keys(client: Client) -> None:
    global seen, is_served
    weights = {"put": 4, "delete": 3, "get": 2, "compact": 1}
    name = random.choices(list(weights), [weights[name] * (name in OPERATIONS) for name in weights])[0]
    key = encode(f"key-{random.randrange(3)}")
    if name == "compact":
        client.call("kv/compaction", revision=max(2, seen - random.choice([0, 0, 5])))
        return
    method = {"put": "kv/put", "delete": "kv/deleterange", "get": "kv/range"}[name]
    revision = int(client.call(method, key=key)["header"]["revision"])
    always(revision >= seen + (name == "put"), "the revision never decreases",
           {"request": name, "revision": revision, "earlier": seen})
    seen, is_served = revision, True


def watch(client: Client) -> None:
    """Every revision has an event, so a watch of all keys must deliver consecutive revisions."""
    global watched
    everything = {"key": encode("\0"), "range_end": encode("\0"), "start_revision": watched + 1}
    for chunk in client.send("watch", create_request=everything):
        result = json.loads(chunk).get("result", {})
        if "compact_revision" in result:
            watched = int(result["compact_revision"]) - 1
            break
        for event in result.get("events", []):
            revision = int(event["kv"]["mod_revision"])
            details = {"revision": revision, "previous": watched, "start": everything["start_revision"]}
            always(revision > watched, "a watch delivers events in order, once", details)
            always(revision <= watched + 1, "a watch misses no event", details)
            watched = revision
        if random.random() < 0.02:
            break
    client.connection.close()


def lease(client: Client) -> None:
    """Keeps a lease alive for as long as it can, through any number of errors."""
    renewed = time.monotonic()
    granted = client.call("lease/grant", TTL=TTL)["ID"]
    key = encode(f"lease-{granted}")
    client.call("kv/put", key=key, lease=granted)

    def step(client: Client) -> bool:
        nonlocal renewed
        time.sleep(TTL / 10)
        asked = time.monotonic()
        if client.renew(granted):
            renewed = asked
        gone = "kvs" not in client.call("kv/range", key=key)
        age = round(time.monotonic() - renewed, 6)
        always(not gone or age >= TTL, "a lease lasts for its TTL after a renewal", {"ttl": TTL, "age": age})
        return gone

    repeat(step, client)


def lock(client: Client) -> None:
    granted = client.call("lease/grant", TTL=TTL)["ID"]
    held = client.call("lock/lock", name=encode("lock"), lease=granted)
    found = client.call("kv/range", key=held["key"], revision=held["header"]["revision"])
    always("kvs" in found, "a lock is granted only to a live lease", {"revision": held["header"]["revision"]})
    for _ in range(random.randrange(7)):
        client.renew(granted)
        time.sleep(0.5)
    client.call("lock/unlock", key=held["key"])


def flood(client: Client) -> None:
    """A leader keeps 5,000 entries for its followers; these change no key, which makes them cheap."""
    time.sleep(2)
    for _ in floods:
        client.call("kv/deleterange", key=encode("none"))


def maintain(client: Client) -> None:
    time.sleep(random.uniform(1, 8))
    if random.random() < 0.5:
        client.call("maintenance/defragment")
    else:
        members = client.call("cluster/member/list")["members"]
        client.call("maintenance/transfer-leadership", targetID=random.choice(members)["ID"])


def repeat(step: Callable[[Client], bool | None], client: Client) -> None:
    """Repeats a step until it returns true."""
    while True:
        try:
            if step(client):
                return
        except (OSError, http.client.HTTPException, ValueError):
            client.connection.close()
        time.sleep(random.uniform(0, 0.15))


def fail(arguments: threading.ExceptHookArgs) -> None:
    """A thread that dies must not leave a test that passes."""
    report(arguments)
    os._exit(1)


report, threading.excepthook = threading.excepthook, fail
patience = 15 if "flood" in OPERATIONS else DEADLINE + 3
threads = [(keys, DEADLINE), (watch, patience), (lease, TTL / 3), (lock, 3 * TTL + 1), (maintain, 2)]
for work, timeout in threads + [(flood, 2)] * 24:
    if work is keys or work.__name__ in OPERATIONS:
        threading.Thread(target=repeat, args=(work, Client(timeout)), daemon=True).start()
time.sleep(SECONDS)
# A run in which etcd has answered nothing must not pass; one that never ends is undecided.
while not is_served:
    time.sleep(1)
