"""Performs txn-list-append, bank and set with psycopg2, on whichever server accepts writes."""
import contextlib
import os
import select
from typing import Any

import psycopg2
from psycopg2.extensions import POLL_OK, POLL_WRITE, TransactionRollbackError, set_wait_callback
from orrery_sim.driver import ABORT, CRASH, Body, errors_as, padding, serve, workload

HOSTS = ",".join(filter(None, map(os.environ.get, ["ORRERY_NODES_STANDBY", "ORRERY_NODES_PRIMARY"])))
APPEND = "INSERT INTO lists VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET list = lists.list || excluded.list"
PAD = "INSERT INTO paddings VALUES (%s, %s) ON CONFLICT (client) DO UPDATE SET padding = excluded.padding"
connection: Any = None


def perform(request: Body, cursor: Any) -> Body:
    # Each client has a row of its own, so that padding orders no transactions.
    if filler := padding(request):
        cursor.execute(PAD, [os.environ["ORRERY_INDEX"], filler])
    match request["type"]:
        case "txn":
            for step in request["txn"]:
                if step[0] == "r":
                    cursor.execute("SELECT list FROM lists WHERE key = %s", [step[1]])
                    step[2] = (cursor.fetchone() or [[]])[0]
                else:
                    cursor.execute(APPEND, [step[1], [step[2]]])
            return {"txn": request["txn"]}
        case "read" if workload() == "bank":
            balances = []
            for account in range(5):
                cursor.execute("SELECT balance FROM accounts WHERE id = %s", [account])
                balances += cursor.fetchone()
            return {"balances": balances}
        case "read":
            cursor.execute("SELECT element FROM elements")
            return {"value": [element for element, in cursor]}
        case "transfer":
            for account, amount in (request["from"], -request["amount"]), (request["to"], request["amount"]):
                cursor.execute("UPDATE accounts SET balance = balance + %s WHERE id = %s", [amount, account])
        case "add":
            cursor.execute("INSERT INTO elements VALUES (%s)", [request["element"]])
    return {}


def wait(busy: Any) -> None:
    """A commit waits for ever for a standby that is gone, and no setting of libpq or the server limits that."""
    while (state := busy.poll()) != POLL_OK:
        if not any(select.select([busy], [busy] if state == POLL_WRITE else [], [], 4)):
            raise psycopg2.OperationalError("no answer in time")


def close() -> None:
    if connection is not None:
        connection.close()


def roll_back() -> None:
    with contextlib.suppress(psycopg2.Error):
        connection.rollback()


def transact(request: Body) -> Body:
    global connection
    with errors_as(ABORT, psycopg2.Error, then=close), errors_as(ABORT, TransactionRollbackError, then=roll_back):
        if connection is None or connection.closed:
            # With a callback, psycopg2 would ignore connect_timeout.
            set_wait_callback(None)
            # Without keep-alive, a query waits for hours if its server loses power before it answers.
            connection = psycopg2.connect(
                host=HOSTS, user="postgres", target_session_attrs="read-write", sslmode="disable",
                gssencmode="disable", connect_timeout=2, tcp_user_timeout=2000,
                keepalives_idle=1, keepalives_interval=1, keepalives_count=2)
            set_wait_callback(wait)
            connection.set_session(isolation_level=os.environ.get("ISOLATION", "serializable"))
        result = perform(request, connection.cursor())
    # Only a commit that gets no answer may have taken effect.
    with errors_as(CRASH, psycopg2.Error, then=close), errors_as(ABORT, TransactionRollbackError, then=roll_back):
        connection.commit()
    return result


serve(transact)
