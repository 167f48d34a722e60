"""Real client libraries, and servers for two of them, whose traffic scripts/checks/traffic-decoders reads."""
import ctypes
import datetime
import decimal
import json
import os
import socket
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

WHEN = datetime.datetime(2024, 2, 29, 13, 5, 9, 250000)


def lose_reply(request):
    import urllib.request
    fault = {"do": "lost-reply", "node": "db", "request": request, "pick": 0}
    urllib.request.urlopen(os.environ["ORRERY_CONTROL"] + "/faults", json.dumps(fault).encode())


def redis_client():
    import redis
    for protocol in 2, 3:
        client = redis.Redis("db", protocol=protocol, single_connection_client=True)
        key = f"k{protocol}"
        client.set(key, "CONTINUE")
        client.get(key)
        client.rpush("l" + key, "message", "a", "b")
        client.lrange("l" + key, 0, -1)
        with suppress(redis.ResponseError):
            client.incr(key)
        listener = client.pubsub()
        listener.subscribe("a" + key, "b" + key)
        time.sleep(0.1)
        client.publish("a" + key, "news")
        listener.ping("after" + key)
        listener.unsubscribe()
        listener.subscribe("c" + key)
        while listener.get_message(timeout=0.1):
            pass
    client.connection.send_command("DEBUG", "PROTOCOL", "attrib")
    client.connection.send_command("ECHO", "last")
    time.sleep(0.1)


async def with_asyncpg():
    import asyncpg
    db = await asyncpg.connect(host="db", user="postgres")
    await db.fetchval("select 75")
    await db.fetchrow("select $1::float8, $2::bool, $3::numeric, $4::text, $5::int", 2.5, True,
                      decimal.Decimal("-12345.060"), "Zoë", -7)
    await db.fetchrow("select $1::timestamp, $2::date, $3::uuid, $4::int[], $5::jsonb", WHEN,
                      datetime.date(1999, 12, 31), uuid.UUID(int=255), [1, None, 3], '{"a": 1}')
    async with db.transaction():
        cursor = await db.cursor("select generate_series(1, 3)")
        await cursor.fetch(2)
        await cursor.fetch(2)
    with suppress(asyncpg.PostgresError):
        await db.fetch("selec")
    await db.copy_records_to_table("elements", records=[(4,)])
    await db.fetch("select element + $1 from elements", 1)


def postgres_client():
    import asyncio
    import psycopg
    asyncio.run(with_asyncpg())
    with psycopg.connect(host="db", user="postgres", autocommit=True) as db:
        db.execute("select %b, %t", (0.5, 1234), binary=True)
        with db.pipeline():
            db.execute("select 1.5::float4", binary=True)
            db.execute("select 'text'")
        with suppress(psycopg.Error):
            db.execute("select 1 / %s", (0,))
        db.execute("select interval '1 day 2 hours'", binary=True)


def mysql_client():
    # It brings a newer OpenSSL, so nothing may have imported `ssl` before.
    import _mysql_connector  # noqa: F401
    import mysql.connector
    for is_pure in True, False:
        db = mysql.connector.connect(host="db", user="app", database="app", ssl_disabled=True, use_pure=is_pure)
        cursor = db.cursor(prepared=True)
        for number in 1, 2:
            cursor.execute("INSERT INTO lists VALUES (?, ?)", (-number - 10 * is_pure, "Zoë"))
        cursor.execute("SELECT id, list, NULL, 2.5e0, CAST(? AS DATETIME(6)) FROM lists WHERE id = ?",
                       (WHEN, -1 - 10 * is_pure))
        cursor.fetchall()
        with suppress(mysql.connector.Error):
            cursor.execute("INSERT INTO lists VALUES (?, ?)", (-1 - 10 * is_pure, None))
        db.commit()
    db = mysql.connector.connect(host="db", user="app", use_pure=True)
    cursor = db.cursor()
    cursor.execute("SHOW STATUS LIKE 'Ssl_version'")
    cursor.fetchall()


