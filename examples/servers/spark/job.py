"""Usage: job.py batch|stream RECORDS FOLDER. Either job writes each number below RECORDS once, to FOLDER/output."""
import os
import signal
import sys

from pyspark.sql import SparkSession

kind, records, folder = sys.argv[1], int(sys.argv[2]), sys.argv[3]
# A driver whose connection to the master is reset waits for ever, with its application removed. The alarm ends a
# stream that commits nothing for so many seconds; 0 sets none.
STALL_LIMIT = int(os.environ.get("STALL_LIMIT", "0"))
signal.alarm(STALL_LIMIT)
spark = SparkSession.builder.getOrCreate()
# Most numbers come several times, so that a lost shuffle block or a lost state shows in the output.
REPEATED = "explode(array(id, id div 2)) as number"


def batch(pause_ms: int, output: str) -> None:
    # Computing takes almost no virtual time, so without a pause the job would end before any fault.
    slow = spark.range(0, records, 1, 8).where(f"reflect('java.lang.Thread', 'sleep', {pause_ms}L) != ''")
    slow.selectExpr(REPEATED).distinct().write.csv(output)


def stream() -> None:
    source = spark.readStream.format("rate-micro-batch").option("rowsPerBatch", 10).load()
    numbers = source.selectExpr("value as id").where(f"id < {records}").selectExpr(REPEATED).dropDuplicates()
    query = numbers.writeStream.trigger(processingTime="2 seconds").start(
        f"{folder}/output", "csv", checkpointLocation=f"{folder}/checkpoint")
    committed = None
    while not query.awaitTermination(1):
        if (progress := query.lastProgress) and progress["batchId"] != committed:
            committed = progress["batchId"]
            signal.alarm(STALL_LIMIT)
            print("job is running; committed batch", committed, flush=True)
            if (committed + 1) * 10 >= records:
                query.stop()


if kind == "batch":
    # A rehearsal loads the classes during the boot, which several runs share.
    batch(0, f"{folder}/rehearsal")
    print("job is running", flush=True)
    batch(50, f"{folder}/output")
else:
    stream()
signal.alarm(0)
print("job has finished", flush=True)
signal.pause()
