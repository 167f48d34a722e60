"""Usage: check.py RECORDS. Waits for the end of the job, whose committed files must have each number once."""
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
while "job has finished" not in get("/logs/driver"):
    assert time.monotonic() < deadline, "the job has not finished"
    time.sleep(2)

folder = "/files/driver/data/output/"
entries = json.loads(get(folder))
if "_spark_metadata/" in entries:
    # A stream commits a file by naming it in this log; the others are those of failed attempts.
    logs = [get(f"{folder}_spark_metadata/{name}") for name in json.loads(get(folder + "_spark_metadata"))
            if name[0].isdigit()]
    names = {os.path.basename(json.loads(line)["path"]) for log in logs for line in log.splitlines()[1:]}
else:
    assert "_SUCCESS" in entries, "the job has not committed"
    names = {name for name in entries if name.startswith("part-")}
written = Counter(line for name in sorted(names) for line in get(folder + name).splitlines())
exact = Counter(str(number) for number in range(int(sys.argv[1])))
lost, surplus = list((exact - written).elements()), list((written - exact).elements())
assert not lost and not surplus, f"{len(lost)} records are lost and {len(surplus)} surplus: {lost[:3]}, {surplus[:3]}"
