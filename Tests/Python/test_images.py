"""Roles with images: the OCI specification, the cache, and Antithesis's test templates."""
import shutil
from tarfile import DIRTYPE, LNKTYPE, SYMTYPE

import pytest


def sh(script, **keys):
    return {"entrypoint": ["sh", "-ec"], "command": [script], **keys}


def link(target, kind=SYMTYPE):
    return {"type": kind, "linkname": str(target)}


def test_whiteouts_hide_only_earlier_layers(lab):
    long = "n" * 120
    lab.image({"d/old": "1", "d/sub/old": "1", "e/gone/x": "1", "e/kept": "1", "f/x": "1", "lib": link("/e")},
              {"d/sub/new": "2", "d/.wh..wh..opq": "", "e/.wh.gone": "", "f": "file", f"lib/{long}": "3",
               "e/hard": link("f", LNKTYPE)})
    assert f"</d/sub /d/sub/new /e/hard /e/kept /e/{long} file>" in lab.run(
        sh('test ! -e /usr; echo "<"$(ls -d /d/* /d/*/* /e/*; cat /e/hard)">"'))


def test_the_configuration_applies_unless_the_role_overrides_it(lab):
    lab.image({"bin/show": '#!/bin/sh\necho "<$(id -u) $(id -G) $PWD $HOME $A $PYTHONPATH$(stat -c %u /v/seed) $*>"',
               "v/seed": {"uid": 70, "gid": 71}},
              Entrypoint=["show", "one"], Cmd=["two"], Env=["A=$x"], WorkingDir="/w", User="app", Volumes={"/v": {}})
    assert "<70 71 5 /w /home/app $x 70 one two>" in lab.run({}, PYTHONPATH="mine")
    assert "<9 5 /v/in / b 70 one $A>" in lab.run(
        {"command": ["$A"], "user": "9:extra", "workdir": "/v/in", "env": {"A": "b"}})
    assert "70 >" in lab.run({"entrypoint": ["show"]})
    assert "has no user ghost" in lab.run({"user": "ghost"}, code=2)


def test_all_sources_give_one_image_and_one_run(lab):
    identity = lab.image(Cmd=["ls", "-il", "/", "/etc"])
    lab.write("tools/podman", f'#!/bin/sh\ncase $1 in save) /bin/cat saved.tar;; *) echo {identity};; esac')
    digests = set()
    for source in "./images:app", "saved.tar:app", "app":
        shutil.rmtree(lab.folder / "ca,che", ignore_errors=True)
        first, second = (lab.run({"image": source}, verb="run --json") for _ in range(2))
        assert identity in first and "unpacking" in first and "unpacking" not in second
        digests |= {lab.report(output)["digest"] for output in (first, second)}
    assert len(digests) == 1


def test_unsynced_data_is_lost_in_a_volume_and_outside(lab):
    lab.image(Volumes={"/data": {}})
    loss = {"script": [{"at": "1s", "for": "1s", "do": "power-loss", "node": "db"}]}
    script = "test ! -e /run/once || test -s {0}/x; " \
        "touch /run/once; mkdir -p {0}; echo 1 >{0}/x; echo up; exec sleep 999"
    server = {"ready": {"log": "up"}}
    for folder in "/data", "/bin", "/tmp", "/opt/logs":
        assert f"unsynced write to {folder}/x" in lab.run(
            sh("sleep 5"), sh(script.format(folder), **server), 1, loss, "fuzz --seed 1 --runs 8 --max-failures 1")


def test_a_server_that_listens_late_must_listen_again(lab):
    lab.image()
    crash = {"script": [{"at": "7s", "for": "1s", "do": "crash", "node": "db"}]}
    server = sh("mkdir /once || sleep 999; sleep 15; exec httpd -f")
    assert lab.finding(lab.run(sh("sleep 45"), server, 1, crash, "run --json"))["property"] == "server-recovers"


