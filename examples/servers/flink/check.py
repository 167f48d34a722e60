"""Usage: check.py RECORDS NODE. Waits for the job's end, and compares its committed files with the exact counts."""
import json
import os
import sys
import time
import urllib.request
from collections import Counter


def get(path: str) -> str:
    with urllib.request.urlopen(os.environ["ORRERY_CONTROL"] + path) as answer:
        return str(answer.read().decode())


deadline = time.monotonic() + 180
while "reached terminal state FINISHED" not in get("/logs/jobmanager"):
    assert time.monotonic() < deadline, "the job has not finished"
    time.sleep(2)

# Unlike a node that mounts the volume, this request makes no unsynced data durable.
folder = f"/files/{sys.argv[2]}/output/"
names = [name for name in json.loads(get(folder)) if name.startswith("part-")]
written = Counter(line for name in names for line in get(folder + name).splitlines())
exact = Counter(f"({number % 10},{number // 10 + 1})" for number in range(int(sys.argv[1])))
lost, surplus = list((exact - written).elements()), list((written - exact).elements())
assert not lost and not surplus, f"{len(lost)} records are lost and {len(surplus)} surplus: {lost[:3]}, {surplus[:3]}"
