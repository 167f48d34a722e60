#!/bin/sh
# Without persistence, a store stays silent after a restart until all keys that it had have expired.
set -eu
test "$APPENDONLY" = yes || sleep 1.1
exec redis-server --protected-mode no --save '' --appendonly "$APPENDONLY" --appendfsync always
