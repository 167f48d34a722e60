"""`orrery new cluster compose.yaml`, with the real docker-compose."""
import json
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
@pytest.mark.slow
def test_a_project_runs_and_keeps_its_secrets(project, source):
    project.write("compose.json", subprocess.check_output(
        "docker-compose --profile ci config --format json".split(), cwd=project.folder, env={"PATH": "tools"}))
    assert "web.v1: cap_add" in project.orrery(f"new cluster {source} images --exit-code-from check")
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


def imported(project, text, arguments="", code=0, **variables):
    """Returns what the import and a run without faults print."""
    project.write("compose.yaml", "name: shop\nx-base: &app { image: app, command: sleep 999 }\n" + text)
    output = project.orrery(f"new cluster compose.yaml images {arguments}", **variables)
    return output + project.orrery(
        "run compose.json5?faults={}&phases.chaos=5s --allow-scenario --seed 1 --follow --no-story", code, **variables)


def sh(script):
    return "command: " + json.dumps(["sh", "-exc", script.replace("$", "$$")])


def test_volumes_and_folders_are_shared(project):
    project.image({"declared/a": "of the image"}, Volumes={"/declared": {}})
    project.write("www/inner/given", "given")
    output = imported(project, f"""
services:
  web:
    <<: *app
    {sh("for f in /data /own /anon /declared /www /www/inner /data/part /out; do echo a >$f/f; done; sleep 99")}
    volumes: ["data:/data", "own:/own", /anon, "./www:/www", "./out:/out"]
  copies:
    <<: *app
    {sh("echo x >>/mine/f; echo x >>/both/f; sleep 2; test $(busybox wc -l </mine/f)$(busybox wc -l </both/f) = 12")}
    scale: 2
    volumes: [/mine, "both:/both"]
  heir:
    <<: *app
    {sh("for f in own anon declared; do test -s /$f/f; done; cat /declared/a; touch /own/g && exit 1; sleep 99")}
    volumes_from: ["web:ro"]
  single: {{ <<: *app, volumes: ["single:/single"] }}
  twice: {{ <<: *app, {sh("echo a >/a/f; cat /b/f; sleep 99")}, volumes: ["twice:/a", "twice:/b"] }}
  test:
    <<: *app
    {sh("cat /d/f /part/f /inner/f /inner/given /o/f /w/f /w/mine; touch /d/g && exit 1; ! touch /conf/x")}
    volumes: ["data:/d:ro", "./www/inner:/inner", "./www:/w:ro", "./out:/o", "./conf:/conf:ro",
              {{ type: volume, source: data, target: /part, volume: {{ subpath: part }} }}]
volumes: {{ data: , own: , both: , single: , twice: }}""")
    assert "may need it" not in output and not (project.folder / "www/f").exists()
    assert 'disk: ["/single"]' in (project.folder / "compose.json5").read_text()


def test_limits_come_from_compose(project):
    show = sh('echo "<$(cat /sys/fs/cgroup/memory.max) $(busybox nproc) $(ulimit -n)>"; sleep 99')
    output = imported(project, f"""
services:
  a: {{ <<: *app, {show}, mem_limit: 2g, cpus: 1.5, ulimits: {{ nofile: {{ soft: 100, hard: 200 }} }} }}
  b: {{ <<: *app, {show}, cpuset: "0-2,5", ulimits: {{ nofile: 300 }},
       deploy: {{ resources: {{ limits: {{ memory: 50M }} }} }} }}
  huge: {{ <<: *app, ulimits: {{ nofile: 1073741816 }} }}
  endless: {{ <<: *app, ulimits: {{ nofile: -1 }} }}
  plain: {{ <<: *app, {show} }}
  test: {{ <<: *app, init: true, stdin_open: true, {sh("test $$ != 1; busybox timeout 2 cat && exit 1; :")} }}""")
    for limits in f"{2 << 30} 2 200", f"{50 << 20} 4 300", f"{8 << 30} 1 4096":
        assert f"<{limits}>" in output
    assert "Not carried over" not in output