def grpc_server():
    import grpc

    def slow(request, context):
        context.send_initial_metadata(())
        time.sleep(1)
        print("slow is done", flush=True)
        return request

    unary = grpc.unary_unary_rpc_method_handler
    server = grpc.server(ThreadPoolExecutor(4), [grpc.method_handlers_generic_handler("shop.Orders", {
        "Get": unary(lambda request, _: request), "Place": unary(slow),
        "Cancel": unary(lambda _, context: context.abort(grpc.StatusCode.NOT_FOUND, "no such order")),
        "Watch": grpc.unary_stream_rpc_method_handler(lambda *_: (bytes([8, number]) for number in (1, 2, 3))),
    })])
    server.add_insecure_port("0.0.0.0:7000")
    server.start()
    server.wait_for_termination()


def grpc_client():
    import grpc
    channel = grpc.insecure_channel("db:7000", [("grpc.enable_retries", 0)])
    get, place, cancel = (channel.unary_unary("/shop.Orders/" + name) for name in ("Get", "Place", "Cancel"))
    slow = place.future(b"\x08\x01\x12\x03tea")
    for number in 2, 3:
        get(bytes([8, number]))
    slow.result()
    with suppress(grpc.RpcError):
        cancel(b"\x08\x04")
    list(channel.unary_stream("/shop.Orders/Watch")(b""))
    lose_reply("/shop.Orders/Place")
    start = time.monotonic()
    slow = place.future(b"\x08\x05")
    get(b"\x08\x06")
    assert slow.exception().code() == grpc.StatusCode.UNAVAILABLE
    assert time.monotonic() - start >= 1, "the fault took the headers for the reply"


def kafka_server():
    """The mock cluster listens on loopback, so a relay gives it the node's address."""
    import confluent_kafka
    library = ctypes.CDLL(str(next(Path(confluent_kafka.__file__).parents[1].glob("confluent_kafka.libs/librdkafka*"))))
    library.rd_kafka_new.restype = library.rd_kafka_mock_cluster_new.restype = ctypes.c_void_p
    library.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
    handle = ctypes.c_void_p(library.rd_kafka_new(0, None, None, 0))
    cluster = ctypes.c_void_p(library.rd_kafka_mock_cluster_new(handle, 1))
    host, port = library.rd_kafka_mock_cluster_bootstraps(cluster).decode().split(":")
    library.rd_kafka_mock_broker_set_host_port(cluster, 1, b"db", 7000)
    for topic in b"orders", b"metrics":
        library.rd_kafka_mock_topic_create(cluster, topic, 1, 1)
    # The first Produce gets NOT_ENOUGH_REPLICAS.
    library.rd_kafka_mock_push_request_errors_array(cluster, 0, ctypes.c_size_t(1), (ctypes.c_int * 1)(19))

    def relay(source, target):
        with suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)

    listener = socket.create_server(("", 7000))
    while True:
        ends = listener.accept()[0], socket.create_connection((host, int(port)))
        for pair in ends, ends[::-1]:
            threading.Thread(target=relay, args=pair, daemon=True).start()


def kafka_client():
    from confluent_kafka import Consumer, Producer
    broker = {"bootstrap.servers": "db:7000"}
    producer = Producer({**broker, "transactional.id": "shop"})
    producer.init_transactions()
    lose_reply("EndTxn")
    for values in ["tea", "milk"], ["rice"]:
        producer.begin_transaction()
        producer.list_topics("orders")
        for value in values:
            producer.produce("orders", value)
        producer.commit_transaction()
    careless = Producer({**broker, "acks": 0})
    careless.produce("metrics", "load")
    careless.flush()
    consumer = Consumer({**broker, "group.id": "billing", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    assert len(consumer.consume(3, timeout=30)) == 3
    consumer.commit(asynchronous=False)
    consumer.close()


globals()[sys.argv[1]]()
