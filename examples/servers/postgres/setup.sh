#!/bin/sh
# Makes the primary's data directory, with the tables of all workloads. Arguments go to initdb.
set -eu
PATH="$PATH:$(pg_config --bindir 2>/dev/null || echo /usr/lib/postgresql/*/bin)"
initdb --auth trust --no-sync --wal-segsize 1 "$@" data
printf 'host %s all all trust\n' all replication >>data/pg_hba.conf
# Without the template databases, each base backup and each recovery handles a third of the files.
postgres --single -D data postgres <<END
UPDATE pg_database SET datistemplate = false;
DROP DATABASE template0;
DROP DATABASE template1;
CREATE TABLE elements (element int);
CREATE TABLE lists (key int PRIMARY KEY, list int[]);
CREATE TABLE paddings (client int PRIMARY KEY, padding text);
ALTER TABLE paddings ALTER padding SET STORAGE EXTERNAL;
CREATE TABLE accounts AS SELECT generate_series(0, 4) AS id, 0 AS balance;
END