@pytest.mark.parametrize("source", ["compose.yaml", "compose.json"])
def test_inline_files_keep_their_values_out_of_the_scenario(project, source):
    check = sh("""test "$(cat /etc/app.conf)" = "$(cat /run/secrets/word)"' $kept'; cat /mode; exit 3""")
    project.write("compose.yaml", f"""
services:
  db: {{ image: app, command: sleep 999 }}
  test:
    image: app
    {check}
    tmpfs: /run
    secrets: [word, {{ source: word, target: /etc/word }}]
    configs: [mode, {{ source: app, target: /etc/app.conf }}]
secrets: {{ word: {{ environment: PASSWORD }} }}
configs: {{ app: {{ content: "${{PASSWORD}} $$kept" }}, mode: {{ environment: MODE }} }}""")
    project.write("compose.json", subprocess.check_output(
        "docker-compose config --format json".split(), cwd=project.folder, env={"PATH": "tools", "MODE": "a"}))
    assert "Not carried over" not in project.orrery(f"new cluster {source} images", MODE="a")
    run = "run compose.json5?faults={} --allow-scenario --follow"
    assert "MODE is required" in project.orrery(run, 65)
    output = project.orrery(run, 1, MODE="<later>")
    assert "exited with code 3" in output and "<later>" in output and "of-mine" not in output
    kept = [path for path in project.folder.glob(".orrery/**/*") if path.is_file()]
    assert not [path for path in [*kept, project.folder / "compose.json5"] if b"of-mine" in path.read_bytes()]


def test_names_and_networks(project):
    serve = sh("mkdir /w; echo $ORRERY_INDEX >/w/f; exec httpd -f -h /w")
    names = "shop-db-1 db.shop_default shop-db-1.shop_default api.back shop-web-1 shop-web-2 shop-web-2.back"
    imported(project, f"""
services:
  db: {{ <<: *app, {serve} }}
  web: {{ <<: *app, {serve}, scale: 2, networks: [back] }}
  one: {{ <<: *app, {serve}, networks: {{ back: {{ aliases: [api] }} }} }}
  test:
    <<: *app
    extra_hosts: ["outside:10.1.2.3", "six=[::2]"]
    {sh(f'test "$(echo $(for name in {names}; do wget -qO- $name/f; done))" = "1 1 1 1 1 2 2"; '
        'busybox grep "10.1.2.3 outside" /etc/hosts; busybox grep "::2 six" /etc/hosts')}
networks: {{ back: {{ name: back }} }}""")


def test_a_service_uses_the_network_of_another(project):
    imported(project, f"""
services:
  db: {{ <<: *app, command: "httpd -fp 127.0.0.1:80 -h /etc", extra_hosts: ["outside:10.1.2.3"] }}
  side:
    <<: *app
    network_mode: service:db
    {sh("sleep 1; wget -qO- 127.0.0.1/group; busybox grep outside /etc/hosts; exec httpd -fp 81 -h /etc")}
  test: {{ <<: *app, command: "sh -c 'sleep 2; wget -qO- db:81/group'" }}""")


def test_profiles_and_variable_files(project):
    for name, text in {"a.env": "A=first\nB=first", "b.env": "B=second", "inner/.env": "C=inner\nB=inner",
                       "inner/c.yaml": "services: {db: {image: app, command: [sh, -c, 'echo [$B-$C]']}}"}.items():
        project.write(name, text)
    output = imported(project, """
include: [inner/c.yaml]
services:
  one: { <<: *app, profiles: [one] }
  two: { <<: *app, profiles: [two] }
  three: { <<: *app, profiles: [three] }
  test: { <<: *app, command: 'sh -c "echo [$A $B ${PASSWORD:-unread}]"' }
""", "--profile one,two --env-file a.env,b.env")
    assert "3 roles" in output and "harmless: three: the whole service" in output and "may need it" not in output
    assert "[first second unread]" in output and "[second-inner]" in output
    (project.folder / "compose.json5").unlink()
    assert "one of one, three, two" in project.orrery("new cluster compose.yaml --profile for", 64)
    assert "cannot read c.env" in project.orrery("new cluster compose.yaml --env-file c.env", 65)
    assert "needs a Compose file" in project.orrery("new cluster etcd --profile one", 64)


