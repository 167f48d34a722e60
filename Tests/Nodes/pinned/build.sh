#!/bin/sh
# Puts the pinned scenarios and their program into the current directory. Any C compiler will do; Swift brings clang.
set -eu
sources=$(dirname "$0")
cp "$sources"/*.json5 .
${CC:-clang} -static -nostdlib -ffreestanding -fno-stack-protector -o pinned "$sources"/*.c
