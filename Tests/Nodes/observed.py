"""A server of leases, a candidate and a scheduler: `observed.py leases|candidate|scheduler FLAW`."""
import os
import socket
import sys
import time

role, flaw = sys.argv[1:]


def report(line):
    with open(os.environ["ORRERY_EVENTS"], "a") as file:
        file.write(line + "\n")


def leases():
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("", 7000))
    holder, expiry, token = None, 0.0, 100
    while True:
        _, peer = server.recvfrom(9)
        if time.monotonic() > expiry:
            holder, token = peer, token + {"same-token": 0, "lower-token": -1}.get(flaw, 1)
        if holder == peer:
            expiry = time.monotonic() + 3
        server.sendto(b"%d" % (token if holder == peer else 0), peer)


def candidate():
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.settimeout(0.5)
    token, backoff = 0, 1
    time.sleep(int(os.environ["ORRERY_INDEX"]))
    if flaw == "starts-late" and os.environ["ORRERY_NODE"] == "n2":
        server.sendto(b"?", ("leases", 7000))
        won = int(server.recv(9))
        time.sleep(5)
        report(f"lead {won}")
    while True:
        try:
            if not (token and flaw == "never-looks"):
                server.sendto(b"?", ("leases", 7000))
                token, backoff = int(server.recv(9)), 1
        except OSError:
            token, backoff = 0, backoff * 2
            time.sleep({"gives-up": 1e6, "backs-off": backoff}.get(flaw, 0))
        if token:
            report(f"lead {token}")
        time.sleep(1)


def scheduler():
    due = int(time.time()) // 2 * 2 + 2
    while True:
        while (rest := due - time.time()) > 0:
            time.sleep(rest if flaw == "oversleeps" else min(rest, 2))
        report(f"fire {due}")
        due = due + 2 if flaw == "catches-up" else int(time.time()) // 2 * 2 + 2


print("up", flush=True)
globals()[role]()
