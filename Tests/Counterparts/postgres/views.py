"""Writers update rows while a reader records the view in Redis; PROPERTY is judged against the commit order."""
import contextlib
import os
import random
import re
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import psycopg2
import redis

PUBLISH, KEYS = os.environ["PUBLISH"], [0, 1, 2]
View = tuple[int, ...]
cache = redis.Redis(os.environ["ORRERY_NODES_CACHE"], socket_timeout=0.2, socket_connect_timeout=0.2)
end = time.monotonic() + 3


def connect() -> Any:
    return psycopg2.connect(host=os.environ["ORRERY_NODES_PRIMARY"], user="postgres", sslmode="disable")


def read() -> View:
    return tuple(int(version or 0) for version in cache.hmget("view", KEYS))


def write() -> None:
    connection = connect()
    cursor = connection.cursor()
    while time.monotonic() < end:
        key = random.choice(KEYS)
        cursor.execute("UPDATE versions SET version = version + 1 WHERE key = %s RETURNING version", [key])
        version, = cursor.fetchone()
        if PUBLISH.startswith("outbox"):
            cursor.execute("INSERT INTO outbox VALUES (%s, %s)", [key, version])
        time.sleep(random.uniform(0, 0.04))
        if random.random() < 0.2:
            connection.rollback()
            continue
        connection.commit()
        time.sleep(random.uniform(0, 0.08))
        if PUBLISH == "dual-write":
            with contextlib.suppress(redis.RedisError):
                cache.hset("view", key, version)


def observe() -> list[tuple[View, View]]:
    """Each view, with what the database has committed just after it was read."""
    connection, seen = connect(), []
    connection.autocommit = True
    cursor = connection.cursor()
    while time.monotonic() < end:
        with contextlib.suppress(redis.RedisError):
            view = read()
            cursor.execute("SELECT version FROM versions ORDER BY key")
            seen.append((view, tuple(version for version, in cursor)))
    return seen


def prefixes() -> list[View]:
    cursor, rows, states = connect().cursor(), [0] * len(KEYS), []
    cursor.execute("SELECT data FROM pg_logical_slot_peek_changes('audit', NULL, NULL)")
    for change, in cursor:
        if change.startswith("table public.versions:"):
            key, version = map(int, re.findall(r"\]:(\d+)", change))
            rows[key] = version
        states.append(tuple(rows))
    return states


def exceeds(first: View, second: View) -> bool:
    return any(one > other for one, other in zip(first, second))


with ThreadPoolExecutor(3) as pool:
    writers = [pool.submit(write) for _ in range(3)]
    observations = observe()
    for writer in writers:
        writer.result()
time.sleep(5)
views, committed = [view for view, _ in observations] + [read()], prefixes()
assert len(set(views)) >= 5, "the view has hardly changed"
if {
    "view-committed-only": any(exceeds(view, stored) for view, stored in observations),
    "view-prefix": not set(views) <= set(committed),
    "view-monotonic": any(map(exceeds, views, views[1:])),
    "view-converges": views[-1] != committed[-1],
}[os.environ["PROPERTY"]]:
    print(f"anomaly: {os.environ['PROPERTY']}", flush=True)
