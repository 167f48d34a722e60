"""TLS traffic that is decrypted with the keys that programs log."""
import json
import os
import re
import subprocess

import pytest

SERVER = """
import os, socket, ssl
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/scenario/api.pem")
if "LOGS" in os.environ: context.keylog_filename = os.environ["SSLKEYLOGFILE"]
listener = socket.create_server(("", 443))
while True:
    peer = listener.accept()[0]
    if peer.recv(1, socket.MSG_PEEK) == b"\\0": peer.recv(8), peer.send(b"S")
    with context.wrap_socket(peer, server_side=True) as peer, peer.makefile("rb") as file:
        head = []
        while line := file.readline().strip(): head += line.split()
        file.read(int(head[4]))
        peer.sendall(b"HTTP/1.1 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n" % len(head[1]) + head[1])
"""
CLIENT = """
import os, socket, ssl, subprocess, time
def request(path, body=b""):
    return b"POST /%s HTTP/1.1\\r\\nContent-Length: %d\\r\\n\\r\\n" % (path.encode(), len(body)) + body
def post(path, cipher=None, body=b"", prelude=b"", logs=True, wait=0):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if logs: context.keylog_filename = os.environ["SSLKEYLOGFILE"]
    if cipher: context.maximum_version, _ = ssl.TLSVersion.TLSv1_2, context.set_ciphers(cipher)
    connection = socket.create_connection(("n1", 443))
    if prelude: connection.send(prelude), connection.recv(1)
    with context.wrap_socket(connection) as connection:
        time.sleep(1)
        connection.sendall(request(path, body))
        time.sleep(wait)
        return connection.recv(999)
"""
PYTHON = ["/usr/bin/python3", "-S"]


def prepare(lab, client, server=None, clients=None, script=()):
    subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=api -keyout api.pem -out api.pem".split(),
                   cwd=lab.folder, check=True, capture_output=True)
    lab.write("server.py", SERVER)
    lab.write("client.py", CLIENT + client)
    api = {"command": [*PYTHON, "server.py"], "ready": {"port": 443}, **(server or {})}
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "20s", "quiet": "2s"}, "faults": {"script": script},
        "system": {"protocol": "programs", "roles": {"api": 1}, "options": {"programs": {"api": api}}},
        "clients": {"command": [*PYTHON, "client.py"], **(clients or {})}}))


def page(lab, path="/usr/bin"):
    """The requests on the timeline, each with its text and when it was sent and its reply was read, in seconds."""
    lab.orrery("report s.json5@1 --allow-scenario -o page", PATH=path)
    data = re.search(r'class="timeline".*?application/json">(.*?)</script>', (lab.folder / "page").read_text(), re.S)
    return [(row[3], round(row[0] / 1e6), round(row[4] / 1e6)) for row in json.loads(data[1])["rows"] if row[4:]]


def test_every_suite_is_decrypted_with_its_times(lab):
    old = ["AES128-GCM-SHA256", "AES256-GCM-SHA384", "CHACHA20-POLY1305"]
    new = ["TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256"]
    prepare(lab, f"""
post("long", body=b"x" * 40_000, wait=2)
post("postgres", prelude=bytes.fromhex("0000000804d2162f"))
post("unlogged", logs=False)
for cipher in {old}: post(cipher, "ECDHE-ECDSA-" + cipher)
for suite in {new}:
    words = "/usr/bin/openssl s_client -connect n1:443 -ciphersuites " + suite + " -keylogfile"
    with subprocess.Popen([*words.split(), os.environ["SSLKEYLOGFILE"]], stdin=-1, stdout=-3, bufsize=0) as tool:
        # The letter asks for a KeyUpdate.
        for line in b"K\\n", request(suite): tool.stdin.write(line), time.sleep(1)
""")
    rows = page(lab)
    plain = [row for row in rows if "bytes of TLS" not in row[0]]
    assert [re.findall(r"/([\w-]{4,})", text) for text, *_ in plain] == [
        [name, name] for name in ["long", "postgres", *old, *new]], rows
    assert plain[0][1:] == (1, 3) and len(plain) < len(rows)


def test_keys_outlast_a_power_loss_and_need_python_only_to_be_used(lab):
    prepare(lab, 'post("early", logs=False); time.sleep(5)', {"env": {"LOGS": "1"}, "user": "nobody"},
            script=[{"at": "2s", "do": "power-loss", "node": "api", "for": "1s"}])
    assert "POST /early" in page(lab)[0][0]
    assert all("bytes of TLS" in text for text, *_ in page(lab, path="/nowhere"))
    lab.orrery("replay s.json5@1 --allow-scenario --pcap traffic --keep")
    traffic = (lab.folder / "traffic").read_bytes()
    assert traffic.startswith(b"\n\r\r\n") and traffic.count(b"CLIENT_TRAFFIC_SECRET_0") == 1
    assert not [name for *_, names in os.walk(lab.folder / ".orrery/runs") for name in names if "keys" in name]


