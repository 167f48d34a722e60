#!/bin/sh
# Builds NAME.go and driver.go into NAME.bin, with the sources that Debian's packages have put into lib.
GO111MODULE=off GOPATH="$(realpath lib)/usr/share/gocode" exec go build -o "$1.bin" "$1.go" driver.go
