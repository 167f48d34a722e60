#!/bin/sh
# SETTINGS has further settings of the broker, as name=value with spaces between them.
set -eu
for setting in ${SETTINGS:-}; do set -- "$@" --override "$setting"; done
exec "$ORRERY_FOLDER/java.sh" kafka.Kafka server.properties "$@"
