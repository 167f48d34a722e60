"""A test program: it sends clicks during the faults, and expects the counts 1, 2, 3 and so on, each once."""
import os
import time
import urllib.request
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

CLICKS = 30
# In seconds: between two clicks, and for the next count, which may have to wait for a rebalance.
GAP, PATIENCE = 0.1, 20
COMMON: dict[str, Any] = {"bootstrap.servers": os.environ["ORRERY_NODES_KAFKA"], "log_level": 3}

producer = Producer({**COMMON, "enable.idempotence": True})
for _ in range(CLICKS):
    producer.produce("clicks", "click", key="page")
    producer.flush()
    time.sleep(GAP)
urllib.request.urlopen(os.environ["ORRERY_CONTROL"] + "/healed")
# When this has been counted, so has everything before it, also for a second time.
producer.produce("clicks", "click", key="end")
producer.flush()

consumer = Consumer({**COMMON, "group.id": "check", "isolation.level": "read_committed"})
consumer.assign([TopicPartition("counts", 0, OFFSET_BEGINNING)])
counts: list[int] = []
while True:
    message = consumer.poll(PATIENCE)
    assert message is not None, f"the application has stopped after the counts {counts}"
    if message.key() == b"end":
        break
    if not message.error():
        counts.append(int(message.value()))
assert counts == list(range(1, CLICKS + 1)), f"{CLICKS} clicks gave the counts {counts}"
