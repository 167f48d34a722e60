"""A Celery application with one task, which tells Orrery when it starts and when it is done."""
import os
import time
from typing import Any

import outbox
from celery import Celery
from celery.signals import worker_ready

app = Celery("tasks", broker="redis://redis:6379/0")
if os.environ.get("ACKS") == "late":
    # Keep a job in Redis until it is done, also if its process is killed, and hand it out again after 10 s.
    app.conf.task_acks_late = True
    app.conf.task_reject_on_worker_lost = True
    app.conf.broker_transport_options = {"visibility_timeout": 10}


def report(line: str) -> None:
    with open(os.environ["ORRERY_JOBS"], "a") as file:
        file.write(line + "\n")


@app.task
def work(job: int, work_ms: int) -> None:
    report(f"start {job}")
    time.sleep(work_ms / 1000)
    report(f"done {job}")
    if outbox.ENABLED:
        outbox.remove((job, work_ms))


@worker_ready.connect
def watch_outbox(sender: Any, **_: Any) -> None:
    if outbox.ENABLED:
        sender.timer.call_repeatedly(2, outbox.resend_overdue, (work.apply_async,))
