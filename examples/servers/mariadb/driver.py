"""Performs txn-list-append, bank and set with PyMySQL, on the client's own server."""
import contextlib
import os
from typing import Any

import pymysql
from orrery_sim.driver import ABORT, CRASH, Body, errors_as, padding, serve, workload

APPEND = "INSERT INTO lists VALUES (%s, %s) ON DUPLICATE KEY UPDATE list = CONCAT(list, ' ', VALUES(list))"
PAD = "INSERT INTO paddings VALUES (%s, %s) ON DUPLICATE KEY UPDATE padding = VALUES(padding)"
connection: Any = None


def perform(request: Body, cursor: Any) -> Body:
    filler = padding(request)
    # InnoDB shows a commit before its log is synced. A transaction that changes a row waits for that sync.
    if os.environ.get("READS") == "durable":
        filler += str(request["msg_id"])
    # Each client has a row of its own, so that padding orders no transactions.
    if filler:
        cursor.execute(PAD, [os.environ["ORRERY_INDEX"], filler])
    match request["type"]:
        case "txn":
            for step in request["txn"]:
                if step[0] == "r":
                    cursor.execute("SELECT list FROM lists WHERE id = %s", [step[1]])
                    step[2] = [int(element) for text, in cursor for element in text.split()]
                else:
                    cursor.execute(APPEND, [step[1], str(step[2])])
            return {"txn": request["txn"]}
        case "read" if workload() == "bank":
            cursor.execute("SELECT balance FROM accounts ORDER BY id")
            return {"balances": [balance for balance, in cursor]}
        case "read":
            cursor.execute("SELECT element FROM elements")
            return {"value": [element for element, in cursor]}
        case "transfer":
            for account, amount in (request["from"], -request["amount"]), (request["to"], request["amount"]):
                cursor.execute("UPDATE accounts SET balance = balance + %s WHERE id = %s", [amount, account])
        case "add":
            cursor.execute("INSERT INTO elements VALUES (%s)", [request["element"]])
    return {}


def close() -> None:
    """The end of the connection rolls back what is left of the transaction."""
    global connection
    if connection is not None:
        with contextlib.suppress(pymysql.Error):
            connection.close()
    connection = None


def transact(request: Body) -> Body:
    global connection
    # Autocommit is off, so only a request that gets as far as its commit may have taken effect.
    with errors_as(ABORT, pymysql.Error, then=close):
        if connection is None:
            connection = pymysql.connect(
                host=os.environ["ORRERY_SERVER"], user="app", database="app",
                connect_timeout=1, read_timeout=2, write_timeout=2)
        connection.begin()
        result = perform(request, connection.cursor())
    with errors_as(CRASH, pymysql.Error, then=close):
        connection.commit()
    return result


serve(transact)
