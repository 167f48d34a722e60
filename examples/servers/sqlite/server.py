"""Serves a set from an SQLite database. Each connection brings one line: "add ELEMENT BYTES" or "read".

With arguments it is an operator's second connection, which runs those statements. The variables named in PRAGMAS
set those pragmas. It imports little, since most of a run's cost is its restarts.
"""
import os
import signal
import socket
import sqlite3
import sys
import time

PRAGMAS = "SYNCHRONOUS", "AUTO_VACUUM", "JOURNAL_MODE", "CACHE_SIZE", "WAL_AUTOCHECKPOINT", "JOURNAL_SIZE_LIMIT"
SCHEMA = """
BEGIN;
CREATE TABLE IF NOT EXISTS elements (element INTEGER UNIQUE);
CREATE TABLE IF NOT EXISTS paddings (slot INTEGER PRIMARY KEY, element INTEGER, padding BLOB);
CREATE TABLE IF NOT EXISTS totals AS SELECT 0 AS elements, 0 AS bytes, 0 AS commits;
COMMIT;
"""
BYTES = "(SELECT total(length(padding)) FROM paddings)"
database = sqlite3.connect("set.db", isolation_level=None)
# A commit that failed or was killed may be visible although it is not synced. The next one makes it durable.
is_synced = False


def padding(element: int, size: int) -> bytes:
    """It differs between elements, so that a stale page shows."""
    return (b"%7d " % element * (size // 8 + 1))[:size]


def verify() -> None:
    """Raises an error if the file is corrupt, or holds a part of a transaction."""
    faults = [line for line, in database.execute("PRAGMA integrity_check") if line != "ok"]
    agreement = f"SELECT elements = (SELECT count(*) FROM elements) AND bytes = {BYTES} FROM totals"
    if database.execute(agreement).fetchall() != [(1,)]:
        faults.append("the totals do not match the tables")
    for element, stored in database.execute("SELECT element, padding FROM paddings").fetchall():
        if stored != padding(element, len(stored)):
            faults.append(f"the padding of {element} has changed")
    if faults:
        raise sqlite3.DatabaseError(f"the database is corrupt: {faults}")


def add(element: int, size: int) -> None:
    """Changes several pages in place, and frees and reuses others. Some additions first roll back other work."""
    if element % 7 == 3:
        database.executescript("BEGIN IMMEDIATE; UPDATE paddings SET padding = zeroblob(5000); ROLLBACK")
    database.execute("BEGIN IMMEDIATE")
    database.execute("INSERT INTO elements VALUES (?)", [element])
    if element % 7 == 6:
        for statement in "SAVEPOINT trial", "UPDATE paddings SET padding = zeroblob(5000)", "ROLLBACK TO trial":
            database.execute(statement)
    database.execute("REPLACE INTO paddings VALUES (?, ?, ?)", [element % 5, element, padding(element, size)])
    database.execute(f"UPDATE totals SET elements = elements + 1, bytes = {BYTES}, commits = commits + 1")
    database.execute("COMMIT")


def perform(words: list[bytes]) -> str:
    global is_synced
    try:
        database.rollback()
        if words[0] == b"add":
            add(int(words[1]), int(words[2]))
            is_synced = True
            return "ok"
        if not is_synced:
            database.execute("UPDATE totals SET commits = commits + 1")
            is_synced = True
        return "ok" + "".join(f" {element}" for element, in database.execute("SELECT element FROM elements"))
    # This is a lock or a disk error. Corruption raises its base class.
    except sqlite3.OperationalError as error:
        is_synced = False
        try:
            database.rollback()
            verify()
        except sqlite3.OperationalError as second:
            return f"{error}, and then {second}"
        return str(error)


def answer(line: bytes) -> str:
    try:
        return perform(line.split())
    except sqlite3.DatabaseError as error:
        return f"corrupt {error!r}"


def serve() -> None:
    database.executescript(SCHEMA)
    verify()
    listener = socket.create_server(("", 7000))
    while True:
        client, _ = listener.accept()
        client.settimeout(0.2)
        try:
            with client, client.makefile("rb") as lines:
                if (line := lines.readline()).endswith(b"\n"):
                    client.sendall(answer(line).encode() + b"\n")
        except OSError as error:
            print("lost a client:", error)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
try:
    for pragma in PRAGMAS:
        # Setting auto_vacuum again would be a commit at every start.
        if pragma in os.environ and not (pragma == "AUTO_VACUUM" and os.path.getsize("set.db")):
            database.execute(f"PRAGMA {pragma} = {os.environ[pragma]}")
    if len(sys.argv) == 1:
        serve()
    database.create_function("sleep", 1, time.sleep)
    database.executescript(";".join(sys.argv[1:]))
finally:
    database.close()
