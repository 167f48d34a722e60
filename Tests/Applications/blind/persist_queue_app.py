"""A service for `jobs` that spools them in persist-queue's files, and runs them in a thread."""
import json
import os
import threading
import time
from typing import Any

import persistqueue

import jobs
import web

queue: Any = persistqueue.Queue("spool", tempdir=".")
# The index is saved after the data, so only a power loss can leave it ahead.
if os.path.getsize(queue.headf.name) < queue.info["head"][2]:
    jobs.log("the index is ahead of the data")


def work() -> None:
    while True:
        try:
            jobs.run(*queue.get())
            queue.task_done()
        except Exception as error:
            jobs.log(f"{'failed' if isinstance(error, OSError) else 'unreadable'}: {error!r}")
            time.sleep(1)


def submit(_: str, body: bytes) -> bytes:
    job, work_ms = json.loads(body)
    queue.put((job, work_ms))
    jobs.log(f"accepted job {job}")
    return b""


threading.Thread(target=work, daemon=True).start()
web.serve(submit)
