#!/bin/sh
# Usage: start-flink.sh jobmanager|taskmanager [-DSETTING=VALUE...] [OUTPUT RECORDS]
# Virtual time does not depend on speed, and in a short run the optimising compiler costs more than it saves.
set -eu
case $1 in
jobmanager) main="container.entrypoint.StandaloneApplicationClusterEntryPoint --job-classname Count" ;;
taskmanager) main=runtime.taskexecutor.TaskManagerRunner ;;
esac
shift
# shellcheck disable=SC2086
exec java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
  -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  --add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED \
  -Dorg.apache.logging.log4j.level=INFO -Dlog4j2.disable.jmx=true \
  -cp 'classes:lib/*' org.apache.flink.$main --configDir "$ORRERY_FOLDER" "$@"