def test_a_finding_recalls_what_the_project_may_need(project):
    output = imported(project, """
services:
  db:
    <<: *app
    cap_add: [NET_ADMIN]
    extra_hosts: ["host.docker.internal:host-gateway"]
    labels: [a=b]
    logging: { driver: none }
  test: { <<: *app, command: "sh -c 'exit 1'", platform: linux/amd64 }""", code=1)
    assert "may need it: db: host.docker.internal in extra_hosts; cap_add Not carried over, and harmless" in output
    assert "db: labels; logging test: platform" in output
    assert "from the project: host.docker.internal in extra_hosts (db); cap_add (db)" in output


def test_variables_in_a_command_are_split_or_listed(project):
    output = imported(project, """
services:
  db: { <<: *app, command: 'sleep ${TIMES} ${NONE:-}', profiles: [db] }
  test: { <<: *app, command: 'sh -c "echo [$$#]" - ${NONE:-} ${FLAGS:--a -b} "${TIMES}"' }
  idle: *app""", TIMES="1 2")
    assert "[3]" in output and "may need it" not in output
    (project.folder / "compose.json5").unlink()
    assert "db: the splitting of command" in project.orrery("new cluster compose.yaml --profile db", TIMES="1 2")


def test_without_compose_the_scenario_is_the_same(project):
    arguments = "new cluster compose.yaml images --exit-code-from check"
    scenarios = []
    for has_compose in True, False:
        assert ("Compose file itself" in project.orrery(arguments)) != has_compose
        text = (project.folder / "compose.json5").read_text()
        # Compose sorts services and keys. Orrery keeps the order of the file but not a block's last line break.
        scenarios.append(sorted(text.replace('\\n"', '"').replace(",", " ").split()))
        (project.folder / "compose.json5").unlink()
        (project.folder / "tools/docker-compose").unlink(missing_ok=True)
    assert scenarios[0] == scenarios[1]


@pytest.mark.parametrize("text, words", [
    ("include: [other.yaml]", "only docker compose reads"),
    ("services: {a: {image: app}, b: {extends: a}}", "only docker compose reads"),
    ("services: {a: {imag: app}}", "neither an image nor a build"),
    ("services: {a: {image: 'app:${TAG:?}'}}", "requires the variable TAG"),
    ("services: {a: {image: app, ports: ['9-1:80']}}", "is no port"),
    ("services: {a: {image: app, privileged: True}}", "a: privileged"),
])
def test_without_compose_what_cannot_be_read_is_named(project, text, words):
    (project.folder / "tools/docker-compose").unlink()
    project.write("compose.yaml", text)
    output = project.orrery("new cluster compose.yaml", 65)
    assert "orrery new:" in output and words in output


def test_an_error_names_the_verb(project):
    (project.folder / "tools/docker-compose").unlink()
    project.write("compose.yaml", "services: {a: {image: app, depends_on: [b]}, b: {image: app, depends_on: [a]}}")
    assert "orrery test: these services depend" in project.orrery("test --with compose.yaml -- /bin/true", 65)


@pytest.mark.parametrize("encoding, cause", [("latin-1", "not UTF-8"), ("utf-16-be", "without a byte order mark")])
def test_variables_that_cannot_be_decoded_are_refused(lab, encoding, cause):
    lab.write(".env", "A=été\n".encode(encoding))
    lab.write("compose.yaml", "services: {db: {image: app}}")
    said = " ".join(lab.orrery("new cluster compose.yaml", 65).split())
    assert cause in said and "save it as UTF-8" in said


@pytest.mark.parametrize("mark, encoding", [("\ufeff", "utf-16-le"), ("\ufeff", "utf-16-be"), ("\ufeff", "utf-32-le")])
def test_variables_in_other_encodings_and_escapes_in_quotes(lab, mark, encoding):
    lab.image()
    lab.write(".env", f"{mark}A=été\r\nB=2\r\n".encode(encoding))
    assert "[été 2 Café]" in imported(lab, r"""
services:
  db: { <<: *app }
  test: { <<: *app, command: [sh, -c, "echo [$A $B Caf\u00e9]"] }
""")
