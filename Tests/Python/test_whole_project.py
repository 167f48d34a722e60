"""`orrery test --with compose.yaml --faults production`, on a shop with ordinary tests and no built image."""
import os
import re

import pytest

# A mock of redis-server: ADD and GET of counters, and an ADD with a token counts once.
STORE = r"""#!/usr/bin/python3 -IS
import os, select, socket, sys
if "--version" in sys.argv:
    sys.exit(print("Mock server v=6.5.4"))
log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
adds = {tuple(line.split()) for line in os.read(log, 1 << 20).splitlines()}
listener, peers = socket.create_server(("", 6379)), []
while True:
    for peer in select.select([listener] + peers, [], [])[0]:
        if peer is listener:
            peers.append(listener.accept()[0])
            continue
        try:
            verb, key, *token = peer.makefile("rb").readline().rpartition(b"\n")[0].split()
            if verb == b"ADD":
                adds.add((key, *token))
                os.write(log, b"%s %s\n" % (key, *token))
                os.fsync(log)
            peer.send(b"%d\n" % sum(add[0] == key for add in adds))
        except (OSError, ValueError):
            peers.remove(peer)
            peer.close()
"""
WEB = r"""
import os, socket, sys
from itertools import islice
MISTAKE, link = os.environ["MISTAKE"], None
assert open(os.environ["PRICES"]).read() == "1"
def ask(request):
    global link
    try:
        link = link or socket.create_connection((os.environ["STORE"], 6379), timeout=2)
        link.send(request().encode() + b"\n")
        return b"%d" % int(link.makefile().readline().rpartition("\n")[0])
    except (OSError, ValueError):
        if MISTAKE != "stuck":
            link = None
        print("the store is unwell", flush=True)
def serve(method, key):
    token = os.urandom(8).hex()
    request = lambda: f"ADD {key} {os.urandom(8).hex() if MISTAKE == 'retry' else token}"
    for _ in range(1 if MISTAKE == "swallow" else 2):
        if count := ask(request if method == "POST" else lambda: f"GET {key}"):
            return b"200 OK", count
    return (b"200 OK", b"0") if MISTAKE == "swallow" else (b"503 Unavailable", b"")
listener = socket.create_server(("", int(sys.argv[1])))
while True:
    with listener.accept()[0] as peer:
        try:
            (method, key, _), _ = (line.split() for line in islice(peer.makefile(), 2))
            peer.send(b"HTTP/1.0 %s\r\n\r\n%s\n" % serve(method, key))
        except (OSError, ValueError):
            pass
"""
SUITE = r"""
import os, socket, unittest
def call(method, key):
    with socket.create_connection(("localhost", 8000)) as link:
        link.send(f"{method} /{key} HTTP/1.0\r\n\r\n".encode())
        head, body = link.makefile().read().split("\n\n")
    assert "200" in head
    return int(body)
def count(self):
    key = os.environ.get("KEY") or os.urandom(8).hex()
    call("POST", key)
    self.assertEqual(call("GET", key), 1)
Shop = type("Shop", (unittest.TestCase,), {f"test_{n:03}": count for n in range(int(os.environ["TESTS"]))})
"""
STORE_SUITE = r"""
import socket, unittest
def ask(self):
    with socket.create_connection(("store", 6379)) as link:
        link.send(b"GET key\n")
        self.assertEqual(int(link.recv(9)), 0)
Shop = type("Shop", (unittest.TestCase,), {f"test_{n}": ask for n in range(6)})
"""
DOCKERFILE = """
ARG HOME_OF_APP=/srv/shop
FROM python:3 AS base
ARG HOME_OF_APP
WORKDIR ${HOME_OF_APP}
ENV PRICES=/etc/shop/prices \\
    MISTAKE=unset
COPY config/prices /etc/shop/
COPY app/ .
FROM base AS production
ENTRYPOINT ["tini", "--", "/usr/local/bin/python", "-S"]
CMD ["web.py", "80"]
FROM base AS other
CMD false
"""
COMPOSE = """
services:
  web:
    build: {context: ., target: production}
    ports: ["8000:80"]
    env_file: web.env
    environment: {MISTAKE: "${MISTAKE:-none}"}
  store: {image: "redis:7"}
  adminer: {image: adminer}
"""
COMMAND = "test --with compose.yaml --jobs 1 {} -- python3 -S -m unittest"
FAULTS = "--faults production"


