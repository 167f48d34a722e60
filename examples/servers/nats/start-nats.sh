#!/bin/sh
set -eu
routes=$(echo "$ORRERY_NODES_NATS" | sed 's#[^,]*#nats://&:6222#g')
if test -n "${SYNC_INTERVAL:-}"; then
  echo "jetstream { sync_interval: $SYNC_INTERVAL }" >/tmp/nats.conf
  set -- --config /tmp/nats.conf "$@"
fi
exec nats-server "$@" --name "$ORRERY_NODE" --jetstream --store_dir data \
  --cluster_name main --cluster "nats://$ORRERY_ADDRESS:6222" --routes "$routes"
