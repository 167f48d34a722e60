"""Runs a job every five seconds, from a job store in PostgreSQL."""
import asyncio
from typing import Any

from apscheduler.schedulers.asyncio import AsyncIOScheduler

import events
from jobs import log

escaped: list[str] = []


async def fire() -> None:
    escaped.clear()
    events.report("fire")


def note(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    loop.default_exception_handler(context)
    # A job that the failed wakeup has already submitted runs first.
    loop.call_later(1, escaped.append, context["message"])


async def main() -> None:
    asyncio.get_running_loop().set_exception_handler(note)
    scheduler: Any = AsyncIOScheduler(timezone="UTC")
    scheduler.add_jobstore("sqlalchemy", url="postgresql+psycopg2://postgres@postgres/postgres")
    scheduler.add_job(fire, "interval", seconds=5, id="fire", replace_existing=True)
    scheduler.start()
    log("scheduling")
    while True:
        await asyncio.sleep(5)
        if escaped:
            log(f"no job has run since: {escaped[-1]}")


asyncio.run(main())
