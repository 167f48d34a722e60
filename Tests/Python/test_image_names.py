"""Which image a name means, in the forms that engines and skopeo write."""
import json

import pytest
from conftest import digest

AMD, ARM = ({"os": "linux", "architecture": name} for name in ("amd64", "arm64"))
ABSENT = {"digest": digest(b"absent"), "size": 1}


def blob(lab, value):
    return lab.blob(json.dumps(value).encode())


def manifest(lab, text, **settings):
    """The descriptor of an image that prints a text, and the image's ID."""
    identity = lab.image({"v": f"<{text}>"}, Cmd=["cat", "/v"], **settings)
    [entry] = json.loads((lab.folder / "images/index.json").read_text())["manifests"]
    return {"digest": entry["digest"], "size": entry["size"]}, identity


def named(entry, name):
    return {**entry, "annotations": {"io.containerd.image.name": "docker.io/library/" + name}}


def listing(lab, *entries):
    lab.write("images/index.json", json.dumps({"manifests": entries}))


def test_tags_and_digests_choose_the_image(lab):
    (old, identity), (new, _) = manifest(lab, "old"), manifest(lab, "new")
    index = blob(lab, {"manifests": [{**ABSENT, "platform": ARM}, {**new, "platform": {**AMD, "variant": "v3"}},
                                     {**old, "platform": AMD}]})
    listing(lab, named(index, "app:1"), named(new, "app:latest"))
    for name in f"app:1@{index['digest']}", f"app@{old['digest']}", f"app:latest@{index['digest']}", identity:
        assert "<old>" in lab.run({"image": "./images:" + name})
    assert "<new>" in lab.run({"image": "./images:app"})
    assert "app:1 has another digest" in lab.run({"image": f"./images:app:1@{digest(b'other')}"}, code=65)
    assert "it has 2 images" in lab.run({}, code=65)


def test_signatures_and_further_tags_are_no_images(lab):
    own, _ = manifest(lab, "own")
    empty = {**blob(lab, {}), "mediaType": "application/vnd.oci.empty.v1+json"}
    config = blob(lab, {"os": "", "architecture": ""})
    listing(lab, {**ABSENT, "annotations": {"io.containerd.manifest.subject": own["digest"]}},
            {**ABSENT, "artifactType": "application/vnd.cncf.notary.signature"},
            {**ABSENT, "platform": {"os": "unknown", "architecture": "unknown"}},
            blob(lab, {"config": empty, "layers": []}), blob(lab, {"config": ABSENT, "subject": own}),
            named(blob(lab, {"config": config, "layers": [ABSENT]}), "app:sha256-1.sig"),
            named(own, "app:1"), named(own, "app:2"))
    assert "<own>" in lab.run({})


def test_an_image_for_another_platform_says_so(lab):
    arm, identity = manifest(lab, "arm", architecture="arm64")
    advice = "it is for linux/arm64; build or pull it with --platform linux/amd64"
    lab.write("tools/docker", f'#!/bin/sh\ncase $1 in image) echo {identity};; save) /bin/cat saved.tar;; esac')
    assert advice in (output := lab.run({"image": "app"}, code=65)) and "may have" not in output
    lab.write("compose.json", json.dumps({"services": {"web": {"image": "app"}}}))
    assert advice in lab.orrery("new cluster compose.json")
    assert advice in lab.orrery("test --with compose.json -- /bin/true", 65)
    layerless = blob(lab, {"config": blob(lab, {**AMD, "rootfs": {"diff_ids": [""]}}), "layers": [ABSENT]})
    for others in [], [{**ABSENT, "platform": AMD}], [{**layerless, "platform": AMD}]:
        listing(lab, named(blob(lab, {"manifests": [*others, {**arm, "platform": ARM}]}), "app:1"))
        assert advice in lab.run({"image": "./images:app:1"}, code=65)
    listing(lab, layerless)
    assert "it has no file blobs/" in lab.run({}, code=65)


def test_the_classic_store_cannot_confirm_a_digest(lab):
    lab.image()
    pinned = f"app:latest@{ABSENT['digest']}"
    assert "write PATH:app:latest" in lab.run({"image": "saved.tar:" + pinned}, code=65)
    lab.write("compose.json", json.dumps({"services": {"web": {"image": pinned}}}))
    assert "may need it: web: the digest of its image" in lab.orrery("new cluster compose.json saved.tar")
    assert '"./saved.tar:app:latest"' in (lab.folder / "compose.json5").read_text()


@pytest.mark.parametrize("is_old", [False, True])
def test_a_pull_keeps_the_configuration_and_drops_the_tag_of_a_digest(lab, is_old):
    entry, identity = manifest(lab, "pulled")
    old = """case "$*" in *--preserve*) echo 'unknown flag: --preserve-digests' >&2; exit 1;; esac
        /bin/cp -R images/blobs/sha256 "${last#dir:}"; cd "${last#dir:}"; /bin/mv %s manifest.json; : >version"""
    new = 'last=${last#oci:}; /bin/cp -R images "${last%:*}"'
    lab.write("tools/skopeo", '#!/bin/sh\necho "$*" >asked; for last; do :; done\n'
              + (old % entry["digest"][7:] if is_old else new))
    assert f"{identity[7:19]}, pulled" in lab.run({"image": f"host:5000/app:1@{entry['digest']}"})
    asked = (lab.folder / "asked").read_text().split()
    assert f"docker://host:5000/app@{entry['digest']}" in asked and "--remove-signatures" in asked
    assert is_old or "--preserve-digests" in asked
