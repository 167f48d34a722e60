"""Takes this node's vote away and gives it back, by two changes of the ensemble's configuration."""
import os
import time

from kazoo.client import KazooClient
from kazoo.retry import KazooRetry

server = f"server.{os.environ['ORRERY_INDEX']}={os.environ['ORRERY_NODE']}:2888:3888"
client = KazooClient(os.environ["ORRERY_NODES_ZOOKEEPER"], timeout=4)
client.start(timeout=2)
for role in "observer", "participant":
    KazooRetry(max_tries=5)(client.reconfig, joining=f"{server}:{role};2181", leaving=None, new_members=None)
    time.sleep(0.5)
