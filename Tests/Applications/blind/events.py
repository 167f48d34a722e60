"""The reports of the workloads `leader-election` and `scheduled-jobs`."""
import os

EVENTS: int = os.open(os.environ["ORRERY_EVENTS"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)


def report(event: str) -> None:
    os.write(EVENTS, f"{event}\n".encode())
