"""Submits the jobs of the workload jobs to Celery."""
import outbox
from orrery_sim.driver import CRASH, Body, errors_as, serve
from tasks import app, work

# By default, a request waits for ever if Redis loses power before it answers.
app.conf.broker_transport_options.update(socket_timeout=4, socket_connect_timeout=4)


def submit(request: Body) -> None:
    arguments, delay = (request["job"], request["work_ms"]), request["delay_ms"] / 1000
    # After any error, the job may have reached Redis all the same.
    with errors_as(CRASH, Exception):
        if outbox.ENABLED:
            outbox.add(arguments, delay)
        work.apply_async(arguments, countdown=delay or None)


serve(submit)
