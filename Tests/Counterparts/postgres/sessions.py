"""Users increment a counter at the primary and read it as READS says; GUARANTEE is what is checked."""
import os
import random
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import psycopg2

READS, GUARANTEE = os.environ["READS"], os.environ["GUARANTEE"]
PRIMARY, STANDBYS = os.environ["ORRERY_NODES_PRIMARY"], os.environ["ORRERY_NODES_STANDBY"].split(",")
# The highest value that any request has returned.
latest = 0


class User:
    def __init__(self, number: int) -> None:
        self.hosts = {"leader": [PRIMARY], "fixed": [STANDBYS[number % len(STANDBYS)]]}.get(READS, STANDBYS)
        self.connections: dict[str, Any] = {}
        # A session token is a position in the write-ahead log; there is one for each device.
        self.tokens = [0] * {"token": 1, "two-devices": 2}.get(READS, 0)
        # Without a user who only reads, all would soon wait for a standby that lags.
        self.write_share = 0.0 if number == 2 else 0.3
        self.written = self.read = self.reads = 0

    def ask(self, host: str, statement: str) -> int:
        if host not in self.connections or self.connections[host].closed:
            self.connections[host] = psycopg2.connect(
                host=host, user="postgres", sslmode="disable", connect_timeout=2, tcp_user_timeout=1000)
            self.connections[host].autocommit = True
        cursor = self.connections[host].cursor()
        cursor.execute(statement)
        return int(cursor.fetchone()[0])

    def position(self, host: str) -> int:
        return self.ask(host, "SELECT coalesce(pg_last_wal_replay_lsn(), pg_current_wal_lsn()) - '0/0'")

    def step(self) -> None:
        global latest
        writes, device = random.random() < self.write_share, random.randrange(len(self.tokens) or 1)
        host = PRIMARY if writes else random.choice(self.hosts)
        least = {"read-your-writes": self.written, "monotonic-reads": self.read, "linearizable": latest,
                 "causal": max(self.written, self.read)}[GUARANTEE]
        while self.tokens and self.position(host) < self.tokens[device]:
            time.sleep(0.01)
        value = self.ask(host, "UPDATE counter SET value = value + 1 RETURNING value" if writes
                         else "SELECT value FROM counter")
        if self.tokens:
            self.tokens[device] = self.position(host)
        if value < least:
            print(f"anomaly: {GUARANTEE}: {host} returns {value} after {least}", flush=True)
        latest = max(latest, value)
        if writes:
            self.written = value
        else:
            self.read, self.reads = value, self.reads + 1


def work(number: int) -> int:
    user, end = User(number), time.monotonic() + float(os.environ["SECONDS"])
    while time.monotonic() < end:
        try:
            user.step()
        except psycopg2.Error:
            time.sleep(0.05)
        time.sleep(random.uniform(0, 0.03))
    return user.reads


User(0).ask(PRIMARY, "CREATE TABLE counter AS SELECT 0 AS value; SELECT 0")
with ThreadPoolExecutor(3) as pool:
    assert sum(pool.map(work, range(3))) >= 20, "too few reads have succeeded"
