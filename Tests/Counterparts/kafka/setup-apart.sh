#!/bin/sh
# As setup.sh, but n1 is only a controller, so that it survives every fault of the two brokers.
set -eu
"$ORRERY_FOLDER/setup.sh" 1
sed -i 's/replication.factor=3$/replication.factor=2/' server.properties
if test "$ORRERY_INDEX" = 1; then
  sed -i -e 's/^process.roles=.*/process.roles=controller/' -e 's|^listeners=.*|listeners=CONTROLLER://:9093|' \
    -e '/^advertised.listeners=/d' server.properties
fi
