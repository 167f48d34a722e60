"""Performs set with nats-py: an element is the subject of a message in a stream with three replicas."""
import asyncio
import os
from collections.abc import Awaitable
from typing import Any, Optional

import nats
from orrery_sim.driver import CRASH, UNAVAILABLE, Body, Failure, errors_as, padding, serve

loop = asyncio.new_event_loop()
stream: Any = None


async def connect() -> None:
    global stream
    servers = [f"nats://{name}:4222" for name in os.environ["ORRERY_NODES_NATS"].split(",")]
    client = await nats.connect(servers, max_reconnect_attempts=-1, reconnect_time_wait=0.2, connect_timeout=1)
    stream = client.jetstream(timeout=1)
    # Only the first life of a driver creates the stream, so that a lost stream is not made anew.
    while not os.path.exists("created"):
        try:
            await stream.add_stream(name="set", subjects=["set.*"], num_replicas=3)
            open("created", "w").close()
        except nats.errors.Error:
            await asyncio.sleep(0.2)


async def perform(request: Body) -> Body:
    if request["type"] == "add":
        await stream.publish(f"set.{request['element']}", padding(request).encode())
        return {}
    info = await stream.stream_info("set", subjects_filter="set.*")
    # Without a leader any replica answers, however far behind it is.
    if not (info.cluster and info.cluster.leader):
        raise Failure(UNAVAILABLE, "the stream has no leader")
    return {"value": [int(subject.removeprefix("set.")) for subject in info.state.subjects or {}]}


def complete(work: Awaitable[Optional[Body]]) -> Optional[Body]:
    with errors_as(CRASH, nats.errors.Error, OSError):
        return loop.run_until_complete(work)


serve(lambda request: complete(perform(request)), start=lambda: complete(connect()))
