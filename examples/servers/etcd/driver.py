"""Performs the requests of the workload lin-kv through etcd's JSON gateway."""
import base64
import http.client
import json
import os
import sys
from typing import Any

Body = dict[str, Any]
UNAVAILABLE, CRASH, NO_SUCH_KEY, PRECONDITION_FAILED = 11, 13, 20, 22
SERIALIZABLE = "--serializable" in sys.argv
connection = http.client.HTTPConnection(os.environ["ORRERY_SERVER"], 2379, timeout=2)


def encode(value: Any) -> str:
    return base64.b64encode(json.dumps(value).encode()).decode()


def call(method: str, request: Body) -> Body:
    connection.request("POST", f"/v3/kv/{method}", json.dumps(request).encode())
    response = connection.getresponse()
    answer: Body = json.load(response)
    if response.status != 200:
        raise OSError(answer.get("error"))
    return answer


def perform(request: Body) -> Body:
    key = encode(request["key"])
    if request["type"] == "read":
        found = call("range", {"key": key, "serializable": SERIALIZABLE}).get("kvs")
        if not found:
            return {"type": "error", "code": NO_SUCH_KEY}
        return {"type": "read_ok", "value": json.loads(base64.b64decode(found[0]["value"]))}
    if request["type"] == "write":
        call("put", {"key": key, "value": encode(request["value"])})
        return {"type": "write_ok"}
    result = call("txn", {
        "compare": [{"key": key, "target": "VALUE", "value": encode(request["from"])}],
        "success": [{"requestPut": {"key": key, "value": encode(request["to"])}}],
    })
    return {"type": "cas_ok"} if result.get("succeeded") else {"type": "error", "code": PRECONDITION_FAILED}


def answer(request: Body) -> Body:
    if request["type"] == "init":
        return {"type": "init_ok"}
    # A request that was never sent has certainly failed; any other may still take effect.
    code = UNAVAILABLE
    try:
        if connection.sock is None:
            connection.connect()
        code = CRASH
        return perform(request)
    except (OSError, http.client.HTTPException, ValueError) as error:
        connection.close()
        return {"type": "error", "code": code, "text": str(error)}


for line in sys.stdin:
    message = json.loads(line)
    body = answer(message["body"]) | {"in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