def test_a_key_log_of_the_scenario_opens_no_secret(lab):
    lab.write(".env", "API_TOKEN=Zq7w-token\n")
    prepare(lab, 'post("Zq7w-token"); post("public"); assert os.path.getsize("keys")',
            clients={"env": {"SSLKEYLOGFILE": "keys"}})
    assert [text.split()[1].strip("`") for text, *_ in page(lab)] == ["/**********", "/public"]
    lab.orrery("replay s.json5@1 --allow-scenario --pcap traffic --keep", PATH="/usr/bin")
    [log] = lab.folder.glob(".orrery/runs/*/n2/**/keys")
    lines = [line for line in log.read_bytes().splitlines() if line.startswith(b"CLIENT_TRAFFIC")]
    assert [line in (lab.folder / "traffic").read_bytes() for line in lines] == [False, True]


SINK = SERVER[:SERVER.index("        head = []")] + "        file.read()\n"
# The library hpack has encoded these header blocks, which have a bearer token in Huffman code.
ENCODED = """
import gzip, struct
def frame(kind, flags, body): return len(body).to_bytes(3, "big") + bytes([kind, flags, 0, 0, 0, 1]) + body
def h2(block, *data):
    head = b"PRI * HTTP/2.0\\r\\n\\r\\nSM\\r\\n\\r\\n" + frame(1, 0, block[:9]) + frame(9, 4, block[9:])
    return head + b"".join(frame(0, 0, part) for part in data)
def chunked(*parts):
    head = b"POST / HTTP/1.1\\r\\nTransfer-Encoding: chunked\\r\\n\\r\\n"
    return head + b"".join(b"%x\\r\\n%s\\r\\n" % (len(part), part) for part in [*parts, b""])
def send(data):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.keylog_filename = "keys"
    with context.wrap_socket(socket.create_connection(("n1", 443))) as connection:
        connection.sendall(data)
        connection.unwrap()
secret = bytes.fromhex("8284578dba51d85b14fdecef85927ea5ab")
public = bytes.fromhex("8284578aba51d85b14aed8e8313f")
grpc = public + b"\\x0f\\x10\\x10application/grpc"
packed = gzip.compress(b"Zq7w-token" * 9)
"""
IS_PUBLISHED = {
    "h2(secret)": False, "h2(public, b'some', b' text')": True, "h2(public, b'Zq7w-', b'token')": False,
    "h2(public, packed)": False, "h2(public)[:-1]": False,
    "h2(grpc, struct.pack('>BI', 0, 2) + bytes([8, 1]))": True,
    "h2(grpc, struct.pack('>BI', 1, 2) + bytes([8, 1]))": False,
    "chunked(b'some', b' text')": True, "chunked(b'Zq7w-', b'token')": False, "request('', packed)": False,
    "request('', b'text').replace(b'Content', b'Content-Encoding: br\\r\\nContent')": False,
    "b'*1\\r\\n$4\\r\\nPING\\r\\n'": True, "b'*1\\r\\n$%d\\r\\n%s\\r\\n' % (len(packed), packed)": False,
    "b'a line of text'": True, "bytes(range(200, 0, -1))": False,
}


@pytest.mark.slow
def test_keys_are_published_only_for_traffic_that_was_searched(lab):
    lab.write(".env.test", "API_TOKEN=Zq7w-token\n")
    prepare(lab, ENCODED + "\n".join(f"send({data})" for data in IS_PUBLISHED),
            clients={"env": {"SSLKEYLOGFILE": "keys"}})
    lab.write("server.py", SINK + "        peer.unwrap()\n")
    lab.orrery("replay s.json5@1 --allow-scenario --pcap traffic --keep", PATH="/usr/bin")
    [log] = lab.folder.glob(".orrery/runs/*/n2/**/keys")
    lines = [line for line in log.read_bytes().splitlines() if line.startswith(b"CLIENT_TRAFFIC")]
    traffic = (lab.folder / "traffic").read_bytes()
    assert dict(zip(IS_PUBLISHED, [line in traffic for line in lines])) == IS_PUBLISHED


def test_every_user_of_an_image_may_append_keys(lab):
    lab.image()
    script = 'umask 77; echo a >>$SSLKEYLOGFILE && su app -c "echo b >>$SSLKEYLOGFILE" && cat $SSLKEYLOGFILE'
    assert re.search(r"\ba n2 \S+ b\b", lab.run({"command": ["sh", "-c", script]}))
