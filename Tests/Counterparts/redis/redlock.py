"""Performs lock with the Redlock algorithm: a random value under one key at a majority of independent stores."""
import json
import os
import sys
import time
from typing import Any

import redis

Body = dict[str, Any]
CONFLICT = 30
# The margin covers the longest `work` and the drift of the clocks.
TTL, MARGIN = 1.0, 0.6
RELEASE = "if redis.call('GET', 'lock') == ARGV[1] then redis.call('DEL', 'lock') end"
stores = [redis.Redis(name, socket_timeout=0.05, socket_connect_timeout=0.05)
          for name in os.environ["ORRERY_NODES_STORE"].split(",")]
value = b""


def successes(*command: Any) -> int:
    count = 0
    for store in stores:
        try:
            count += bool(store.execute_command(*command))
        except redis.RedisError:
            pass
    return count


def perform(request: Body) -> bool:
    global value
    if request["type"] == "acquire":
        value, began = os.urandom(20), time.monotonic()
        granted = successes("SET", "lock", value, "NX", "PX", int(TTL * 1000))
        if granted > len(stores) // 2 and time.monotonic() - began < TTL - MARGIN:
            return True
    if request["type"] in ("acquire", "release"):
        successes("EVAL", RELEASE, 0, value)
    time.sleep(request.get("ms", 0) / 1000)
    return bool(request["type"] != "acquire")


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    body = {"type": request["type"] + "_ok"} if perform(request) else {"type": "error", "code": CONFLICT}
    body["in_reply_to"] = request["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
