"""Performs the workload topic with confluent-kafka.

ACKS is the producer's acks. With FENCING=on, each transaction has a new producer, and so a new epoch.
"""
import os
import time
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, IsolationLevel, KafkaError, KafkaException, Producer
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic, OffsetSpec
from orrery_sim.driver import CRASH, TIMEOUT, Body, Failure, errors_as, labelled, partitions, serve, unlabelled

TOPIC = "events"
ACKS = os.environ.get("ACKS", "all")
# In seconds: for an operation, for one request to a broker, and for the first record of a poll.
DEADLINE, REQUEST_TIMEOUT, POLL_TIME = 2, 1, 0.05
MOST_POLLED = 100
COMMON: dict[str, Any] = {
    "bootstrap.servers": os.environ["ORRERY_NODES_KAFKA"], "log_level": 3, "enable.metrics.push": False,
    "socket.timeout.ms": REQUEST_TIMEOUT * 1000, "socket.connection.setup.timeout.ms": 1000,
    "reconnect.backoff.max.ms": 500, "topic.metadata.refresh.interval.ms": 2000,
}
PRODUCER: dict[str, Any] = {**COMMON, "linger.ms": 0, "message.timeout.ms": DEADLINE * 1000}
CONSUMER: dict[str, Any] = {
    **COMMON, "group.id": "readers", "isolation.level": "read_committed", "enable.auto.commit": False,
    "auto.offset.reset": "earliest", "fetch.wait.max.ms": 300, "fetch.error.backoff.ms": 200,
    "session.timeout.ms": 2000, "heartbeat.interval.ms": 500, "max.poll.interval.ms": 4000,
}


def new_producer() -> Any:
    # Idempotence needs acks=all, and without it a retry may store a record twice.
    if ACKS == "all":
        return Producer({**PRODUCER, "enable.idempotence": True})
    return Producer({**PRODUCER, "acks": ACKS, "retries": 0})


def all_partitions(offset: int = OFFSET_BEGINNING) -> list[Any]:
    return [TopicPartition(TOPIC, partition, offset) for partition in range(partitions())]


def produce(request: Body, producer: Any) -> Body:
    reports: list[tuple[Any, Any]] = []
    producer.produce(TOPIC, labelled(request), partition=request["partition"],
                     on_delivery=lambda error, message: reports.append((error, message)))
    # A fatal error that comes together with a report leaves the library as a SystemError.
    with errors_as(CRASH, SystemError):
        producer.flush(DEADLINE + REQUEST_TIMEOUT)
    if not reports:
        raise Failure(TIMEOUT, "no delivery report")
    error, message = reports[0]
    if error or message.offset() is None or message.offset() < 0:
        raise Failure(CRASH, str(error or "the broker has not told the offset"))
    return {"offset": message.offset()}


def row(message: Any) -> list[int]:
    return [message.partition(), message.offset(), unlabelled(message.value())]


