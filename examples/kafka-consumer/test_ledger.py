"""Ordinary integration tests: they know nothing of Orrery, and run against `docker compose up` too."""
import json
import os
import time
import uuid
from contextlib import closing

import psycopg2
import pytest
from confluent_kafka import Producer

KAFKA = os.environ.get("KAFKA_BOOTSTRAP_SERVERS", "127.0.0.1:9092")
DATABASE = os.environ.get("DATABASE_URL", "postgresql://postgres:postgres@127.0.0.1/postgres")
# A group takes 45 s to notice that a member is gone.
PATIENCE_SECONDS = 90


def select(query: str, *values: object) -> list[str]:
    with closing(psycopg2.connect(DATABASE)) as database, database.cursor() as sql:
        sql.execute(query, values)
        return [row[0] for row in sql.fetchall()]


def pay(count: int) -> list[str]:
    # Without idempotence, the producer's own retries would put duplicates into the topic.
    producer = Producer({"bootstrap.servers": KAFKA, "enable.idempotence": True})
    payments = [f"payment-{uuid.uuid4().hex[:8]}" for _ in range(count)]
    errors: list[object] = []
    for payment in payments:
        producer.produce("payments", json.dumps({"id": payment, "cents": 100}), key=payment,
                         on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if any(errors):
        raise ConnectionError(errors)
    return payments


@pytest.mark.parametrize("count", [1, 2, 3, 4, 5, 6])
def test_payments_are_booked(count: int) -> None:
    missing = set(pay(count))
    deadline = time.monotonic() + PATIENCE_SECONDS
    pause = 0.05
    while missing and time.monotonic() < deadline:
        time.sleep(pause)
        pause = min(2 * pause, 5)
        missing -= set(select("SELECT payment FROM ledger WHERE payment = ANY(%s)", sorted(missing)))
    assert not missing, f"{min(missing)} was never booked"


def test_no_payment_is_booked_twice() -> None:
    repeated = select("SELECT payment FROM ledger GROUP BY payment HAVING count(*) > 1")
    assert not repeated, f"{repeated[0]} was booked twice"
