"""`orrery new cluster compose.yaml`, with the real docker-compose."""
import shutil
import subprocess

import pytest

SECRET = "s3cr$t-of-mine"
PROJECT = """
services:
  web.v1:
    image: app
    command: sh -c 'sleep 3; echo "$$URL $$OTHER $$PLAIN $${UNSET-unset} $$(hostname)" >/www/made;
      exec httpd -f -h /www'
    hostname: box
    environment: ["URL=db:${PASSWORD}", "PLAIN=${ABSENT:-fallback}", UNSET]
    env_file: web.env
    volumes: ["./www:/www", "./conf:/conf:ro"]
    networks: { default: { aliases: [api.local] } }
    ports: ["8080:80"]
    healthcheck: { test: "test ! -e /conf/hidden && wget -qO- localhost/made", interval: 1s }
    deploy: { replicas: 2 }
    stop_signal: WINCH
    stop_grace_period: 1s500ms
    cap_add: [NET_ADMIN]
  migrate:
    image: app
    command: wget -qO- api.local/mine
    depends_on: { web.v1: { condition: service_healthy } }
  check:
    image: app
    profiles: [ci]
    secrets: [token]
    environment: { PASSWORD: }
    command:
      - sh
      - -ec
      - |
        test "$$(wget -qO- localhost:8080/made)" = "db:$$PASSWORD a b#c fallback unset box"
        test $${#PASSWORD} = 14
        echo "$$(cat /run/secrets/token) $$PASSWORD"
        sleep 12
        wget -qO- "web.v1/$$PASSWORD"
    depends_on: { migrate: { condition: service_completed_successfully } }
secrets:
  token: { file: www/mine }
"""


@pytest.fixture
def project(lab):
    (lab.folder / "tools/docker-compose").symlink_to(shutil.which("docker-compose"))
    lab.image({"conf/hidden": "1"})
    for name, text in {"compose.yaml": PROJECT, ".env": f"export PASSWORD='{SECRET}'\n", "www/mine": "hello",
                       "conf/x": "1", "web.env": "# note\nOTHER=a b#c # note\r\n"}.items():
        lab.write(name, text)
    return lab


@pytest.mark.parametrize("source", ["compose.yaml", "compose.json"])
def test_a_project_runs_and_keeps_its_secrets(project, source):
    project.write("compose.json", subprocess.check_output(
        "docker-compose --profile ci config --format json".split(), cwd=project.folder, env={"PATH": "tools"}))
    assert "web.v1: cap_add" in project.orrery(f"new cluster {source} images --exit-code-from check").replace(
        "the sharing of /www (each node has its own); ", "")
    run = """'compose.json5?faults={script:[{at:"1s",for:"3s",do:"graceful-stop",node:"n1"}]}@1' --allow-scenario"""
    output = project.orrery(f"replay {run} --log", 1)
    for text in "***** **************", "404 Not Found", "SIGWINCH", "grace period of 1.5 s", "n3: migrate":
        assert text in output, output
    output += project.orrery(f"logs {run}") + project.orrery(f"shrink {run} --for 2s")
    assert "of-mine" not in output + (project.folder / "compose.json5").read_text()
    assert not (project.folder / "www/made").exists()
    assert "there already" in project.orrery(f"new cluster {source}", 64)


@pytest.mark.parametrize("line, reason", [
    ("privileged: true", "privileged"), ("network_mode: host", "network_mode: host"),
    ("devices: [/dev/kvm]", "devices"), ("volumes: ['./docker.sock:/var/run/docker.sock']", "the Docker socket"),
])
def test_what_reaches_the_host_is_refused(project, line, reason):
    project.write("compose.yaml", f"services: {{ one: {{ build: ., {line} }} }}")
    assert f"one: {reason}" in project.orrery("new cluster compose.yaml", 65)
    assert not (project.folder / "compose.json5").exists()


def test_overrides_jobs_and_required_variables(project):
    project.write("compose.yaml", "services: { seed: { image: app, command: ls, restart: on-failure } }")
    project.write("compose.override.yaml", """services: { test: { image: app, volumes: [".:/app"], environment: [KEY],
        command: [sh, -c, 'echo "$$KEY"; echo >/app/made; exit ${CODE:?}'] } }""")
    project.write(".env", 'KEY="first line of a key\\nsecond line of a key"')
    project.orrery("new cluster compose.yaml images", CODE="3")
    run = "run compose.json5?faults={} --allow-scenario"
    assert "CODE is required" in project.orrery(run, 65)
    output = project.orrery(run, 1, CODE="3")
    assert "n2 exited with code 3" in output and "of a key" not in output
    [kept] = project.folder.glob(".orrery/runs/*/n2.root/app")
    assert [path.name for path in kept.iterdir()] == ["made"]