class Client:
    """A producer, a transactional producer, and a member of the consumer group; each request is a method."""

    def __init__(self) -> None:
        self.producer = new_producer()
        self.consumer = Consumer(CONSUMER)
        self.is_member = False
        self.transactional: Any = None
        # Whether the transactional producer has ended its last transaction, and so may begin another.
        self.is_clean = False

    def start(self) -> None:
        """Creates the topic and Kafka's internal ones during the boot, which several runs share."""
        # A driver that starts again must not make a lost topic anew.
        while not os.path.exists("created"):
            try:
                self.create_topic()
                self.committed({})
                self.fence()
                open("created", "w").close()
            except KafkaException:
                time.sleep(0.1)

    def create_topic(self) -> None:
        admin = AdminClient(COMMON)
        error = admin.create_topics([NewTopic(TOPIC, partitions())], request_timeout=DEADLINE)[TOPIC].exception()
        if error and error.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
            raise error

    def send(self, request: Body) -> Body:
        try:
            return produce(request, self.producer)
        except KafkaException:
            # A producer refuses records for good after a fatal error.
            self.producer = new_producer()
            raise

    def fence(self) -> None:
        """Starts a new epoch, which aborts the transaction that an error or an earlier life has left open."""
        self.transactional = Producer(
            {**PRODUCER, "transactional.id": os.environ["ORRERY_NODE"], "transaction.timeout.ms": 10000})
        self.transactional.init_transactions(DEADLINE)
        self.is_clean = True

    def begin_txn(self, _: Body) -> None:
        if not self.is_clean or os.environ.get("FENCING") == "on":
            self.is_clean = False
            self.fence()
        self.is_clean = False
        self.transactional.begin_transaction()

    def send_txn(self, request: Body) -> Body:
        return produce(request, self.transactional)

    def work(self, request: Body) -> None:
        time.sleep(request["ms"] / 1000)

    def commit_txn(self, _: Body) -> None:
        self.transactional.commit_transaction(DEADLINE)
        self.is_clean = True

    def abort_txn(self, _: Body) -> None:
        self.transactional.abort_transaction(DEADLINE)
        self.is_clean = True

    def subscribe(self, _: Body) -> None:
        if self.is_member:
            self.consumer.unsubscribe()
        self.consumer.subscribe([TOPIC])
        self.is_member = True

    def poll(self, request: Body) -> Body:
        """An error ends the batch, and does not fail it: the consumer has moved past the records before it."""
        if not self.is_member:
            self.subscribe(request)
        records: list[list[int]] = []
        message = self.consumer.poll(POLL_TIME)
        while message is not None and not message.error():
            records.append(row(message))
            message = self.consumer.poll(0) if len(records) < MOST_POLLED else None
        if message is not None and not records:
            raise KafkaException(message.error())
        return {"records": records}

    def commit(self, request: Body) -> None:
        began = time.monotonic()
        offsets = [TopicPartition(TOPIC, partition, offset) for partition, offset in request["offsets"]]
        for result in self.consumer.commit(offsets=offsets, asynchronous=False):
            if result.error:
                raise KafkaException(result.error)
        if time.monotonic() - began >= REQUEST_TIMEOUT:
            raise Failure(TIMEOUT, "the commit was retried, and its first attempt may still arrive")

    def committed(self, _: Body) -> Body:
        results = self.consumer.committed(all_partitions(), DEADLINE)
        for result in results:
            if result.error:
                raise KafkaException(result.error)
        return {"offsets": [[result.partition, result.offset] for result in results if result.offset >= 0]}

    def read(self, _: Body) -> Body:
        """Reads up to the high watermarks, and so waits for every open transaction to end."""
        if not self.is_clean:
            self.fence()
        admin = AdminClient(COMMON)
        asked = admin.list_offsets({each: OffsetSpec.latest() for each in all_partitions()},
                                   isolation_level=IsolationLevel.READ_UNCOMMITTED, request_timeout=DEADLINE)
        ends = {each.partition: future.result().offset for each, future in asked.items()}
        reader = Consumer({**CONSUMER, "group.id": "final", "enable.partition.eof": True})
        try:
            reader.assign(all_partitions())
            return {"records": read_until(ends, reader)}
        finally:
            reader.close()


def read_until(ends: dict[int, int], reader: Any) -> list[list[int]]:
    records: list[list[int]] = []
    while ends:
        message = reader.poll(DEADLINE)
        if message is None:
            raise Failure(TIMEOUT, f"the partitions {sorted(ends)} have not been read to their ends")
        if not message.error():
            records.append(row(message))
        elif message.error().code() != KafkaError._PARTITION_EOF:
            raise KafkaException(message.error())
        elif message.offset() >= ends.get(message.partition(), 0):
            ends.pop(message.partition(), None)
    return records


def perform(request: Body) -> Any:
    with errors_as(CRASH, KafkaException):
        return getattr(client, request["type"])(request)


client = Client()
serve(perform, start=client.start)
