"""Stands in for the payment provider. Like real ones, it charges once for each Idempotency-Key."""
import json
import sqlite3
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any


def execute(statement: str, *values: object) -> list[Any]:
    """A test may crash this node too, so a charge is on the disk before it is confirmed."""
    with closing(sqlite3.connect("charges.db", timeout=60, isolation_level=None)) as database:
        database.execute("PRAGMA synchronous = EXTRA")
        return database.execute(statement, values).fetchall()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        charge = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        key = self.headers["Idempotency-Key"]
        row = (key, charge["order"], charge["cents"])
        is_new = execute("INSERT OR IGNORE INTO charges VALUES (?, ?, ?) RETURNING 1", *row)
        self.log_message("%s order %d", "charged" if is_new else "had already charged", charge["order"])
        self.answer(charge)

    def do_GET(self) -> None:
        self.answer([{"order": order, "cents": cents} for _, order, cents in execute("SELECT * FROM charges")])

    def answer(self, value: object) -> None:
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_: object, **__: object) -> None:
        pass


execute("CREATE TABLE IF NOT EXISTS charges (key TEXT UNIQUE, order_id INTEGER, cents INTEGER)")
ThreadingHTTPServer(("", 9000), Handler).serve_forever()
