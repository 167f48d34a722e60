"""Records each job from before its submission until its end, so that a message which Celery loses can be sent again."""
import json
import os
import time
from typing import Callable

from redis import Redis

ENABLED = os.environ.get("OUTBOX") == "on"
# In seconds. A job that is only slow is sent again too, so tasks must be idempotent, as with late acknowledgements.
RESEND_AFTER = 10

# The sorted set `outbox` has the arguments of each job, scored by the time at which it is overdue.
_redis = Redis("redis", socket_timeout=4, socket_connect_timeout=4)


def add(arguments: tuple[int, ...], delay: float) -> None:
    _redis.zadd("outbox", {json.dumps(arguments): time.time() + delay + RESEND_AFTER})


def remove(arguments: tuple[int, ...]) -> None:
    _redis.zrem("outbox", json.dumps(arguments))


def resend_overdue(send: Callable[[list[int]], object]) -> None:
    for entry in _redis.zrangebyscore("outbox", 0, time.time()):
        send(json.loads(entry))
        # XX does not bring back a job that has ended meanwhile.
        _redis.zadd("outbox", {entry: time.time() + RESEND_AFTER}, xx=True)
