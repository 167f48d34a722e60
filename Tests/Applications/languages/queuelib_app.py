"""A service for `queue`. It closes and syncs its file after each request. QUEUE names another class of queuelib."""
import http.server
import os
from typing import Any

import queuelib.queue

from service import handler


def perform(path: str) -> bytes | None:
    queue: Any = getattr(queuelib.queue, os.environ.get("QUEUE", "LifoDiskQueue"))("queue")
    result: bytes | None = b""
    if path == "pop":
        result = queue.pop()
    elif path == "drain":
        result = b"\n".join(queue.pop().strip() for _ in range(len(queue)))
    else:
        queue.push(path.encode().ljust(1000))
    queue.close()
    os.sync()
    return result


http.server.HTTPServer(("", 8000), handler(perform)).serve_forever()
