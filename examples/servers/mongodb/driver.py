"""Performs set with PyMongo on a replica set, which the first client forms. W is the write concern."""
import os
import time
from typing import Any

import pymongo
from orrery_sim.driver import CRASH, Body, errors_as, padding, serve

NODES = os.environ["ORRERY_NODES_MONGODB"].split(",")
W = os.environ.get("W", "majority")
# A read with the default concern, "local", may return a write that is rolled back before it is acknowledged.
client: Any = pymongo.MongoClient(
    NODES, replicaSet="main", w=int(W) if W.isdigit() else W, readConcernLevel="majority",
    serverSelectionTimeoutMS=1000, connectTimeoutMS=1000, socketTimeoutMS=1500)


def form_replica_set() -> None:
    members = [{"_id": index, "host": node} for index, node in enumerate(NODES)]
    timeout = int(os.environ.get("ELECTION_MS", 10000))
    settings = {"electionTimeoutMillis": timeout, "heartbeatIntervalMillis": timeout // 5}
    first: Any = pymongo.MongoClient(NODES[0], directConnection=True)
    with first:
        first.admin.command("replSetInitiate", {"_id": "main", "members": members, "settings": settings})
        # Left alone, the members would wait for that timeout before their first election.
        while not first.admin.command("replSetStepUp", check=False)["ok"]:
            time.sleep(0.2)
    # This returns once there is a primary, and all members follow it.
    everyone: Any = pymongo.MongoClient(NODES, replicaSet="main", w=len(NODES), serverSelectionTimeoutMS=60000)
    with everyone:
        everyone.app.create_collection("elements")


def start() -> None:
    # A driver that replaces this one starts again.
    if os.environ["ORRERY_INDEX"] == "1" and not os.path.exists("formed"):
        form_replica_set()
        open("formed", "w").close()


def perform(request: Body) -> Body:
    # PyMongo retries a write, so no error proves that an earlier attempt has failed too.
    with errors_as(CRASH, pymongo.errors.PyMongoError):
        if request["type"] == "add":
            client.app.elements.insert_one({"_id": request["element"], "padding": padding(request)})
            return {}
        return {"value": [document["_id"] for document in client.app.elements.find({}, ["_id"])]}


def local_read(server: str) -> list[int]:
    """The elements of one member, which may be a secondary."""
    own: Any = pymongo.MongoClient(server, directConnection=True, serverSelectionTimeoutMS=1000, socketTimeoutMS=1500)
    with own, errors_as(CRASH, pymongo.errors.PyMongoError):
        return sorted(document["_id"] for document in own.app.elements.find({}, ["_id"]))


serve(perform, start=start, local_read=local_read)
