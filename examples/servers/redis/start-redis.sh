#!/bin/sh
# The first node begins as the primary. Sentinel rewrites the configuration, so it is made only once.
# Arguments go to the server.
set -eu
primary=${ORRERY_NODES_REDIS%%,*}
if ! test -s redis.conf; then
  echo 'protected-mode no' >redis.conf
  test "$ORRERY_NODE" = "$primary" || echo "replicaof $primary 6379" >>redis.conf
  sync
fi
# A failed fsync and a power loss leave zeros at the end of the log, which Redis asks its operator to cut off.
for log in appendonlydir/*.incr.aof; do
  if test -s "$log" && test -z "$(tail -c 2 "$log")"; then
    echo y | "$(command -v redis-check-aof || command -v valkey-check-aof)" --fix "$log"
  fi
done
exec "$(command -v redis-server || command -v valkey-server)" redis.conf --save '' --appendonly yes \
  --appendfsync "${APPENDFSYNC:-everysec}" --repl-diskless-sync-delay 0 \
  --auto-aof-rewrite-min-size "${REWRITE_SIZE:-64mb}" --aof-use-rdb-preamble "${RDB_PREAMBLE:-yes}" \
  --min-replicas-to-write "${MIN_REPLICAS:-0}" --min-replicas-max-lag 2 "$@"
