#!/bin/sh
# Runs a statement on this node's server. Debian's own psql is a wrapper in Perl, which is slow to start.
set -eu
for folder in /usr/lib/postgresql/*/bin; do PATH=$folder:$PATH; done
exec psql -X -h /tmp -c "$1"
