#!/bin/sh
# Usage: setup.sh [CONTROLLERS]
# Writes the node's server.properties and formats its log directory. Every node is a broker, and the first CONTROLLERS
# (by default all) are also controllers.
set -eu
: "${KAFKA_HOME:?must name the folder of a Kafka distribution, 3.8 or later}"
nodes=$(echo "$ORRERY_NODES_KAFKA" | tr , '\n')
count=$(echo "$nodes" | wc -l)
controllers=${1:-$count}
replicas=$((count < 3 ? count : 3))
in_sync=$((count < 2 ? count : 2))
{
  cat "$ORRERY_FOLDER/server.properties"
  echo "node.id=$ORRERY_INDEX"
  echo "controller.quorum.voters=$(echo "$nodes" | head -n "$controllers" | awk '{ print NR "@" $1 ":9093" }' | paste -sd,)"
  if test "$ORRERY_INDEX" -le "$controllers"; then
    printf '%s\n' process.roles=broker,controller listeners=PLAINTEXT://:9092,CONTROLLER://:9093
  else
    printf '%s\n' process.roles=broker listeners=PLAINTEXT://:9092
  fi
  echo "advertised.listeners=PLAINTEXT://$ORRERY_NODE:9092"
  printf "%s.replication.factor=$replicas\n" default offsets.topic transaction.state.log
  printf "%s=$in_sync\n" min.insync.replicas transaction.state.log.min.isr
} >server.properties
"$ORRERY_FOLDER/java.sh" kafka.tools.StorageTool format --cluster-id b3JyZXJ5LWthZmthLTAwMQ --config server.properties
