#!/bin/sh
# Usage: setup.sh [CONTROLLERS]
# Writes the node's server.properties and formats its log directory. Every node is a broker, and the first CONTROLLERS
# (by default all) are also controllers.
set -eu
: "${KAFKA_HOME:?must name the folder of a Kafka distribution, 3.8 or later}"
nodes=$(echo "$ORRERY_NODES_KAFKA" | tr , '\n')
broker_port=${BROKER_PORT:-9092}
controller_port=${CONTROLLER_PORT:-9093}
listener=PLAINTEXT://${LISTEN_ON:-}:$broker_port
count=$(echo "$nodes" | wc -l)
controllers=${1:-$count}
voters=$(echo "$nodes" | head -n "$controllers" |
  awk -v port="$controller_port" '{ print NR "@" $1 ":" port }' | paste -sd,)
replicas=$((count < 3 ? count : 3))
in_sync=$((count < 2 ? count : 2))
{
  cat "$ORRERY_FOLDER/server.properties"
  echo "node.id=$ORRERY_INDEX"
  echo "controller.quorum.voters=$voters"
  if test "$ORRERY_INDEX" -le "$controllers"; then
    printf '%s\n' process.roles=broker,controller "listeners=$listener,CONTROLLER://${LISTEN_ON:-}:$controller_port"
  else
    printf '%s\n' process.roles=broker "listeners=$listener"
  fi
  echo "advertised.listeners=PLAINTEXT://$ORRERY_NODE:$broker_port"
  printf "%s.replication.factor=$replicas\n" default offsets.topic transaction.state.log
  printf "%s=$in_sync\n" min.insync.replicas transaction.state.log.min.isr
} >server.properties
"$ORRERY_FOLDER/java.sh" kafka.tools.StorageTool format --cluster-id b3JyZXJ5LWthZmthLTAwMQ --config server.properties
