#!/bin/sh
set -eu
PATH="$PATH:$(pg_config --bindir 2>/dev/null || echo /usr/lib/postgresql/*/bin)"
"$ORRERY_FOLDER/setup.sh"
postgres --single -D data -c wal_level=logical postgres <<END
CREATE TABLE versions AS SELECT generate_series(0, 2) AS key, 0 AS version;
CREATE TABLE outbox (key int, version int, id serial);
SELECT pg_create_logical_replication_slot(name, 'test_decoding') FROM unnest('{connector,audit}'::name[]) AS name;
END
