"""A small shop: orders lie in PostgreSQL, prices are cached in Redis, and a provider takes the payments."""
import functools
import http.client
import json
import os
import ssl
import urllib.request
from typing import Any

import psycopg2
import redis
from flask import Flask, abort, request

app = Flask(__name__)
cache = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=1, socket_connect_timeout=1)
tls = ssl.create_default_context()


@functools.cache
def database() -> Any:
    connection = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=2, tcp_user_timeout=2000)
    connection.autocommit = True
    return connection


def query(statement: str, *values: object) -> Any:
    """Commits one statement, and returns its first row."""
    with database().cursor() as cursor:
        cursor.execute(statement, values)
        return cursor.fetchone()


def price(item: str) -> int:
    try:
        if cached := cache.get(item):
            return int(cached)
    except redis.RedisError as error:
        app.logger.warning("the cache is not available: %s", error)
    (cents,) = query("SELECT cents FROM items WHERE name = %s", item) or abort(404)
    try:
        cache.set(item, cents, ex=10)
    except redis.RedisError as error:
        app.logger.warning("the cache is not available: %s", error)
    return int(cents)


def charge(order: int, cents: int) -> None:
    headers = {"Content-Type": "application/json"}
    body = json.dumps({"order": order, "cents": cents}).encode()
    call = urllib.request.Request(os.environ["PAYMENTS_URL"] + "/charges", body, headers)
    for attempt in range(1, 4):
        try:
            with urllib.request.urlopen(call, timeout=2, context=tls) as response:
                response.read()
            return
        except (OSError, http.client.HTTPException) as error:
            app.logger.warning("attempt %d to charge order %d failed: %s", attempt, order, error)
    abort(502)


@app.post("/orders")
def create_order() -> dict[str, Any]:
    (order,) = query("INSERT INTO orders (cents) VALUES (%s) RETURNING id", price(request.form["item"]))
    return {"order": order}


@app.post("/orders/<int:order>/payment")
def pay_order(order: int) -> dict[str, Any]:
    cents, is_paid = query("SELECT cents, is_paid FROM orders WHERE id = %s", order) or abort(404)
    if not is_paid:
        charge(order, cents)
        query("UPDATE orders SET is_paid = true WHERE id = %s RETURNING id", order)
    return {"order": order, "paid": cents}


@app.errorhandler(psycopg2.Error)
def database_failed(error: Exception) -> tuple[str, int]:
    app.logger.warning("the database is not available: %s", str(error).strip())
    database.cache_clear()
    return "try again later", 503
