"""A store and a driver for set, lin-kv and txn-list-append: `damage.py server|driver FLAW`.

n1 has all data, and the others relay to it. It learns which server was asked, so that n2 can seem to have diverged.
"""
import json
import os
import socket
import sys

role, flaw = sys.argv[1:]
data, elements = {}, []
is_stuck = False


def change(request):
    if request["type"] == "add":
        elements.append(request["element"])
    else:
        data[request["key"]] = request.get("to", request.get("value"))


def read(request, has_diverged):
    if "key" not in request:
        is_stale = flaw == "stale" and len(elements) < 15
        return {"value": elements[has_diverged:len(elements) - is_stale]}
    if request["key"] not in data or has_diverged and request["key"] == 0:
        return {"code": 20}
    return {"value": data[request["key"]]}


def apply(request, log):
    global is_stuck
    has_diverged = flaw == "diverged" and request["server"] == "n2"
    if request["type"] == "txn":
        for step in request["txn"]:
            if step[0] == "r":
                step[2] = data.get(step[1], [])[has_diverged:]
            else:
                data.setdefault(step[1], []).append(step[2])
        return {"txn": request["txn"]}
    if request["type"] == "read":
        return read(request, has_diverged)
    if request["type"] == "cas" and data.get(request["key"]) != request["from"]:
        return {"code": 22}
    if flaw == "asks-for-room" and os.statvfs(".").f_bavail == 0:
        sys.exit("no room")
    if is_stuck or flaw == "alarm" and os.path.exists("alarm"):
        return {"code": 11, "text": "read-only"}
    os.write(log, json.dumps(request).encode() + b"\n")
    change(request)
    try:
        os.fsync(log)
    except OSError:
        if flaw == "aborts":
            os.abort()
        is_stuck = flaw == "stuck"
        open("alarm", "w").close()
        return {"code": 14, "text": "the commit failed"}
    return {}


def serve():
    log = os.open("log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    if flaw == "aborts" and os.path.exists("second"):
        sys.exit("the log has a hole")
    for line in open("log"):
        change(json.loads(line))
        open("second", "w").close()
    listener = socket.create_server(("", 7000))
    while True:
        with listener.accept()[0] as client:
            request = json.loads(client.makefile().readline())
            if os.environ["ORRERY_NODE"] != "n1":
                client.sendall(json.dumps(ask("n1", request)).encode())
                continue
            print("got", request["type"], request.get("key"), request.get("padding"), flush=True)
            client.sendall(json.dumps(apply(request, log)).encode())


def perform(request):
    server = os.environ["ORRERY_SERVER"]
    if flaw == "standby" and server == "n2":
        sys.exit("not the primary")
    if flaw == "corrupt" and request["type"] == "read":
        return {"type": "corrupt", "text": "a page of zeros"}
    return ask(server, {**request, "server": server})


def ask(server, request):
    try:
        with socket.create_connection((server, 7000), 0.3) as link:
            link.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(link.makefile().read())
    except (OSError, ValueError):
        return {"code": 13}


if role == "server":
    serve()
for message in sys.stdin:
    asked = json.loads(message)["body"]
    reply = {} if asked["type"] == "init" else perform(asked)
    kind = "error" if "code" in reply else asked["type"] + "_ok"
    print(json.dumps({"body": {"type": kind, "in_reply_to": asked["msg_id"], **reply}}), flush=True)
