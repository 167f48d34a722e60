"""`orrery test --with`, with a mock in place of redis-server; scripts/checks/installed-servers starts the real ones."""
import re
import socket
import subprocess
import time

import pytest

SERVER = r"""#!/usr/bin/python3 -IS
import select, socket, sys
if "--version" in sys.argv:
    sys.exit(print("Mock server v=6.5.4"))
port = int(sys.argv[sys.argv.index("--port") + 1]) if "--port" in sys.argv else 6379
listener = socket.create_server(("127.0.0.1" if "--native" in sys.argv else "", port))
peers, heard = [], b""
while True:
    ready = select.select([listener] + peers, [], [])[0]
    for peer in reversed(ready):
        if peer is listener:
            peers.append(listener.accept()[0])
            continue
        try:
            request = peer.recv(99)
            heard += request if request.isupper() else b""
            if request.islower():
                peer.send(heard if request == b"heard" else b"ok")
        except OSError:
            request = b""
        if request in (b"", b"quit"):
            peers.remove(peer)
            peer.close()
"""
PROBE = r"""
import select, socket, sys, time
def connect(host="127.0.0.1", **options):
    peer = socket.create_connection((host, int(sys.argv[1])), **options)
    assert peer.send(b"ping") and peer.recv(9) == b"ok"
    return peer
for peer in connect(), connect("0.0.0.0"), connect(source_address=("127.0.0.1", 0)):
    assert (peer.getsockname()[0], *peer.getpeername()) == ("127.0.0.1", "127.0.0.1", int(sys.argv[1]))
older, newer = connect(), connect()
newer.send(b"A"), older.send(b"heard")
assert older.recv(9) == b"A"
trips, ends = [], 0
for _ in range(20):
    peer, start = connect(), time.monotonic()
    assert peer.send(b"quit") and peer.recv(9) == b"ok"
    trips.append(time.monotonic() - start)
    ends += len(select.select([peer], [], [], float(sys.argv[2]))[0])
assert ends == 20, ends
print("median of", round(sorted(trips)[10] * 1e6), "us")
"""
WORKFLOW = """
env: {A: workflow, B: workflow, PATH: /nowhere}
jobs:
  lint: {steps: [{run: make}]}
  unit:
    strategy:
      matrix:
        store: [{image: redis, version: 7}, {image: other, version: 1}]
        include: [{extra: included}]
    env:
      B: ${{ matrix.extra }}-${{ job.services.cache.ports['6380'] }}-${{ vars.NONE || 'default' }}
      API_TOKEN: ${{ secrets.API_TOKEN }}
    services:
      cache:
        image: ${{ matrix.store.image }}:${{ matrix.store.version }}
        command: --port 6380
        ports: [7000:6380]
    steps: [{run: sh suite, env: {C: step}}, {run: make, env: {D: other}}]
  slow:
    services: {cache: {image: "redis:${{ inputs.version }}"}}
"""
COMPOSE = """
services:
  web: {build: ., depends_on: [cache]}
  cache:
    image: valkey/valkey:${TAG:-8}
    command: valkey-server --requirepass ${WORD:-a/b}
    ports: ["127.0.0.1:${PORT}:6379"]
  search: {image: elasticsearch, profiles: [all]}
"""
REACH = "/bin/busybox nc 127.0.0.1 $1 -e /bin/true"


@pytest.fixture
def project(lab):
    lab.write("tools/redis-server", SERVER)
    for name, path in {"sh": "/bin/sh", "python3": "/usr/bin/python3"}.items():
        (lab.folder / "tools" / name).symlink_to(path)
    for name, text in {"probe.py": PROBE, "ci.yml": WORKFLOW, "compose.yaml": COMPOSE, ".env": "PORT=7001",
                       "suite": f'{REACH} && echo "<$REDIS_URL $A $B $C $D>"'}.items():
        lab.write(name, text)
    return lab


def written(project):
    return "".join(path.read_text() for path in (project.folder / ".orrery/test").iterdir())


