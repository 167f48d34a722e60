"""Nearly fills the first segment of every member's write-ahead log, whose size no setting changes."""
import base64
import json
import time
import urllib.request

SEGMENT, ROOM, REQUESTS = 64_000_000, 150_000, 64
# Deleting an absent key is logged, and leaves the database as it is.
body = json.dumps({"key": base64.b64encode(b"x" * ((SEGMENT - ROOM) // REQUESTS)).decode()}).encode()
for _ in range(REQUESTS):
    urllib.request.urlopen("http://n1:2379/v3/kv/deleterange", body).close()
    # A follower that lags would get a snapshot in place of these entries.
    time.sleep(0.01)
