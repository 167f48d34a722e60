"""Concurrent transactions that show one ANOMALY, if ISOLATION and PROTECTION allow it."""
import os
import random
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import psycopg2

ANOMALY, PROTECTION = os.environ["ANOMALY"], os.environ["PROTECTION"]
LOCKING = " FOR UPDATE" if PROTECTION == "for-update" else ""


class Session:
    def __init__(self, number: int) -> None:
        self.number = number
        self.connection = psycopg2.connect(host=os.environ["ORRERY_SERVER"], user="postgres", sslmode="disable")
        self.connection.set_session(isolation_level=os.environ["ISOLATION"])
        self.cursor = self.connection.cursor()

    def run(self, statement: str, *values: Any) -> list[int]:
        time.sleep(random.uniform(0, 0.003))
        self.cursor.execute(statement, values)
        return [value for value, in self.cursor] if self.cursor.description else []

    def read(self, key: int, suffix: str = "") -> int:
        return self.run("SELECT value FROM pair WHERE key = %s" + suffix, key)[0]

    def write(self, key: int, value: int) -> None:
        self.run("UPDATE pair SET value = %s WHERE key = %s", value, key)


def report(occurs: bool) -> None:
    if occurs:
        print(f"anomaly: {ANOMALY}", flush=True)


def dirty_write(session: Session) -> None:
    report(len(set(session.run("SELECT value FROM pair"))) > 1)
    for key in 0, 1:
        session.write(key, session.number)


def dirty_read(session: Session) -> None:
    report(session.read(0) < 0)
    session.write(0, -1)
    session.read(1)
    session.connection.rollback()


def read_skew(session: Session) -> None:
    if session.number == 0:
        return report(session.read(0) + session.read(1) != 0)
    for key, amount in (0, -1), (1, 1):
        session.run("UPDATE pair SET value = value + %s WHERE key = %s", amount, key)


def lost_update(session: Session) -> None:
    """Each increment leaves a receipt, so the counter must equal their number."""
    report(session.run("SELECT value - (SELECT count(*) FROM bookings) FROM pair WHERE key = 0") != [0])
    old = session.read(0, LOCKING)
    if PROTECTION == "atomic":
        session.run("UPDATE pair SET value = value + 1 WHERE key = 0")
    elif PROTECTION != "compare-and-set":
        session.write(0, old + 1)
    elif not session.run("UPDATE pair SET value = %s WHERE key = 0 AND value = %s RETURNING key", old + 1, old):
        return
    session.run("INSERT INTO bookings VALUES (%s)", session.number)


def write_skew(session: Session) -> None:
    """A doctor leaves, which is a 1, only if both are on call."""
    absent = sum(session.run("SELECT value FROM pair ORDER BY key" + LOCKING))
    report(absent == 2)
    session.write(session.number % 2, int(absent == 0))


def phantom(session: Session) -> None:
    guests = session.run("SELECT guest FROM bookings" + LOCKING)
    report(len(guests) > 1)
    session.run("DELETE FROM bookings WHERE guest = %s" if guests else "INSERT INTO bookings VALUES (%s)",
                session.number)


def work(number: int) -> int:
    """Returns the number of transactions that were not aborted."""
    session, finished = Session(number), 0
    transaction = globals()[ANOMALY.replace("-", "_")]
    for _ in range(30):
        try:
            if PROTECTION == "materialized":
                session.run("UPDATE conflict SET value = value + 1")
            transaction(session)
            session.connection.commit()
            finished += 1
        except psycopg2.extensions.TransactionRollbackError:
            session.connection.rollback()
    return finished


first = Session(0)
first.run("CREATE TABLE pair AS SELECT generate_series(0, 1) AS key, 0 AS value;"
          "CREATE TABLE conflict AS SELECT 0 AS value; CREATE TABLE bookings (guest int)")
first.connection.commit()
with ThreadPoolExecutor(3) as pool:
    assert sum(pool.map(work, range(3))) >= 20, "too few transactions have finished"