@pytest.fixture
def shop(lab):
    (lab.folder / "tools/python3").symlink_to("/usr/bin/python3")
    files = {"tools/redis-server": STORE, "app/web.py": WEB, "test_shop.py": SUITE, "Dockerfile": DOCKERFILE,
             "compose.yaml": COMPOSE, "web.env": "STORE=store", "config/prices": "1"}
    for name, text in files.items():
        lab.write(name, text)
    return lab


def run(shop, options, code, tests=6, **variables):
    return shop.orrery(COMMAND.format(options), code, TESTS=str(tests), **variables)


def test_a_service_without_an_image_runs_from_the_working_folder(shop):
    output = run(shop, "--seed 1 --runs 1", 0, tests=2)
    assert "no image of web is built; running its command from app, with your own runtime" in output
    assert "2 passed" in output and "no test connected" not in output and "only for people: adminer" in output


def test_a_service_that_cannot_start_shows_its_error_and_the_way_round(shop):
    shop.write("app/web.py", "import flaskk")
    output = run(shop, "--seed 1 --runs 1", 2)
    assert "No module named 'flaskk'" in output and "to leave it out" in output


@pytest.mark.parametrize("choice", ["", ":web", ":gateway"])
def test_a_service_without_a_program_leaves_no_verdict_unless_it_is_left_out(shop, choice):
    shop.write("Dockerfile", 'FROM scratch AS production\nCMD ["unheard-of"]')
    shop.write("compose.yaml", COMPOSE + '  gateway: {image: "redis:7", depends_on: [web]}')
    output = shop.orrery(f"test --with compose.yaml{choice} --runs 1 -- python3 -Sc pass", 2)
    assert "web cannot be started" in output and "there is no program unheard-of here" in output
    assert "docker compose build web" in output
    assert output.endswith("--with compose.yaml:store") == (":" not in choice)
    shop.orrery("test --with compose.yaml:store --runs 1 -- python3 -Sc pass")


@pytest.mark.parametrize("worker, code", [
    ("", 0),
    ("  worker: {build: ., command: [python3, -Sc, pass], depends_on: {web: {condition: service_healthy}}}", 2)])
def test_a_health_check_stops_the_boot_only_if_something_awaits_it(shop, worker, code):
    check = '    healthcheck: {test: [CMD, python3, -Sc, "exit(1)"], interval: 5s}\n    ports:'
    shop.write("compose.yaml", COMPOSE.replace("    ports:", check) + worker)
    output = run(shop, "--seed 1 --runs 1", code, tests=1)
    assert ("did not pass its health check" if code else "health check, which nothing awaits") in output


@pytest.mark.slow
def test_errors_under_faults_are_listed_and_do_not_fail_the_command(shop):
    summary = shop.report(run(shop, f"{FAULTS} --seed 1 --runs 4 --json", 0, tests=12))
    expected = [test for test in summary["tests"] if test["outcome"] == "expected_errors"]
    assert expected and all(re.search(r", under [a-z-]+ at (web|store)", test["expected_error"]) for test in expected)
    assert not summary["findings"] and all(test["runs"]["passed"] == 4 for test in summary["tests"])


@pytest.mark.slow
def test_strict_makes_errors_failures(shop):
    output = run(shop, f"{FAULTS} --strict --seed 1 --runs 1", 1)
    assert "--strict" in output and "Faults account" not in output and "wrong answer" not in output


