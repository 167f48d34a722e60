"""Runs an administrative command, given as JSON, on this node's server."""
import json
import sys
from typing import Any

import pymongo

client: Any = pymongo.MongoClient(directConnection=True, serverSelectionTimeoutMS=1000, socketTimeoutMS=5000)
client.admin.command(json.loads(sys.argv[1]))
