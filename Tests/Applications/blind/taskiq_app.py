"""Taskiq's worker imports this file for its task; run by itself, it is the driver."""
import asyncio
from typing import Any

from taskiq import TaskiqEvents
from taskiq_redis import ListQueueBroker

import jobs

broker: Any = ListQueueBroker("redis://redis")
running: set[int] = set()


@broker.task(task_name="run")
async def run(job: int, work_ms: int) -> None:
    running.add(job)
    try:
        await jobs.run_async(job, work_ms)
    finally:
        running.discard(job)


@broker.on_event(TaskiqEvents.WORKER_SHUTDOWN)
def log_running(_: object) -> None:
    for job in running:
        jobs.log(f"shutting down during job {job}")


if __name__ == "__main__":
    loop: asyncio.AbstractEventLoop = asyncio.new_event_loop()
    jobs.produce(lambda job, work_ms, _: loop.run_until_complete(run.kiq(job, work_ms)))
