#!/bin/sh
set -eu
PATH="$PATH:$(pg_config --bindir 2>/dev/null || echo /usr/lib/postgresql/*/bin)"
initdb --auth trust --no-sync --wal-segsize 1 --username postgres data
printf 'host %s all all trust\n' all replication >>data/pg_hba.conf
# Without the template databases, each base backup and each recovery handles a third of the files.
postgres --single -D data -c wal_level=logical postgres <<END
UPDATE pg_database SET datistemplate = false;
DROP DATABASE template0;
DROP DATABASE template1;
CREATE TABLE items (item int);
SELECT pg_create_logical_replication_slot('cache', 'test_decoding');
END