def test_localhost_behaves_as_on_linux(project):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with subprocess.Popen([project.folder / "tools/redis-server", "--native", "--port", str(port)]) as server:
        try:
            while socket.socket().connect_ex(("127.0.0.1", port)) and server.poll() is None:
                time.sleep(0.02)
            # On Linux the server may lose the processor between its reply and its close.
            subprocess.run(["/usr/bin/python3", project.folder / "probe.py", str(port), "5"], check=True, timeout=60)
        finally:
            server.kill()
    output = project.orrery("test --with redis --replay 1 -- python3 -IS probe.py 6379 0")
    assert 50 <= int(re.findall(r"median of (\d+) us", output)[0]) <= 200


def test_variables_replace_those_of_the_shell(project):
    output = project.orrery("test --with valkey --replay 1 -- sh suite 6379", REDIS_URL="redis://production")
    assert "<redis://127.0.0.1:6379 >" in output and "redis-server 6.5.4 ran in place of valkey" in output


def test_a_workflow_gives_services_and_variables(project):
    output = project.orrery("test --with ci.yml:unit --replay 1 -- sh suite 7000", API_TOKEN="Zq7w-made-up")
    assert "<redis://127.0.0.1:7000 workflow included-7000-default step >" in output
    assert "cache ran on the installed redis-server 6.5.4 (no image redis:7 here)" in output
    assert "Zq7w" not in written(project) and "secrets." not in written(project)


def test_a_compose_file_needs_no_docker(project):
    output = project.orrery("test --with compose.yaml:cache --replay 1 -- sh suite 7001", REDIS_URL="mine")
    assert "<mine >" in output


@pytest.mark.parametrize("image, is_other", [
    ("redis:5.0", True), ("redis:6.50", True), ("redis", True), ("valkey/valkey:6.5", True),
    ("redis:6", False), ("localhost:5000/redis:6.5-alpine", False)])
def test_another_version_is_in_the_verdict_of_campaigns_and_replays(project, image, is_other):
    project.write("compose.yaml", f'services: {{cache: {{image: "{image}"}}}}')
    text = f"cache ran on the installed redis-server 6.5.4 (no image {image} here)"
    output = project.orrery("test --with compose.yaml --runs 1 --junit j.xml -- sh suite 6379")
    assert (f"caveat {text}" in output, text in (project.folder / "j.xml").read_text()) == (is_other, is_other)
    path = next((project.folder / ".orrery/test").glob("*.json5"))
    replay = project.report(project.orrery(f"replay {path}@1 --allow-scenario --json"))
    assert (text in [caveat["text"] for caveat in replay.get("caveats", [])]) == is_other


def test_an_image_on_this_machine_is_used(project):
    identity = project.image(Cmd=["httpd", "-f"], ExposedPorts={"80/tcp": {}})
    project.write("tools/docker", f"""#!/bin/sh
        case $1 in image) echo {identity};; save) /bin/cat {project.folder}/saved.tar;; *) exit 1;; esac""")
    project.write("one.yml", "jobs: {a: {services: {web: {image: app, ports: ['8080:80']}}}}")
    assert "from docker" in project.orrery("test --with one.yml --replay 1 -- sh suite 8080")
    assert 'pull_policy: "never"' in written(project)


def test_a_scenario_gives_its_servers_and_their_folder(project):
    project.write("lab/start.py", SERVER)
    project.write("lab/s.json5", """{ orrery: 1, name: "s", clients: { command: ["false"], env: { A: "own" } },
        system: { protocol: "programs", roles: { db: 1 },
                  options: { programs: { db: { command: ["./start.py"], ready: { port: 6379 } } } } } }""")
    assert "< own >" in project.orrery("test --with lab/s.json5 --replay 1 -- sh suite 6379")


