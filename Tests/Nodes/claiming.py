"""A worker that takes a job in one request and claims it in the next, between many heartbeats; and its broker."""
import socket
import sys
import time


def serve():
    listener = socket.create_server(("", 7000))
    while True:
        connection, last = listener.accept()[0], b""
        try:
            while request := connection.recv(64):
                last = request
                connection.sendall(b"OK")
        except OSError:
            pass
        connection.close()
        if last == b"POP jobs":
            print("a job is orphaned", flush=True)


def work():
    connection = socket.create_connection(("broker", 7000))
    while True:
        for request, pause in [(b"POP jobs", 0), (b"ADD running", 0)] + [(b"PING", 0.2)] * 10:
            connection.sendall(request)
            connection.recv(64)
            time.sleep(pause)


serve() if sys.argv[1] == "serve" else work()
