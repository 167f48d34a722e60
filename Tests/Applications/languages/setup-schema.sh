#!/bin/sh
# Sets PostgreSQL up, and runs it for the command in the arguments, which makes a library's tables.
set -eu
PATH="$PATH:$(echo /usr/lib/postgresql/*/bin)"
"$ORRERY_FOLDER/setup-postgres.sh"
pg_ctl -D data -o '-k /tmp -c fsync=off -c shared_buffers=4MB' -w start
"$@"
pg_ctl -D data -m fast -w stop
