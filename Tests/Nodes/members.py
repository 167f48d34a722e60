"""A server that an operator can expel, that operator's commands, and a driver of the workload echo."""
import _socket
import os
import sys


def serve():
    if os.path.exists("expelled") or os.environ["ORRERY_NODE"] == os.environ.get("BROKEN"):
        sys.exit(1)
    listener = _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind(("0.0.0.0", 7000))
    listener.listen()
    print("began among", os.environ["ORRERY_NODES_STORE"], "and", os.environ["ORRERY_SPARES_STORE"], flush=True)
    while not os.read(listener._accept()[0], 1):
        pass
    open("expelled", "w").close()


def call(node, data=b""):
    connection = _socket.socket()
    connection.connect((node.encode(), 7000))
    connection.send(data)
    connection.close()


def drive():
    import json
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        reply = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        try:
            call(os.environ["ORRERY_SERVER"])
        except OSError:
            reply.update(type="error", code=11)
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)


if sys.argv[1] == "serve":
    serve()
elif sys.argv[1] == "drive":
    drive()
else:
    if os.environ["ORRERY_NODE"] == os.environ.get("UNABLE"):
        sys.exit(1)
    if sys.argv[1] == "expel":
        call(sys.argv[2], b"!")
    sys.exit(int(os.environ.get("STATUS", 0)))
