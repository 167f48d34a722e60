#!/bin/sh
set -eu
# The first node founds the cluster. The others remember that they have joined.
test "$ORRERY_INDEX" = 1 || set -- --join "${ORRERY_NODES_DQLITE%%,*}:9000"
exec dqlite-demo --api :8000 --db "$ORRERY_ADDRESS:9000" --dir data --verbose "$@"
