"""A server that recovers for 10 s when its child dies, and its test: `survivor.py server MODE | test`."""
import os
import socket
import sys
import time


def serve(mode):
    listener = None
    while True:
        if os.fork() == 0:
            os.execv("/bin/sleep", ["sleep", "infinity"])
        if listener is None or mode != "silent":
            print("ready", flush=True)
        if listener is None or mode == "closes":
            listener = socket.create_server(("", 7000))
        os.mkdir("/tmp/healthy")
        os.wait()
        os.rmdir("/tmp/healthy")
        if mode == "closes":
            listener.close()
        time.sleep(1e6 if mode == "never" else 10)


def ask(request, body=""):
    host, _, port = os.environ["ORRERY_CONTROL"].removeprefix("http://").partition(":")
    with socket.create_connection((host, int(port or 80))) as control:
        control.sendall(f"{request} HTTP/1.1\r\nHost: {host}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        assert b" 200 " in control.recv(999)


def test():
    for _ in range(2):
        time.sleep(1)
        ask("POST /faults", '{do: "process-kill", node: "n1", process: "infinity"}')
        start = time.monotonic()
        ask("GET /healed")
        print("waited", round(time.monotonic() - start))
    # The wait has taken none of the test's own time.
    time.sleep(45)


serve(sys.argv[2]) if sys.argv[1] == "server" else test()
