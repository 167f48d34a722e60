"""An echo service. For the workload leader-election, it also reports while its node has the virtual address."""
import contextlib
import os
import socket
import socketserver
import threading
import time


class Echo(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(OSError):
            self.wfile.write(self.rfile.readline())
        with open("access.log", "a") as log:
            log.write(f"{self.client_address[0]}\n")


def report(path: str) -> None:
    while True:
        with contextlib.suppress(OSError), socket.socket() as probe:
            probe.bind(("10.0.0.100", 0))
            with open(path, "a") as events:
                events.write("lead\n")
        time.sleep(1)


if "ORRERY_EVENTS" in os.environ:
    threading.Thread(target=report, args=[os.environ["ORRERY_EVENTS"]], daemon=True).start()
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Echo).serve_forever()