@pytest.mark.slow
@pytest.mark.parametrize("mistake, label, cause, step", [
    ("retry", "wrong", "at store", "ADD"),
    ("swallow", "wrong", "at store", r"\[never read\].*n2 sends n3 `200 0`"),
    ("stuck", "fails", "at store", "n2 has opened no connection")])
def test_a_mistake_is_found_with_its_fault_and_its_story(shop, mistake, label, cause, step):
    output = run(shop, f"{FAULTS} --seed 1 --runs 4", 1, MISTAKE=mistake)
    assert re.search(rf"job\) {label} test_", output) and re.search(rf"cause: [a-z-]+ {cause}", output)
    assert ("after the heal" in output) == (mistake == "stuck")
    replay = re.search(r"orrery (test --with .*?--as F-\S+-f\w{6} .*?-m unittest)", output)[1]
    story = shop.orrery(replay, 1, TESTS="6", MISTAKE=mistake)
    assert re.search(step, story) and "is needed, and enough" in story, story
    assert ".json5" not in story
    if mistake == "stuck":
        assert re.search(r"F1, lost-reply.*n3 starts.*n3 sends n2:80 `POST /\w+` -> `503", story), story
        assert "logs: the store is unwell" in story
    record = shop.report(shop.orrery(replay.replace(" -- ", " --json -- "), 1, TESTS="6", MISTAKE=mistake))
    assert record["story"]["cause"]["is_needed"]


@pytest.mark.slow
def test_the_only_fault_of_a_run_is_named_although_a_later_test_fails(shop):
    shop.write("test_shop.py", SUITE + """counts = [1]
Shop.test_a = lambda self: counts.append(call("POST", os.urandom(8).hex()))
Shop.test_b = lambda self: self.assertEqual(counts[-1], 1)""")
    output = run(shop, f"{FAULTS} --seed 1 --runs 40 --max-failures 1", 1, tests=0, MISTAKE="retry")
    assert re.search(r"cause: [a-z-]+ at store.*, during \S*test_a", output), output


@pytest.mark.slow
def test_late_tests_meet_as_many_faults_as_early_ones(shop):
    # The seeds 1 and 2 enumerate faults, and the next two draw them.
    summary = shop.report(run(shop, f"{FAULTS} --seed 3 --runs 2 --json", 0, tests=120))
    counts = [test.get("faulted_runs", 0) for test in summary["tests"]]
    early, late = sum(counts[:40]), sum(counts[80:])
    assert early >= 15 and 2 * early <= 3 * late and 2 * late <= 3 * early


@pytest.mark.slow
def test_a_test_that_cannot_run_twice_is_not_blamed_for_its_second_pass(shop):
    assert "1 of 1 write and 1 of 1 read tested" in run(shop, f"{FAULTS} --seed 1 --runs 6", 0, tests=1, KEY="fixed")


def test_a_service_that_cannot_start_is_named_if_the_tests_need_it_or_not(shop):
    shop.write("Dockerfile", 'FROM scratch AS production\nCMD ["unheard-of"]')
    output = run(shop, f"{FAULTS} --seed 1 --runs 2", 2)
    assert "no test passes without faults" in output and "there is no program unheard-of" in output
    shop.write("test_shop.py", STORE_SUITE)
    assert "not started: web" in run(shop, f"{FAULTS} --seed 1 --runs 2", 0)


@pytest.mark.parametrize("test, row", [
    ("lambda self: self.assertEqual(1, 2)", "1 != 2"),
    ("lambda self: os.path.exists('warm') or open('warm', 'w') and {}['cold']", "KeyError")])
@pytest.mark.slow
def test_a_failure_without_faults_is_neither_excused_nor_a_wrong_answer(shop, test, row):
    shop.write("test_shop.py", f"{SUITE}Shop.test_last = {test}")
    output = run(shop, f"{FAULTS} --seed 1 --runs 2", 0)
    assert re.search(rf"fail without faults: test_last.*{row}", output) and "wrong" not in output


