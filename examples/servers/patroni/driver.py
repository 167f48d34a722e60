"""Performs set with psycopg2, on whichever server accepts writes."""
import os
import select
from typing import Any

import psycopg2
from psycopg2.extensions import POLL_OK, POLL_WRITE, set_wait_callback
from orrery_sim.driver import ABORT, CRASH, Body, errors_as, padding, serve

connection: Any = None


def perform(request: Body, cursor: Any) -> Body:
    if request["type"] == "add":
        cursor.execute("INSERT INTO elements VALUES (%s, %s)", [request["element"], padding(request)])
        return {}
    cursor.execute("SELECT element FROM elements")
    return {"value": [element for element, in cursor]}


def wait(busy: Any) -> None:
    """A commit waits for ever for a standby that is gone, and no setting of libpq or the server limits that."""
    while (state := busy.poll()) != POLL_OK:
        if not any(select.select([busy], [busy] if state == POLL_WRITE else [], [], 4)):
            raise psycopg2.OperationalError("no answer in time")


def close() -> None:
    if connection is not None:
        connection.close()


def transact(request: Body) -> Body:
    global connection
    # Only a request that gets as far as its commit may have taken effect.
    with errors_as(ABORT, psycopg2.Error, then=close):
        if connection is None or connection.closed:
            # With a callback, psycopg2 would ignore connect_timeout.
            set_wait_callback(None)
            # Without keep-alive, a query waits for hours if its server loses power before it answers.
            connection = psycopg2.connect(
                host=os.environ["ORRERY_NODES_PATRONI"], user="postgres", target_session_attrs="read-write",
                connect_timeout=2, tcp_user_timeout=2000, keepalives_idle=1, keepalives_interval=1, keepalives_count=2)
            set_wait_callback(wait)
        result = perform(request, connection.cursor())
    with errors_as(CRASH, psycopg2.Error, then=close):
        connection.commit()
    return result


serve(transact)
