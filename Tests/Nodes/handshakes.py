"""A TLS server that takes a while to count a request, and a client that loses one reply after each kind of start."""
import http.client
import json
import os
import socket
import ssl
import sys
import time

PRELUDES = [(b"", b""), (bytes([0, 0, 0, 8, 4, 210, 22, 47]), b"S"), (bytes([32, 0, 0, 1]) + bytes(32), b""),
            (b"STARTTLS\r\n", b"220 go\r\n")]
# The prelude, the version, whether the server reads the request with the handshake, and whether it wants a certificate.
CASES = [(prelude, ssl.TLSVersion.TLSv1_3, False, False) for prelude in PRELUDES] + [
    (PRELUDES[0], version, reads_ahead, is_mutual) for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3)
    for reads_ahead in (False, True) for is_mutual in (False, True)]


def read_ahead(context, connection):
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    tls = context.wrap_bio(incoming, outgoing, server_side=True)
    while True:
        time.sleep(0.1)
        incoming.write(connection.recv(65536))
        try:
            tls.read()
            return lambda data: tls.write(data) and connection.sendall(outgoing.read())
        except ssl.SSLWantReadError:
            pass
        finally:
            connection.sendall(outgoing.read())


def serve():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[2])
    context.load_verify_locations(sys.argv[2])
    listener = socket.create_server(("", 8080))
    for (question, answer), _, reads_ahead, is_mutual in CASES:
        connection = listener.accept()[0]
        connection.recv(len(question), socket.MSG_WAITALL)
        connection.sendall(answer)
        context.verify_mode = ssl.CERT_REQUIRED if is_mutual else ssl.CERT_NONE
        if reads_ahead:
            send = read_ahead(context, connection)
        else:
            connection = context.wrap_socket(connection, server_side=True)
            connection.recv()
            send = connection.sendall
        time.sleep(1)
        send(b"counted")
    time.sleep(3600)


def ask():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.load_cert_chain(sys.argv[2])
    control = http.client.HTTPConnection(os.environ["ORRERY_CONTROL"].split("/")[2])

    def inject(kind, **keys):
        control.request("POST", "/faults", json.dumps({"do": kind, "node": "n1", **keys}))
        control.getresponse().read()

    # Neither can hit in TLS.
    inject("lost-reply", request="count")
    inject("http-error")
    for case in CASES:
        (question, answer), context.maximum_version = case[:2]
        inject("lost-reply")
        # By then the fault takes any reply.
        time.sleep(3)
        connection = socket.create_connection(("n1", 8080))
        connection.sendall(question)
        assert connection.recv(len(answer), socket.MSG_WAITALL) == answer
        with context.wrap_socket(connection) as tls:
            tls.sendall(b"count this")
            start = time.monotonic()
            try:
                assert not tls.recv(), case
            except ConnectionResetError:
                pass
            assert time.monotonic() - start >= 1, case


globals()[sys.argv[1]]()
