"""Mocks with `stands_for`, and the date of a scenario."""
import json
import re

import pytest

MOCK = """
import os, socket, struct, sys, time
time.sleep(float(os.environ.get("BOOT", 0)))
server = socket.create_server((os.environ.get("HOST", "127.0.0.1"), 8080))
other = "OTHER" in os.environ and socket.create_server(("", 443))
count = 0
while True:
    with server.accept()[0] as peer, peer.makefile("rb") as file:
        try:
            head = []
            while line := file.readline().strip(): head += line.split()
            path = head[1]
            count += 1
            if path == b"/slow": time.sleep(7)
            body = file.read() if path == b"/echo" else b"call %d" % count
            size = len(body) + (path in (b"/cut", b"/reset"))
            peer.sendall(b"HTTP/1.0 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n" % size + body)
            if path == b"/reset": peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        except (OSError, IndexError): pass
"""
CLIENT = """
import http.client, json, os, socket, ssl, time
context = ssl.create_default_context(cafile="/orrery/tls/ca.pem")
def get(path="/", host="api.example.com", context=context):
    connection = http.client.HTTPSConnection(host, context=context)
    connection.request("GET", path)
    response = connection.getresponse()
    return response.status, response.read()
def fails(error, call, *arguments):
    try: call(*arguments)
    except error: return True
def inject(kind, **keys):
    connection = http.client.HTTPConnection(os.environ["ORRERY_CONTROL"].split("/")[2])
    connection.request("POST", "/faults", json.dumps({"do": kind, "node": "api", **keys}))
    assert json.load(connection.getresponse())["outcome"] != "missed"
"""


def run(lab, client, code=0, mock=None, clients=None, verb="run --seed 1", path="/usr/bin", **options):
    lab.write("mock.py", MOCK)
    lab.write("client.py", CLIENT + client)
    role = {"command": ["/usr/bin/python3", "-S", "mock.py"], "ready": {"port": 8080},
            "stands_for": "https://api.example.com", **(mock or {})}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "60s", "quiet": "2s"},
        "system": {"protocol": "programs", "roles": {"api": 1}, "options": {"programs": {"api": role}, **options}},
        "clients": {"command": ["/usr/bin/python3", "-S", "client.py"], **(clients or {})}}))
    return lab.orrery(f"{verb} s.json5 --allow-scenario", code, PATH=path, ORRERY_SNAPSHOTS="log")


def test_a_mock_is_public_and_trusted(lab):
    padding = "# a library's own bundle\n" * 2000
    for name, text in {"library/cacert.pem": padding, "own/cacert.pem": "mine\n", "named.pem": "mine\n"}.items():
        lab.write(name, text)
    urls = ["https://api.example.com", "https://Auth.example.org:8443/", "http://api.example.com"]
    run(lab, """
import ipaddress
os.environ.clear()
assert ipaddress.ip_address(socket.gethostbyname("api.example.com")).is_global
for bundle in None, "/scenario/library/cacert.pem", "/scenario/named.pem":
    strict = ssl.create_default_context(cafile=bundle)
    strict.verify_flags |= ssl.VERIFY_X509_STRICT
    assert get("/", "auth.example.org:8443", strict)[0] == 200
with open("/scenario/named.pem") as file:
    assert file.readline() == "mine\\n" and os.fstat(file.fileno()) == os.stat(file.name)
assert open("/scenario/own/cacert.pem").read() == "mine\\n" and not os.path.exists("/orrery/tls/mock.pem")
assert fails(ssl.SSLCertVerificationError, get, "/", socket.gethostbyname("api.example.com"))
plain = http.client.HTTPConnection("api.example.com"); plain.request("GET", "/")
assert plain.getresponse().read() == b"call 4"
""", mock={"stands_for": urls, "env": {"HOST": "$ORRERY_ADDRESS"}},
        clients={"env": {"REQUESTS_CA_BUNDLE": "/scenario/named.pem"}})
    assert (lab.folder / "library/cacert.pem").read_text() == padding


def test_the_terminator_passes_on_what_the_mock_does(lab):
    run(lab, """
assert fails(http.client.IncompleteRead, get, "/cut")
def ask(request):
    peer = context.wrap_socket(socket.create_connection(("api.example.com", 443)), server_hostname="api.example.com")
    peer.sendall(request)
    return peer
peer = ask(b"GET /reset HTTP/1.0\\r\\n\\r\\n")
assert peer.recv(999).endswith(b"call 2") and fails(ConnectionResetError, os.read, peer.fileno(), 1)
start = time.monotonic()
assert get("/slow")[0] == 200 and 7 < time.monotonic() - start < 7.2
body = os.urandom(300_000)
peer = ask(b"ECHO /echo\\r\\n\\r\\n" + body)
socket.socket.shutdown(peer, socket.SHUT_WR)
assert peer.makefile("rb").read().endswith(body)
""")


def test_faults_hit_behind_the_tls(lab):
    run(lab, """
inject("http-error", status=429, when="before"); assert get()[0] == 429
assert get() == (200, b"call 1")
inject("http-truncation"); assert fails((http.client.IncompleteRead, OSError), get)
inject("lost-reply", request="GET /lost"); assert fails(OSError, get, "/lost")
inject("http-delay", delay="3s"); start = time.monotonic()
assert get() == (200, b"call 4") and time.monotonic() - start > 3
inject("dns-failure", node="client", name="api.example.com", **{"for": "1s"}); assert fails(socket.gaierror, get)
for kind, keys in ("crash", {"for": "1s"}), ("process-kill", {}), ("deployment", {}):
    inject(kind, **keys); time.sleep(6)
    assert get() == (200, b"call 1"), kind
""")


