"""Books each payment of a Kafka topic in PostgreSQL. The argument chooses one of four versions; three are wrong.

At any error the process exits, and Compose starts it again. All of the client's timeouts have their defaults.
"""
import json
import os
import pathlib
import signal
import sys
from typing import Any

import psycopg2
from confluent_kafka import OFFSET_BEGINNING, Consumer

database = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=10, keepalives_idle=10, tcp_user_timeout=20_000)
sql = database.cursor()
consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "ledger",
    "enable.auto.commit": False, "auto.offset.reset": "earliest", "allow.auto.create.topics": True,
})


def book(record: Any) -> None:
    payment = json.loads(record.value())
    sql.execute("INSERT INTO ledger VALUES (%s, %s)", [payment["id"], payment["cents"]])


def commit_first(record: Any) -> None:
    """Loses the payment if anything fails between the two commits."""
    consumer.commit(record, asynchronous=False)
    with database:
        book(record)


def commit_last(record: Any) -> None:
    """Books the payment twice if anything fails between the two commits."""
    with database:
        book(record)
    consumer.commit(record, asynchronous=False)


def unfenced(record: Any) -> None:
    """Survives any crash, but books the payment twice if the partition has meanwhile gone to another consumer."""
    with database:
        sql.execute("UPDATE offsets SET next = %s WHERE partition = %s", [record.offset() + 1, record.partition()])
        book(record)


def fenced(record: Any) -> None:
    """Books the payment only if this transaction is the one that moves the offset past it."""
    with database:
        sql.execute("UPDATE offsets SET next = %s WHERE partition = %s AND next <= %s",
                    [record.offset() + 1, record.partition(), record.offset()])
        if sql.rowcount == 1:
            book(record)


handle = {"commit-first": commit_first, "commit-last": commit_last, "unfenced": unfenced, "fenced": fenced}[sys.argv[1]]


def on_assign(_: Any, partitions: list[Any]) -> None:
    if handle in (unfenced, fenced):
        for assigned in partitions:
            with database:
                sql.execute("INSERT INTO offsets VALUES (%s, 0) ON CONFLICT DO NOTHING", [assigned.partition])
                sql.execute("SELECT next FROM offsets WHERE partition = %s", [assigned.partition])
                assigned.offset = sql.fetchall()[0][0] or OFFSET_BEGINNING
        consumer.assign(partitions)
    print("assigned partitions", [assigned.partition for assigned in partitions], flush=True)
    pathlib.Path("/tmp/joined").touch()


signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
consumer.list_topics("payments")  # This creates the topic.
consumer.subscribe(["payments"], on_assign=on_assign)
try:
    while True:
        record = consumer.poll(1)
        if record is not None and record.error():
            print(record.error(), flush=True)
        elif record is not None:
            handle(record)
finally:
    consumer.close()