@pytest.mark.parametrize("layer, code", [
    (lambda out: {"../../../../../../out/victim": "x"}, 65),
    (lambda out: {f"{out}/victim": "x"}, 0),
    (lambda out: {"a": link(out), "a/victim": "x"}, 65),
    (lambda out: {"a": link("../" * 30), f"a{out}/victim": "x"}, 0),
    (lambda out: {"a": link(out / "victim"), "./a": "x"}, 0),
    (lambda out: {"a": link(out / "victim", LNKTYPE)}, 65),
    (lambda out: {"a": link(out), "a/.wh.victim": ""}, 65),
    (lambda out: {"a": link(out), ".wh..wh..opq": "", "./a": {"type": DIRTYPE, "mode": 0o777}}, 2),
    (lambda out: {".wh...": ""}, 65),
    (lambda out: {"v": link(out), "etc/hosts": link(out / "victim")}, 0),
])
def test_a_hostile_layer_changes_nothing_outside(lab, layer, code):
    lab.write("out/victim", "mine")
    out = lab.folder / "out"
    before = out.stat().st_ctime_ns, (out / "victim").stat().st_ctime_ns
    lab.image(layer(out), Volumes={"/v": {}})
    lab.run(sh("test ! -e /v/victim; echo x >/v/victim"), code=code)
    assert (out.stat().st_ctime_ns, (out / "victim").stat().st_ctime_ns) == before


def test_bad_images_are_refused_and_not_cached(lab):
    lab.image({"big": bytes(9 << 20), "note": "original"})
    assert "more than 8 MiB" in lab.run({}, code=65, ORRERY_IMAGE_MIB="8")
    lab.write("saved.tar", (lab.folder / "saved.tar").read_bytes().replace(b"original", b"tampered"))
    assert "does not match its digest" in lab.run({"image": "saved.tar"}, code=65)
    max((lab.folder / "images/blobs/sha256").iterdir(), key=lambda blob: blob.stat().st_size).write_bytes(b"")
    assert "does not match its digest" in lab.run({}, code=65)
    assert "one of app" in lab.run({"image": "./images:other"}, code=65)
    assert "docker is not installed" in lab.run({"image": "app"}, code=65)
    lab.image(architecture="arm64")
    assert "--platform linux/amd64" in lab.run({}, code=65)
    assert "--allow 'image:./images'" in lab.orrery("run s.json5", 64)
    assert [path.name for path in (lab.folder / "ca,che/orrery/images").iterdir()] == ["lock"]


def templates(lab, code, verb, setup='echo \'{"antithesis_setup": {"status": "complete"}}\'', **commands):
    lab.image({f"opt/antithesis/test/v1/main/{name}": "#!/bin/sh -e\n" + text for name, text in commands.items()})
    client = sh(f"sleep 1; touch /tmp/up; {setup} >$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 9999", templates=True)
    return lab.run(client, code=code, verb=verb)


@pytest.mark.slow
def test_templates_follow_the_rules(lab):
    alone = 'test -z "$(ls /tmp/first)"'
    rules = dict(first_a="rm /tmp/up; sleep 1; mkdir /tmp/first", first_b="rm /tmp/up; mkdir /tmp/first",
                 parallel_driver_a="cd /tmp/first; test ! -e serial; touch $$; sleep 1; rm $$",
                 serial_driver_a=f"{alone}; cd /tmp/first; mkdir serial; sleep 1; rmdir serial",
                 singleton_driver_a=f"mkdir /tmp/once; sleep 3; {alone}", anytime_a="test -d /tmp/first",
                 finally_a=alone, helper_a="exit 1",
                 eventually_a='old=$(ls /tmp/first); sleep 2; test "$old" = "$(ls /tmp/first)"')
    templates(lab, 0, "fuzz --seed 1 --runs 10", **rules)
    for name in "anytime_a", "eventually_a", "finally_a", "singleton_driver_a", "serial_driver_a":
        assert f"main/{name}" in templates(lab, 1, "fuzz --seed 1 --runs 20 --max-failures 1 --no-story",
                                           **{**rules, name: "exit 3"})
    assert "File exists" in templates(lab, 1, "run", parallel_driver_a="mkdir /tmp/x; sleep 1; rmdir /tmp/x")
    assert "no setup_complete" in templates(lab, 2, "run", setup=":", **rules)
