"""Writes its own stack to a file, from a thread, a generator and a coroutine."""
import asyncio
import os
import threading
import time
import traceback
from typing import Iterator


def stack() -> bytes:
    own = [frame for frame in traceback.extract_stack()[-2::-1] if frame.filename == __file__]
    return " ".join(f"teller.py:{frame.lineno}" for frame in own).encode()


def tell(depth: int) -> int:
    if depth > 0:
        return tell(depth - 1)
    time.sleep(0.01)
    return os.write(LOG, stack())


def generator() -> Iterator[int]:
    yield tell(1)


async def coroutine() -> None:
    await asyncio.sleep(0.01)
    tell(0)


LOG: int = os.open("log", os.O_CREAT | os.O_WRONLY)
time.sleep(2)
threading.Timer(0.1, tell, [2]).start()
next(generator())
asyncio.run(coroutine())
time.sleep(99)