@pytest.mark.parametrize("servers, words", [
    ("redis,postgress", 'did you mean "postgres"?'),
    ("mongo", "no program mongod on PATH run conda install"),
    ("redis,valkey", "two servers for port 6379"),
    ("ci.yaml", "cannot read ci.yaml"),
    ("probe.py", "probe.py is no scenario, Compose file or GitHub workflow"),
    ("ci.yml", "choose one of unit, slow as in --with ci.yml:unit"),
    ("ci.yml:slow", "ci.yml:20:32"),
    ("ci.yml:unit,store.image=other", "cache needs the image other:7"),
    ("ci.yml:unit,stor=1", "does not use matrix.stor"),
    ("compose.yaml:search", "run docker pull elasticsearch"),
    ("compose.yaml:cache", "its command comes from a variable"),
])
def test_mistakes_are_named(project, servers, words):
    output = project.orrery(f"test --with {servers} --runs 1 -- sh suite", 65, WORD="Zq7w")
    assert words in output and "Zq7w" not in output


@pytest.mark.slow
def test_faults_hit_a_short_suite_and_repeat(project):
    project.write("suite", "for n in 1 2 3 4 5 6; do test $(printf quit | /bin/busybox nc 127.0.0.1 6379) = ok; done")
    output = project.orrery("test --with redis --faults production --strict --seed 1 --runs 4 --jobs 1 -- sh -e suite",
                            1)
    again = re.search(r"orrery (test --with redis --faults production .*?--replay .*? -e suite)", output)[1]
    assert len({re.findall(r"digest (\w+)", project.orrery(again, 1))[0] for _ in range(2)}) == 1


def test_faults_that_never_hit_are_no_pass(project):
    output = project.orrery("test --with redis --faults production --seed 1 --runs 1 --jobs 1 -- sh -c :", 2)
    assert "never hit" in output


def test_a_server_that_no_test_connects_to_is_named(project):
    project.write("two.json5", """{ orrery: 1, name: "two", clients: { command: ["false"] },
        system: { protocol: "programs", roles: { cache: 1, queue: 1 }, options: { programs: {
            cache: { command: ["tools/redis-server"], ready: { port: 6379 } },
            queue: { command: ["tools/redis-server", "--port", "7000"], ready: { port: 7000 } } } } } }""")
    output = project.orrery("test --with two.json5 --seed 1 --runs 1 --jobs 1 -- sh suite 7000")
    assert "no test connected to cache" in output and "no test connected to queue" not in output


def test_one_run_with_a_connection_is_enough(project):
    project.write("once", "test $ORRERY_SEED = 0x1 || . ./suite")
    assert "no test connected" not in project.orrery("test --with redis --seed 1 --runs 2 --jobs 1 -- sh once 6379")
    assert "untested no test connected to redis" in project.orrery("test --with redis --replay 1 -- sh once 6379")


@pytest.mark.parametrize("options, answer", [
    ("--seed 1 --runs 2 --jobs 1", "inconclusive"), ("--replay 1", "undecided"),
    ("--replay 1 --json", '"verdict":"unknown"')])
def test_faults_in_servers_that_no_test_uses_are_no_pass(project, options, answer):
    output = project.orrery(f"test --with redis --faults production {options} -- sh -c '/bin/sleep 5'", 2)
    assert answer in output and "no test connected to any server" in output


@pytest.mark.parametrize("line", [
    "java.lang.IllegalStateException: Could not find a valid Docker environment.",
    "E docker.errors.DockerException: Error while fetching server API version",
    "panic: rootless Docker not found [recovered]",
    "Error: Could not find a working container runtime strategy",
])
def test_tests_are_not_blamed_for_a_missing_docker(project, line):
    project.write("suite", f"echo '{line}'; echo FAILED a.py::test_a; exit 1")
    output = project.orrery("test --runs 1 --jobs 1 -- sh suite", 2)
    assert "Testcontainers" in output and "--with" in output and "fails " not in output


def test_a_refusal_at_a_usual_port_names_the_option(project):
    assert "orrery test --with postgres starts one" in project.orrery("test --runs 1 --jobs 1 -- sh suite 5432", 1)
