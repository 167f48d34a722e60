"""A service for `jobs` that queues a DBOS workflow for each. `dbos_app.py setup` only makes the tables."""
import functools
import http.server
import signal
import sys
import time
from typing import Any

import sqlalchemy
from dbos import DBOS, SetWorkflowID, SQLAlchemyDatasource

import jobs
from service import handler

IS_SETUP: bool = sys.argv[1:] == ["setup"]
# Without TCP's timeouts, one dropped connection stalls the queue, which is another bug.
URL: str = (f"postgresql+psycopg://postgres@{'localhost' if IS_SETUP else 'postgres'}/postgres"
            "?tcp_user_timeout=10000&keepalives_idle=5&keepalives_interval=2")
DBOS(config={"name": "app", "system_database_url": URL, "application_version": "1", "run_admin_server": False})
data: Any = SQLAlchemyDatasource.create(URL, engine_kwargs={"pool_pre_ping": True})
log_once = functools.cache(jobs.log)


@DBOS.step()
def work(job: int, work_ms: int) -> None:
    jobs.report("start", job)
    time.sleep(work_ms / 1000)


@data.transaction(isolation_level="READ COMMITTED")
def charge(job: int) -> None:
    data.sql_session().execute(sqlalchemy.text("INSERT INTO charges VALUES (:job)"), {"job": job})


@DBOS.step()
def finish(job: int) -> None:
    jobs.report("done", job)


@DBOS.workflow()
def billing(job: int) -> None:
    charge(job)


@DBOS.workflow()
def order(job: int, work_ms: int) -> None:
    log_once(f"this process takes job {job}")
    work(job, work_ms)
    billing(job)
    finish(job)


def submit(path: str) -> bytes:
    job, work_ms = map(int, path.split("/"))
    with SetWorkflowID(f"job-{job}"):
        DBOS.enqueue_workflow("orders", order, job, work_ms)
    jobs.log(f"accepted job {job}")
    return b""


def log_pending() -> None:
    """Names the workflows that the launch will recover, which tells this bug from others. It judges nothing."""
    query: str = "SELECT workflow_uuid FROM dbos.workflow_status WHERE status = 'PENDING'"
    with data.engine.connect() as connection:
        jobs.log(f"pending at the launch: {connection.scalars(sqlalchemy.text(query)).all()}")


if not IS_SETUP:
    log_pending()
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
try:
    DBOS.launch()
    DBOS.register_queue("orders")
    if not IS_SETUP:
        http.server.ThreadingHTTPServer(("", 8000), handler(submit)).serve_forever()
finally:
    DBOS.destroy(workflow_completion_timeout_sec=5)
