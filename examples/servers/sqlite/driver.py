"""Performs set on server.py, with a new connection for each request."""
import os
import socket

from orrery_sim.driver import CRASH, UNAVAILABLE, Body, Corrupt, Failure, errors_as, serve

ADDRESS = socket.gethostbyname(os.environ["ORRERY_SERVER"]), 7000


def perform(request: Body) -> Body:
    is_read = request["type"] == "read"
    line = "read\n" if is_read else f"add {request['element']} {request.get('padding', 0)}\n"
    # A request that was never sent has certainly failed. Any other may take effect, even if its commit fails.
    with errors_as(UNAVAILABLE, OSError):
        server = socket.create_connection(ADDRESS, timeout=0.2)
    with errors_as(CRASH, OSError), server:
        server.settimeout(1)
        server.sendall(line.encode())
        reply = server.makefile().readline()
    if reply.startswith("corrupt "):
        raise Corrupt(reply.removeprefix("corrupt ").strip())
    if not (reply.startswith("ok") and reply.endswith("\n")):
        raise Failure(CRASH, reply.strip() or "the server closed the connection")
    return {"value": [int(word) for word in reply.split()[1:]]} if is_read else {}


serve(perform)
