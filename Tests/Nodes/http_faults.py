"""Servers for the faults of HTTP and of datagrams, and test programs that inject those and check what they see."""
import http.client
import http.server
import os
import runpy
import socket
import sys
import time

# The test copies this module of the Python package here.
Cluster = runpy.run_path(os.path.join(os.path.dirname(__file__), "cluster.py"))["Cluster"]
handled = []


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.headers["Transfer-Encoding"]:
            while size := int(self.rfile.readline(), 16):
                self.rfile.read(size + 2)
            self.rfile.readline()
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        body = b"0123456789" * (50_000 if self.path == "/large" else 1)
        if self.path == "/handled":
            body = " ".join(handled).encode()
            handled.clear()
        else:
            handled.append(self.path)
        self.send_response(101 if self.path == "/switch" else 200)
        if self.path in ("/chunked", "/endless"):
            self.send_header("Transfer-Encoding", "chunked")
            body = b"a\r\n" + body + (b"\r\n0\r\n\r\n" if self.path == "/chunked" else b"\r\n")
        elif self.path == "/unframed":
            self.close_connection = True
        else:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body)
        while self.path == "/endless":
            time.sleep(0.1)
            self.wfile.write(body)

    do_POST = do_HEAD = do_GET


def serve():
    """It has one thread, so a connection that a fault leaves open blocks all others."""
    http.server.HTTPServer(("", 8080), Handler).serve_forever()


def inject(kind, **keys):
    Cluster().inject(kind, "n1", **keys)


api = http.client.HTTPConnection("n1", 8080)


def ask(path, method="GET", body=None, **headers):
    """The status, Retry-After and whole seconds of a request, or the part of its body that has come."""
    start = time.monotonic()
    api.request(method, path, body, headers)
    try:
        response = api.getresponse()
        response.read()
    except (http.client.IncompleteRead, ConnectionError) as error:
        api.close()
        return getattr(error, "partial", "lost")
    return response.status, response.headers["Retry-After"], int(time.monotonic() - start)


def effects():
    api.request("GET", "/handled")
    return api.getresponse().read().decode()


def talk(*pieces):
    api.close()
    with socket.create_connection(("n1", 8080)) as connection:
        for piece in pieces:
            connection.sendall(piece)
            time.sleep(0.02)
        connection.shutdown(socket.SHUT_WR)
        return connection.makefile("rb").read()


OK = (200, None, 0)


def errors():
    Cluster().http_error("api", 429, retry_after=6.5, request="sum=5")
    assert [ask("/a", "HEAD"), ask("/chunked"), ask("/b", "POST", b"x" * 300_000)] == [OK] * 3
    assert ask("/c", "POST", iter([b"x", b"sum=5"])) == (429, "7", 0)
    assert (ask("/d", "POST", b"sum=5"), effects()) == (OK, "/a /chunked /b /d")
    for when, answer, effect in [("before", (503, "1", 0), ""), ("after", (500, None, 0), "/large")]:
        inject("http-error", when=when)
        assert (ask("/large", "POST", b"x" * 1000, Expect="100-continue"), effects()) == (answer, effect)
    Cluster().http_error("api", share=1, lasts="20s")
    for expected in [503, 503, 503, 200]:
        assert ask("/e")[0] == expected
        time.sleep(7)
    assert effects() == "/e"


def framing():
    inject("http-error")
    inject("http-truncation")
    assert talk(b"GET /switch HTTP/1.1\r\nUpgrade: websocket\r\n\r\n").endswith(b"0123456789")
    assert b"505" in talk(b"PRI * HTTP/2.0\r\n\r\n")
    answer = talk(b"HE", b"AD /a HTTP/1.1\r", b"\n\r\n")
    assert answer.startswith(b"HTTP/1.1 503") and answer.endswith(b"\r\n\r\n"), answer
    answer = talk(b"HEAD /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\n")
    assert answer.count(b"200 OK") == 2 and answer.endswith(b"\r\n\r\n01234"), answer


def delays():
    for path, keys, seconds in [("/a", {}, 35), ("/large", {"delay": 3, "lasts": 1}, 3),
                                ("/unframed", {"delay": "70s"}, 70)]:
        Cluster().http_delay("api", **keys)
        assert (ask(path), ask(path)) == ((200, None, seconds), OK), path
    inject("http-delay")
    api.request("GET", "/a")
    time.sleep(1)
    Cluster().heal()
    api.sock.settimeout(1)
    assert api.getresponse().read() == b"0123456789"


def truncations():
    # Python keeps only whole chunks.
    for path, part in [("/a", b"01234"), ("/chunked", b""), ("/unframed", b"01234"), ("/endless", b"")]:
        Cluster().http_truncation("api")
        assert (ask("/a", "HEAD"), ask(path), ask("/a")) == (OK, part, OK), path


def plain():
    for check in (errors, framing, delays, truncations):
        check()


def outside():
    global api
    api = http.client.HTTPSConnection("api.example.com")
    for kind, keys, answer, effect in [
            ("http-error", {}, (503, "1", 0), ""), ("http-error", {"when": "after"}, (500, None, 0), "/a"),
            ("http-delay", {}, (200, None, 35), "/a"), ("http-truncation", {}, b"01234", "/a"),
            ("lost-reply", {}, "lost", "/a")]:
        inject(kind, peer="n2", port=443, request="POST", **keys)
        assert (ask("/a", "POST"), effects()) == (answer, effect), kind


def retries():
    for _ in range(20):
        while ask("/pay", "POST") != OK:
            pass
        time.sleep(0.05)
    time.sleep(2)
    assert effects().count("/pay") == 20


def echo():
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.bind(("", 8080))
        while True:
            udp.sendto(*udp.recvfrom(9))


def echoes(loss=0, reordering=0, duplication=0, **keys):
    inject("datagram-loss", loss=loss, reordering=reordering, duplication=duplication, **keys)
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.connect(("n1", 8080))
        for number in range(40):
            udp.send(bytes([number]))
            time.sleep(0.05)
        udp.settimeout(2)
        seen = []
        try:
            while True:
                seen += udp.recv(9)
        except socket.timeout:
            Cluster().heal()
            return seen


def datagrams():
    sent = list(range(40))
    assert echoes(loss=1) == [] and echoes(loss=1, port=9) == sent
    assert sorted(echoes(duplication=1)) == sorted(4 * sent)
    seen = echoes(reordering=0.5)
    assert seen != sent == sorted(seen)


globals()[sys.argv[1]]()
