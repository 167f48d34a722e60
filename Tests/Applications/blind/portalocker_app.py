"""A candidate that leads while it holds a RedisLock. The library ends a holder with KeyboardInterrupt."""
import os
import time
import traceback
from typing import Any

import portalocker
import redis

import events
from jobs import log


def lead(lock: Any) -> None:
    connection: Any = lock.pubsub.connection
    first: object = connection._sock
    seconds_on_another: int = 0
    while True:
        events.report("lead")
        time.sleep(1)
        seconds_on_another += connection._sock not in (first, None)
        if seconds_on_another == 20:
            log("still leading, long after the lock's connection was replaced")


def campaign() -> None:
    client: Any = redis.Redis("redis", **portalocker.RedisLock.DEFAULT_REDIS_KWARGS)
    while True:
        try:
            lead(portalocker.RedisLock("leader", connection=client).acquire())
        except portalocker.AlreadyLocked:
            time.sleep(5)


try:
    campaign()
except BaseException:
    traceback.print_exc()
    # The lock's thread would keep the process alive.
    os._exit(1)
