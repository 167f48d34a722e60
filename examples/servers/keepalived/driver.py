"""Performs echo at the virtual address, whichever node has it."""
import socket

from orrery_sim.driver import UNAVAILABLE, Body, Failure, errors_as, serve


def perform(request: Body) -> Body:
    with errors_as(UNAVAILABLE, OSError), socket.create_connection(("10.0.0.100", 7000), timeout=0.5) as server:
        server.sendall(f"{request['echo']}\n".encode())
        reply = server.makefile().readline()
    if not reply.endswith("\n"):
        raise Failure(UNAVAILABLE, "the server closed the connection")
    return {"echo": reply[:-1]}


serve(perform)
