"""Copies changes from PostgreSQL to Redis as PUBLISH says, at least once; the view ignores repeats."""
import os
import re
import time
from typing import Any

import psycopg2.extras
import redis

PUBLISH = os.environ["PUBLISH"]
DATABASE = {"host": os.environ["ORRERY_NODES_PRIMARY"], "user": "postgres", "sslmode": "disable"}
TABLE = "versions" if PUBLISH == "cdc" else "outbox"
apply = redis.Redis(os.environ["ORRERY_NODES_CACHE"]).register_script(
    "if tonumber(redis.call('HGET', 'view', ARGV[1]) or 0) < tonumber(ARGV[2]) then "
    "redis.call('HSET', 'view', ARGV[1], ARGV[2]) end")


def consume(message: Any) -> None:
    if message.payload.startswith(f"table public.{TABLE}:"):
        apply(args=re.findall(r"\]:(\d+)", message.payload)[:2])
    message.cursor.send_feedback(flush_lsn=message.data_start)


def tail() -> None:
    cursor = psycopg2.connect(**DATABASE, connection_factory=psycopg2.extras.LogicalReplicationConnection).cursor()
    cursor.start_replication(slot_name="connector", decode=True, status_interval=1)
    print("running", flush=True)
    cursor.consume_stream(consume)


def poll() -> None:
    """With dual writes the outbox stays empty."""
    connection = psycopg2.connect(**DATABASE)
    connection.autocommit = True
    cursor = connection.cursor()
    print("running", flush=True)
    while True:
        cursor.execute("SELECT key, version, id FROM outbox ORDER BY id")
        for key, version, row in cursor.fetchall():
            apply(args=[key, version])
            cursor.execute("DELETE FROM outbox WHERE id = %s", [row])
        time.sleep(0.1)


if PUBLISH in ("cdc", "outbox-tailed"):
    tail()
else:
    poll()
