#!/bin/sh
# Run this once, outside Orrery, to make a broker's start cheaper. It runs a broker on the loopback ports 29092 and
# 29093, lets the driver use it, and has the JVM write the classes that it has loaded to kafka.jsa for java.sh.
set -eu
ORRERY_FOLDER=$(cd "$(dirname "$0")" && pwd)
export ORRERY_FOLDER ORRERY_NODES_KAFKA=127.0.0.1 ORRERY_NODE=127.0.0.1 ORRERY_INDEX=1
export LISTEN_ON=127.0.0.1 BROKER_PORT=29092 CONTROLLER_PORT=29093
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
rm -f "$ORRERY_FOLDER/kafka.jsa"
"$ORRERY_FOLDER/setup.sh" >log
MAKES_ARCHIVE=yes "$ORRERY_FOLDER/start-kafka.sh" >>log 2>&1 &
broker=$!

request() { echo "{\"src\": \"c1\", \"dest\": \"n1\", \"body\": {\"msg_id\": 1, \"type\": \"$1\"${2:+, $2}}}"; }
{
  request init '"partitions": 1'
  for type in subscribe send begin_txn send_txn commit_txn read poll; do
    request $type '"partition": 0, "value": 1'
  done
  request commit '"offsets": [[0, 1]]'
} | ORRERY_NODES_KAFKA=127.0.0.1:$BROKER_PORT timeout 120 python3 "$ORRERY_FOLDER/driver.py" >>log 2>&1 || failed=yes
kill $broker || true
wait $broker || true
if test -n "${failed:-}" || ! test -s "$ORRERY_FOLDER/kafka.jsa"; then
  cat log
  exit 1
fi
echo "wrote $ORRERY_FOLDER/kafka.jsa"
