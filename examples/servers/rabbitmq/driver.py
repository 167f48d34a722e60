"""Performs queue with pika on a quorum queue, which the first client declares. CONFIRMS=off publishes blindly."""
import contextlib
import gc
import os
import signal
from typing import Any

import pika
from pika.adapters.utils.connection_workflow import AMQPConnectorException
from orrery_sim.driver import CRASH, EMPTY, UNAVAILABLE, Body, Failure, padding, serve, unpadded

QUEUE = "elements"
channel: Any = None


def expire(*_: object) -> None:
    raise pika.exceptions.AMQPError("no answer in time")


def connect() -> Any:
    opened = pika.BlockingConnection(pika.ConnectionParameters(os.environ["ORRERY_SERVER"])).channel()
    if os.environ.get("CONFIRMS") != "off":
        opened.confirm_delivery()
    return opened


def perform(request: Body) -> Body:
    if request["type"] == "enqueue":
        message = f"{request['element']}{padding(request)}"
        channel.basic_publish("", QUEUE, message, pika.BasicProperties(delivery_mode=2), mandatory=True)
        return {}
    if request["type"] == "drain":
        # It has no time limit, because a second attempt would miss the messages that the first still holds.
        signal.alarm(0)
        elements = []
        while body := channel.basic_get(QUEUE)[2]:
            elements.append(unpadded(body))
        return {"elements": elements}
    method, _, body = channel.basic_get(QUEUE)
    if method is None:
        raise Failure(EMPTY)
    # From here on the element counts as delivered. If the acknowledgement is lost, it is delivered again.
    signal.alarm(0)
    with contextlib.suppress(pika.exceptions.AMQPError):
        channel.basic_ack(method.delivery_tag)
    return {"element": unpadded(body)}


def start() -> None:
    global channel
    # A driver that replaces this one starts again.
    if os.environ["ORRERY_INDEX"] == "1" and not os.path.exists("declared"):
        channel = connect()
        channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": "quorum"})
        open("declared", "w").close()


def answer(request: Body) -> Body:
    global channel
    try:
        # The calls of a blocking connection have no timeouts of their own.
        signal.alarm(2)
        channel = channel or connect()
        return perform(request)
    except (pika.exceptions.AMQPError, AMQPConnectorException, OSError) as error:
        text = repr(error)
    finally:
        signal.alarm(0)
    # A dequeue or drain that fails has acknowledged nothing, and so has taken nothing.
    code = CRASH if request["type"] == "enqueue" and channel else UNAVAILABLE
    # `close` would wait for the broker. Freeing the connection closes its socket, and the broker requeues what it held.
    channel = None
    gc.collect()
    raise Failure(code, text)


signal.signal(signal.SIGALRM, expire)
serve(answer, start=start)
