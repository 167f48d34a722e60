#!/bin/sh
# A standby begins with a base backup. With PROMOTE=1 it promotes itself once the primary is silent for 3 s.
# SLOT names a replication slot for it. Arguments go to the server.
set -eu
PATH="$PATH:$(pg_config --bindir 2>/dev/null || echo /usr/lib/postgresql/*/bin)"
if ! test -d data; then
  pg_basebackup -h "$ORRERY_NODES_PRIMARY" -D data --checkpoint fast --write-recovery-conf \
    ${SLOT:+--create-slot --slot "$SLOT"}
fi
if test "${PROMOTE:-0}" = 1 && test -e data/standby.signal; then
  (
    while pg_isready -q -t 3 -h "$ORRERY_NODES_PRIMARY"; do sleep 1; done
    pg_ctl promote -D data
  ) &
fi
# A power loss during the start can leave this file empty, and PostgreSQL then refuses to start.
rm -f data/postmaster.pid
exec postgres -D data -k /tmp -h '*' -c shared_buffers=4MB -c autovacuum=off -c deadlock_timeout=100ms \
  -c wal_level=logical -c wal_keep_size=64MB -c wal_retrieve_retry_interval=500ms -c tcp_user_timeout=5s \
  -c idle_in_transaction_session_timeout=2s -c synchronous_commit="${SYNCHRONOUS_COMMIT:-on}" \
  -c synchronous_standby_names="${SYNCHRONOUS_STANDBY:-}" "$@"