def test_faults_hit_a_mock_at_its_own_port_and_a_delay_outlasts_the_wait_for_the_heal(lab):
    run(lab, """
def send(host, path="/"):
    connection = http.client.HTTPConnection(host)
    connection.request("GET", path, headers={"Upgrade": "TLS/1.2"})
    return connection
inject("http-error", status=429); assert send("api.example.com:8080").getresponse().status == 429
inject("http-delay", delay="45s"); start, held = time.monotonic(), send("api.example.com:8080")
send(os.environ["ORRERY_CONTROL"].split("/")[2], "/healed").getresponse()
assert held.getresponse().status == 200 and time.monotonic() - start > 45
""", mock={"stands_for": ["https://api.example.com", "http://api.example.com:8080"], "env": {"HOST": "0.0.0.0"}})


def test_a_story_shows_the_plain_text(lab):
    output = run(lab, 'assert get("/orders/7") is None', code=1)
    assert "n2 sends n1:443 `GET /orders/7` -> `200 call 1` in get (client.py:6)." in output, output
    assert "listening" not in output, output


def test_an_image_needs_neither_python_nor_a_trust_store(lab):
    lab.image({"www/index.html": "hello"})
    script = 'test "$(cat /etc/ssl/certs/ca-certificates.crt)" = "$(cat /orrery/tls/ca.pem)" && httpd -fp 8080 -h /www'
    run(lab, 'assert get() == (200, b"hello")', mock={"image": "./images", "command": ["sh", "-c", script]})


def test_orrery_takes_the_blame_for_its_own_parts(lab):
    (lab.folder / "tools/python3").symlink_to("/usr/bin/python3")
    assert "stands_for needs openssl, which is not on your PATH" in run(lab, "", 2, path=f"{lab.folder}/tools")
    assert "must leave that port to Orrery" in run(lab, "", 2, mock={"env": {"OTHER": "1"}})


@pytest.mark.slow
def test_every_process_and_snapshot_makes_the_same_run(lab):
    keys = {"date": "2031-05-05T12:00Z", "runs_per_boot": 2}
    client = "print('saw', time.time(), get(), open('/orrery/tls/ca.pem').read(), 'end')"
    first, second = (re.findall("saw .*? end|digest [0-9a-f]+", run(lab, client, verb="run --seed 1 --follow", **keys))
                     for _ in range(2))
    assert first == second and len(first) == 2
    output = run(lab, "get(context=None)", verb="fuzz --seed 2 --runs 2 --jobs 1 --verify-every 1", **keys)
    assert output.count("snapshot 0 restored") == 2 and "without a snapshot" not in output, output


@pytest.mark.parametrize("date, before, after", [
    ("2031-12-31T23:59:50+01:00", "2031-12-31 23:59 CET", "2032-01-01 00:00 CET"),
    ("2019-03-30T19:59:50-05:00", "2019-03-31 01:59 CET", "2019-03-31 03:00 CEST")])
@pytest.mark.slow
def test_the_date_is_time_zero_however_long_the_boot_takes(lab, date, before, after):
    check = "test $(($(date +%s) - $(cat made))) = 600 -o $(($(date +%s) - $(cat made))) = 601 && exec python3 -S $0"
    run(lab, f"""
open("new", "w").close()
assert abs(os.stat("new").st_mtime - time.time()) < 1 and 20 < time.time() - os.stat(__file__).st_mtime < 21
time.sleep(9.8); assert time.strftime("%F %R %Z") == "{before}"
time.sleep(0.4); assert time.strftime("%F %R %Z") == "{after}"
assert get()[0] == 200
""", mock={"env": {"BOOT": "20"}, "setup": ["sh", "-c", "date +%s >made"], "command": ["sh", "-c", check, "mock.py"]},
        clients={"env": {"TZ": "CET-1CEST,M3.5.0,M10.5.0/3"}}, date=date)


def test_a_certificate_expires_and_the_finding_names_the_date(lab):
    output = run(lab, """
time.sleep(29)
if not fails(OSError, get): time.sleep(3); get()
""", 1, mock={"certificate_expires": "30s", "env": {"BOOT": "5"}}, date="2060-02-29")
    assert "has expired" in output and "date is 2060-02-29, which system.options.date sets" in output, output


@pytest.mark.parametrize("mock, options, error", [
    ({"stands_for": "api.example.com"}, {}, "takes a URL"),
    ({"stands_for": "https://api.example.com/v1"}, {}, "without a path"),
    ({"stands_for": []}, {}, "must not be empty"),
    ({"ready": {"log": "up"}}, {}, "must name the port"),
    ({"ready": {"port": 443}}, {}, "cannot have both TLS and plain HTTP"),
    ({"aliases": ["api.example.com"]}, {}, "that name is taken"),
    ({"stands_for": "http://api.example.com", "certificate_expires": "1s"}, {}, "has no certificate"),
    ({}, {"date": "2027-02-29"}, "date must be"),
    ({}, {"date": "9999-01-01"}, "1980 to 2099")])
def test_mistakes_are_refused(lab, mock, options, error):
    assert error in run(lab, "", 65, mock=mock, **options)


def test_a_new_application_begins_after_the_certificates_of_today(lab):
    lab.orrery("new cluster app", SOURCE_DATE_EPOCH="2000000000")
    assert 'date: "2033-05-19"' in (lab.folder / "app/production.json5").read_text()
