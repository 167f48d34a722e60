#!/bin/sh
# Usage: start-flink.sh zookeeper|jobmanager|taskmanager [-DSETTING=VALUE...] [OUTPUT RECORDS]
# Virtual time does not depend on speed, and in a short run the optimising compiler costs more than it saves.
set -eu
config="--configDir $ORRERY_FOLDER -Dhigh-availability.type=${HIGH_AVAILABILITY:-none}"
case $1 in
zookeeper) main="shaded.zookeeper3.org.apache.zookeeper.server.ZooKeeperServerMain 2181 zookeeper 500" ;;
jobmanager) main="container.entrypoint.StandaloneApplicationClusterEntryPoint --job-classname Count $config" ;;
taskmanager) main="runtime.taskexecutor.TaskManagerRunner $config" ;;
esac
shift
# shellcheck disable=SC2086
exec java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
  -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  --add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED \
  -Dorg.apache.logging.log4j.level=INFO -Dlog4j2.disable.jmx=true -Dzookeeper.admin.enableServer=false \
  -cp 'classes:lib/*' org.apache.flink.$main "$@"