@pytest.mark.slow
def test_a_command_that_names_no_test_and_always_fails_is_not_excused(shop):
    shop.write("check.py", f"{SUITE}try: call('POST', 'k')\nfinally: raise ValueError('always')")
    output = shop.orrery(f"test --with compose.yaml {FAULTS} --seed 1 --runs 2 -- python3 -S check.py", 2, TESTS="0")
    assert "always" in output and "which they account for" not in output


@pytest.mark.slow
def test_tests_that_skip_themselves_after_the_heal_are_no_pass(shop):
    skip = '    try: call("GET", key)\n    except Exception: self.skipTest("unreachable")\n    call("POST", key)'
    shop.write("test_shop.py", SUITE.replace('    call("POST", key)', skip) + "Shop.test_unit = lambda self: None")
    assert "more tests were skipped after the heal" in run(shop, f"{FAULTS} --seed 1 --runs 4", 2, MISTAKE="stuck")


ASK = """
import os, socket, unittest
def ask(request):
    with socket.create_connection(("store", 6379), timeout=2) as link:
        link.send(request.encode() + b"\\n")
        return int(link.makefile().readline())
"""


@pytest.mark.slow
def test_data_that_an_interrupted_test_has_left_is_no_finding(shop):
    shop.write("test_shop.py", ASK + """
def test(self):
    rows = lambda: ask(f"GET +{self.id()}") - ask(f"GET -{self.id()}")
    self.assertEqual(rows(), 0)
    ask(f"ADD +{self.id()} {os.urandom(4).hex()}")
    self.assertEqual(rows(), 1)
    ask(f"ADD -{self.id()} {os.urandom(4).hex()}")
Shop = type("Shop", (unittest.TestCase,), {f"test_{n}": test for n in range(3)})
""")
    assert "3 with only expected errors" in run(shop, f"{FAULTS} --seed 1 --runs 8", 0)


@pytest.mark.slow
def test_a_stuck_service_is_found_although_the_runner_announces_no_test(shop):
    shop.write("check.py", SUITE + """
try: count(unittest.TestCase()); error = ""
except (AssertionError, OSError, ValueError): error = '<error message="no answer"/>'
with open(f"TEST-{os.urandom(4).hex()}.xml", "w") as report:
    report.write(f'<testsuite name="s" tests="1"><testcase classname="S" name="get">{error}</testcase></testsuite>')
raise SystemExit(bool(error))
""")
    command = f"test --with compose.yaml {FAULTS} --seed 1 --runs 2 -- python3 -S check.py"
    assert "after the heal" in shop.orrery(command, 1, TESTS="0", MISTAKE="stuck")
    shop.orrery(command, 0, TESTS="0")


@pytest.mark.slow
def test_the_report_of_the_first_pass_does_not_count_for_the_second(shop):
    shop.write("check.py", ASK + """
try: error = sum(ask("GET k") for _ in range(3)) * ""
except (OSError, ValueError): error = '<error message="ConnectionError: connection reset"/>'
with open(f"TEST-{os.urandom(4).hex()}.xml", "w") as report:
    report.write(f'<testsuite name="s" tests="1"><testcase classname="S" name="get">{error}</testcase></testsuite>')
raise SystemExit(bool(error))
""")
    output = shop.orrery(f"test --with compose.yaml {FAULTS} --seed 1 --runs 8 -- python3 -S check.py")
    assert "Faults account" in output


def test_the_scenario_holds_no_value_that_an_inline_dockerfile_refers_to(shop):
    inline = 'build: {dockerfile_inline: "FROM python:3\\nENV TOKEN=${TOKEN}"}\n' \
             '    command: [python3, -Sc, "import time; time.sleep(99)"]'
    shop.write("compose.yaml", f'services:\n  store: {{image: "redis:7"}}\n  web:\n    {inline}')
    output = shop.orrery("test --with compose.yaml --runs 1 -- python3 -Sc pass", TOKEN="s3cr3t-value")
    assert "dockerfile_inline, which uses variables" in output
    scenarios = [path.read_text() for path in (shop.folder / ".orrery").rglob("*.json5")]
    assert scenarios and not any("s3cr3t-value" in text for text in scenarios)


