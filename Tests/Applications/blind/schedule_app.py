"""Runs a job every five seconds, with the usual loop of the library `schedule`."""
import time

import schedule

import events
from jobs import log

PERIOD = 5
schedule.every(PERIOD).seconds.do(events.report, "fire")
while True:
    schedule.run_pending()
    if schedule.idle_seconds() > 2 * PERIOD:
        log("the next run is more than two periods away")
    time.sleep(1)
