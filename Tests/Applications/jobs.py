"""Both ends of the workload `jobs`. The log lines tell scripts/measure/application-bugs what became of each job."""
import asyncio
import os
import time
from typing import Callable

from driver import Body, serve


def log(line: str) -> None:
    """Writes past `sys.stderr`, which some workers redirect."""
    os.write(2, f"{line}\n".encode())


def report(event: str, job: int) -> None:
    log(f"{event} job {job}")
    with open(os.environ["ORRERY_JOBS"], "a") as file:
        file.write(f"{event} {job}\n")


def run(job: int, work_ms: int) -> None:
    report("start", job)
    time.sleep(work_ms / 1000)
    report("done", job)


async def run_async(job: int, work_ms: int) -> None:
    report("start", job)
    await asyncio.sleep(work_ms / 1000)
    report("done", job)


def produce(submit: Callable[[int, int, int], object]) -> None:
    """Is the driver. `submit` gets the job, its work and its delay, both in milliseconds."""
    def perform(request: Body) -> None:
        if request["type"] == "submit":
            submit(request["job"], request["work_ms"], request["delay_ms"])
            log(f"accepted job {request['job']}")
    serve(perform)
