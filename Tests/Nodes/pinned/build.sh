#!/bin/sh
# Puts the pinned scenarios, their programs and their image into the current directory.
# Any C compiler will do; Swift brings clang.
set -eu
umask 022
sources=$(dirname "$0")
cp "$sources"/*.json5 .
# Without symbols and unwind tables it gets no breakpoints, whose draws would depend on the compiler.
${CC:-clang} -static -nostdlib -ffreestanding -fno-stack-protector -fno-asynchronous-unwind-tables \
  -s -o pinned "$sources"/*.c
${CC:-clang} -static -nostdlib -o race "$sources/race.s"

# An image of two layers, in the format of `docker save`.
mkdir -p image/0/bin image/0/etc image/1/data image/1/etc
cd image
cp ../pinned 0/bin
echo app:x:70:71::/data:/bin/pinned >0/etc/passwd
for file in 0/etc/kept 0/etc/gone 1/data/seed; do echo $file >$file; done
touch 1/etc/.wh.gone
ln -s kept 1/etc/link
# Packs a layer with one owner, and prints its digest.
layer() {
  tar -cf "$1.tar" -C "$1" --sort=name --mtime=@1000000000 --numeric-owner --owner="$2" --group="$2" .
  echo "sha256:$(sha256sum <"$1.tar" | cut -d ' ' -f 1)"
}
cat >config.json <<END
{"architecture": "amd64", "os": "linux", "rootfs": {"diff_ids": ["$(layer 0 0)", "$(layer 1 70)"]},
 "config": {"Entrypoint": ["/bin/pinned"], "Cmd": ["image"], "User": "app", "WorkingDir": "/data",
            "Volumes": {"/data": {}}, "ExposedPorts": {"7000/tcp": {}}}}
END
echo '[{"Config": "config.json", "Layers": ["0.tar", "1.tar"]}]' >manifest.json
tar -cf ../image.tar ./*.json ./*.tar
cd ..
rm -r image
