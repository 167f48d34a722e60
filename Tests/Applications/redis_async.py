"""A driver for `lin-kv` with redis.asyncio. Like a web server, it cancels a request that takes too long."""
import asyncio
from typing import Any

import redis.asyncio

from driver import MISMATCH, MISSING, Body, serve
from jobs import log

SWAP = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1"
loop: asyncio.AbstractEventLoop = asyncio.new_event_loop()
client: Any = redis.asyncio.Redis(host="redis")


async def perform(request: Body) -> Body:
    match request["type"]:
        case "read":
            value: bytes | None = await client.get(request["key"])
            return {"code": MISSING} if value is None else {"value": int(value)}
        case "write":
            await client.set(request["key"], request["value"])
        case "cas" if not await client.eval(SWAP, 1, request["key"], request["from"], request["to"]):
            return {"code": MISMATCH}
    return {}


def answer(request: Body) -> Body:
    try:
        return loop.run_until_complete(asyncio.wait_for(perform(request), 1))
    except TimeoutError:
        # This tells the bug from a read that Redis itself takes back after a kill and a power loss. It judges nothing.
        if any(connection.is_connected for connection in client.connection_pool._available_connections):
            log("a cancelled request has left its connection open")
        raise


serve(answer)
