"""Performs lin-kv in SQL, on the table that dqlite-demo creates.

It speaks dqlite's wire protocol, since the demo's HTTP interface has no compare-and-set.
"""
import contextlib
import os
import socket
import struct

from orrery_sim.driver import (
    CRASH, NO_SUCH_KEY, PRECONDITION_FAILED, UNAVAILABLE, Body, Failure, errors_as, padding, serve, unpadded,
)

FAILURE, LEADER, OPEN, EXECUTE, QUERY = 0, 0, 3, 8, 9


def text(string: str) -> bytes:
    data = string.encode()
    return data + bytes(8 - len(data) % 8)


def first_text(data: bytes) -> str:
    return data.partition(b"\0")[0].decode("latin-1")


def receive(link: socket.socket, size: int) -> bytes:
    data = b""
    while len(data) < size:
        if not (part := link.recv(size - len(data))):
            raise ConnectionError("the server closed the connection")
        data += part
    return data


def ask(link: socket.socket, kind: int, rest: bytes = b"", first: bytes = bytes(8)) -> bytes:
    """Most requests begin with the number of the database, which is 0 for the first that a connection opens."""
    link.sendall(struct.pack("<II", len(first + rest) // 8, kind) + first + rest)
    words, kind = struct.unpack("<IB3x", receive(link, 8))
    reply = receive(link, 8 * words)
    if kind == FAILURE:
        raise ConnectionError(first_text(reply[8:]))
    return reply


def connect(host: str, links: contextlib.ExitStack) -> socket.socket:
    link = links.enter_context(socket.create_connection((host, 9000), timeout=1))
    link.sendall(struct.pack("<Q", 1))
    return link


def put(link: socket.socket, key: object, value: str) -> None:
    ask(link, EXECUTE, text(f"INSERT OR REPLACE INTO model VALUES ('{key}', '{value}')"))


def confirm_leader(link: socket.socket) -> None:
    """A query, or an update that changes no row, asks no other server. A commit proves that this one still leads."""
    if os.environ.get("BEFORE_READ") == "write":
        put(link, "barrier", os.urandom(8).hex())


def read(link: socket.socket, key: int) -> int:
    # The count of columns and their name take a word each, as do the types of a row and the mark after the last.
    row = ask(link, QUERY, text(f"SELECT value FROM model WHERE key = '{key}'"))[16:-8]
    if not row:
        raise Failure(NO_SUCH_KEY)
    return unpadded(first_text(row[8:]))


def open_database(links: contextlib.ExitStack) -> socket.socket:
    leader = first_text(ask(connect(os.environ["ORRERY_SERVER"], links), LEADER)[8:])
    if not leader:
        raise Failure(UNAVAILABLE, "no leader")
    link = connect(leader.partition(":")[0], links)
    ask(link, OPEN, bytes(8) + text("volatile"), first=text("demo"))
    return link


def compare_and_set(link: socket.socket, request: Body) -> None:
    old, new = f"{request['from']}{padding(request, of='from')}", f"{request['to']}{padding(request)}"
    statement = f"UPDATE model SET value = '{new}' WHERE key = '{request['key']}' AND value = '{old}'"
    _, changed_rows = struct.unpack("<QQ", ask(link, EXECUTE, text(statement)))
    if changed_rows == 0:
        raise Failure(PRECONDITION_FAILED)


def perform(request: Body) -> Body:
    with contextlib.ExitStack() as links, errors_as(CRASH, OSError):
        with errors_as(UNAVAILABLE, OSError):
            link = open_database(links)
            if request["type"] != "write":
                confirm_leader(link)
        if request["type"] == "read":
            return {"value": read(link, request["key"])}
        if request["type"] == "cas":
            compare_and_set(link, request)
        else:
            put(link, request["key"], f"{request['value']}{padding(request)}")
    return {}


serve(perform)
