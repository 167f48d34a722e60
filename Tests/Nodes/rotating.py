"""A set in a log that is rewritten now and then, with its driver: rotating.py serve [MISTAKE], or rotating.py drive."""
import _socket
import os
import sys


def rewrite(elements, mistake=None):
    log = os.open("new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    append(log, b"".join(elements))
    os.rename("new", "log")
    if mistake != "rename":
        os.fsync(os.open(".", os.O_RDONLY))
    return log


def append(log, data, mistake=None):
    if os.write(log, data) < len(data):
        sys.exit("the disk is full")
    try:
        os.fsync(log)
    except OSError:
        if mistake != "fsync-error":
            raise


def serve(mistake=None):
    lines = open("log", "rb").readlines() if os.path.exists("log") else []
    elements = [line for line in lines if line.endswith(b"\n") and line[:-1].isdigit()]
    log, listener = rewrite(elements), _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind(("", 7000))
    listener.listen()
    while True:
        client = _socket.socket(fileno=listener._accept()[0])
        client.settimeout(0.1)
        try:
            line = b""
            while not line.endswith(b"\n"):
                line += client.recv(64) or b"cut off\n"
            if line[:-1].isdigit():
                append(log, line, mistake)
                elements.append(line)
                if len(elements) % 12 == 0:
                    log = rewrite(elements, mistake)
            client.sendall(b"".join(elements) + b"end")
        except (ConnectionError, TimeoutError):
            pass
        client.close()


def drive():
    import json
    import socket
    for line in sys.stdin:
        body = json.loads(line)["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        try:
            with socket.create_connection(("n1", 7000), timeout=0.2) as server:
                server.sendall(f"{body.get('element', 'read')}\n".encode())
                words = server.makefile().read().split()
            reply["value"] = [int(word) for word in words[:words.index("end")]]
        except (OSError, ValueError):
            reply.update(type="error", code=13)
        print(json.dumps({"body": reply}), flush=True)


globals()[sys.argv[1]](*sys.argv[2:])
