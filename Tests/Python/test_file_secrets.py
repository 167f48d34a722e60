"""A secret in the files of `--with` reaches its service and no file of Orrery's; all secrets here are made up."""
import hashlib
import shutil

import pytest

from test_command_secrets import shell, written

# Every secret has this part, which no escape touches.
CORE = "madeUp77Qx"
TEST = "orrery test --jobs 1 --seed 1 --runs 1 --junit out/j.xml --with compose.yaml -- /usr/bin/python3 -S t.py"
SERVICE = """
import hashlib, os, socket, sys
secret = os.environ.get("API_TOKEN") or sys.argv[-1]
listener = socket.create_server(("", 8000))
while True:
    with listener.accept()[0] as link:
        link.sendall(f"{hashlib.sha256(secret.encode()).hexdigest()[:8]} {secret}".encode())
"""
DOCKERFILE = 'FROM python\nWORKDIR /app\nCOPY . .\nCMD ["/usr/bin/python3", "-S", "app.py"]\n'
WEB = "services:\n  web:\n    build: .\n    ports: ['8000:8000']\n"
COMPOSE = shutil.which("docker-compose")


def check(lab, files, secret):
    for name, text in {"app.py": SERVICE, "Dockerfile": DOCKERFILE, **files}.items():
        lab.write(name, text)
    lab.write("t.py", "import socket\n"
              "print('not ok 1 - got', socket.create_connection(('localhost', 8000)).makefile().read()); exit(1)")
    path = f"{lab.folder}/tools:/usr/bin:/bin"
    text = shell(lab, TEST, PATH=path)
    [scenario, *_] = lab.folder.glob(".orrery/test/*.json5")
    again = shell(lab, f"orrery replay {scenario}@1 --allow-scenario --log", PATH=path)
    digest = hashlib.sha256(secret.encode()).hexdigest()[:8]
    assert digest in text and digest in again
    assert CORE not in text + again + written(lab)


@pytest.mark.parametrize("setting, secret", [
    (rf'environment: {{API_TOKEN: "a\x41\"\\{CORE}"}}', f'aA"\\{CORE}'),
    (f"environment: {{API_TOKEN: 'it''s{CORE}'}}", f"it's{CORE}"),
    (f'environment:\n      - "API_TOKEN=a\\\n        {CORE}$$b"', f"a{CORE}$b"),
    (f"environment:\n      API_TOKEN: >-\n        first\n        {CORE}", f"first {CORE}"),
    (f"command: /usr/bin/python3 -S app.py --password 'a '\\\"{CORE}", f'a "{CORE}'),
], ids=["escapes", "single quotes", "two lines", "folded", "command"])
def test_a_secret_is_found_however_it_is_spelled(lab, setting, secret):
    check(lab, {"compose.yaml": f"{WEB}    {setting}\n"}, secret)


@pytest.mark.parametrize("line", [f'ENV A=1 \\\n  API_TOKEN="a\\"{CORE}"', f'ENV API_TOKEN a\\"{CORE}'])
def test_a_secret_of_a_dockerfile_stays_there(lab, line):
    check(lab, {"compose.yaml": WEB, "Dockerfile": f"{DOCKERFILE}{line}\n"}, f'a"{CORE}')


SETTING = f'    environment: {{API_TOKEN: "\\x41{CORE}"}}\n'


@pytest.mark.skipif(not COMPOSE, reason="needs docker-compose")
@pytest.mark.parametrize("files", [
    {"compose.yaml": "include: [sub/a.yaml]\n", "sub/a.yaml": "include: [{path: [../web.yaml]}]\n",
     "web.yaml": WEB + SETTING},
    {"compose.yaml": WEB + "    extends: {file: sub/base.yaml, service: base}\n",
     "sub/base.yaml": "services:\n  base:\n" + SETTING},
    {"compose.yaml": WEB, "compose.override.yaml": "services:\n  web:\n" + SETTING},
    {"compose.yaml": WEB + "    env_file: conf/web\n", "conf/web": f'API_TOKEN="A{CORE}" # note\r\n'},
], ids=["include", "extends", "override", "env_file"])
def test_a_secret_is_found_in_the_files_that_the_first_names(lab, files):
    (lab.folder / "tools/docker-compose").symlink_to(COMPOSE)
    check(lab, files, f"A{CORE}")


@pytest.mark.skipif(not shutil.which("redis-server"), reason="needs redis-server")
def test_a_password_in_a_command_reaches_the_installed_server(lab):
    lab.write("compose.yaml", "services:\n  cache:\n    image: redis\n"
              f"    command: [redis-server, --requirepass, 'p@/$${CORE}']\n")
    lab.write("t.py", "import socket\nlink = socket.create_connection(('localhost', 6379))\n"
              f"link.sendall(b'AUTH p@/$' + bytes.fromhex('{CORE.encode().hex()}') + b'\\r\\n')\n"
              "print('not ok 1 - got', link.recv(99)); exit(1)")
    text = shell(lab, TEST)
    assert "+OK" in text and CORE not in text + written(lab)


def test_a_secret_that_no_file_spells_out_is_refused(lab):
    lab.write("app.py", SERVICE)
    lab.write("compose.yaml", WEB)
    lab.write("Dockerfile", f"{DOCKERFILE}ARG PART={CORE}\nENV API_TOKEN=x$PART\n")
    text = shell(lab, TEST, code=65)
    assert "API_TOKEN has a secret" in text and CORE not in text + written(lab)


@pytest.mark.skipif(not shutil.which("redis-server"), reason="needs redis-server")
def test_a_secret_that_a_workflow_puts_together_stays_out_of_the_scenario(lab):
    lab.write("ci.yml", f"env: {{PART: {CORE}}}\njobs:\n  test:\n    strategy: {{matrix: {{size: [large]}}}}\n"
              "    env:\n      API_TOKEN: ${{ env.PART }}-${{ matrix.size }}\n"
              "    services: {cache: {image: redis, ports: ['6379:6379']}}\n")
    lab.write("t.sh", 'echo not ok 1 - got ${#API_TOKEN} letters; exit 1')
    text = shell(lab, "orrery test --jobs 1 --seed 1 --runs 1 --with ci.yml -- sh t.sh")
    assert "got 16 letters" in text and f"{CORE}-large" not in text + written(lab)


def test_a_new_cluster_holds_no_secret_of_its_compose_file(lab):
    lab.write("compose.yaml", f"services:\n  web:\n    image: app\n{SETTING}")
    lab.image()
    output = lab.orrery("new cluster compose.yaml saved.tar")
    texts = [path.read_text() for path in lab.folder.glob("*.json5")]
    assert texts and all("ORRERY_SECRET_API_TOKEN" in text for text in texts) and CORE not in output + "".join(texts)
