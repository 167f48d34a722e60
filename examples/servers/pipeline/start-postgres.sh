#!/bin/sh
# The standby begins with a base backup. Every commit waits for it.
set -eu
PATH="$PATH:$(pg_config --bindir 2>/dev/null || echo /usr/lib/postgresql/*/bin)"
test -d data || pg_basebackup -U postgres -h "$ORRERY_NODES_PRIMARY" -D data --checkpoint fast -R
# A power loss during the start can leave this file empty, and PostgreSQL then refuses to start.
rm -f data/postmaster.pid
exec postgres -D data -k /tmp -h '*' -c shared_buffers=4MB -c autovacuum=off -c wal_level=logical \
  -c wal_keep_size=64MB -c wal_sender_timeout=2s -c wal_retrieve_retry_interval=500ms \
  -c synchronous_standby_names=walreceiver