@pytest.mark.parametrize("start, call", [
    ("CMD ./api", "backend build -tags prod ./cmd/api"), ('CMD ["/out/worker"]', "backend build ./cmd/worker")])
def test_a_go_service_is_compiled_from_the_build_that_makes_its_program(shop, start, call):
    shop.write("tools/go", '#!/bin/sh\n/bin/mkdir -p "${3%/*}"\nprintf "#!/bin/sh\\nexec /bin/sleep 99" >"$3"\n'
                           '/bin/chmod +x "$3"; verb=$1; shift 3\n'
                           f'echo "$(/usr/bin/basename "$(pwd)") $verb $*" >{shop.folder}/calls')
    shop.write("backend/api", "#!/bin/sh\necho stale; exit 1")
    shop.write("Dockerfile", "FROM golang\nWORKDIR /src\nCOPY backend/ .\n"
                             "RUN go build -tags=prod -o api ./cmd/api && go build -o /out/worker ./cmd/worker\n"
                             + start)
    shop.write("compose.yaml", "services: {web: {build: .}}")
    shop.orrery("test --with compose.yaml --runs 1 -- python3 -Sc pass")
    assert (shop.folder / "calls").read_text().strip() == call


@pytest.mark.slow
def test_a_status_of_a_call_that_got_no_reply_is_no_wrong_answer(shop):
    lenient = "def call(*words, call=call):\n    try: return call(*words)\n    except (OSError, ValueError): return 0\n"
    suite = SUITE.replace('    call("POST", key)\n', "").replace('call("GET", key), 1', 'call("POST", key), 1')
    shop.write("test_shop.py", suite.replace("def count(", lenient + "def count("))
    assert "0 != 1, under" in run(shop, f"{FAULTS} --seed 1 --runs 4", 0, tests=12)


@pytest.mark.slow
def test_a_hang_is_a_finding_although_the_runner_has_a_timer(shop):
    patient = "import threading\ntimer = threading.Timer(3000, print); timer.daemon = True; timer.start()\n"
    shop.write("test_shop.py", patient + SUITE)
    shop.write("app/web.py", WEB.replace('print("the store is unwell", flush=True)', "__import__('time').sleep(1e6)"))
    assert "made no progress" in run(shop, f"{FAULTS} --seed 1 --runs 2", 1)


@pytest.mark.skipif(not os.path.exists("/usr/sbin/nginx"), reason="nginx is not installed")
def test_a_gateway_runs_on_the_installed_nginx(shop):
    shop.write("site.conf", "server { listen 80; location / { proxy_pass http://web; } }")
    gateway = '  gateway: {image: nginx, ports: ["8000:80"], depends_on: [web], ' \
              'volumes: ["./site.conf:/etc/nginx/conf.d/default.conf"]}'
    shop.write("compose.yaml", COMPOSE.replace('ports: ["8000:80"]', 'ports: ["8001:80"]') + gateway)
    shop.write("test_shop.py", SUITE.replace('split("\\n\\n")', 'split("\\n\\n", 1)'))
    first_lines = "(line.split() for line in islice(peer.makefile(), 2))"
    shop.write("app/web.py", WEB.replace(first_lines, "peer.recv(999).decode().split()[:3], 0"))
    output = run(shop, "--seed 1 --runs 1", 0, tests=2)
    assert "gateway ran on the installed nginx 1." in output
    assert "2 passed" in output and "no test connected" not in output


def test_an_installed_server_leaves_out_a_mount_inside_another(shop):
    mounts = '{image: "redis:7", volumes: ["./config:/config", "./app:/config/app"]}'
    shop.write("compose.yaml", COMPOSE.replace('{image: "redis:7"}', mounts))
    assert "; /config/app (store)" in run(shop, "--seed 1 --runs 1", 0, tests=1)
