#!/bin/sh
# Usage: java.sh [OPTION...] CLASS [ARGUMENT...]
# Runs a class with Kafka's libraries. Virtual time does not depend on speed, and in a short run the optimising compiler
# costs more than it saves. Kafka 3 logs with log4j, and Kafka 4 with log4j2.
archive=$ORRERY_FOLDER/kafka.jsa
if test -n "${MAKES_ARCHIVE:-}"; then
  set -- -XX:ArchiveClassesAtExit="$archive" "$@"
elif test -e "$archive"; then
  set -- -XX:SharedArchiveFile="$archive" "$@"
fi
exec java -Xms256m -Xmx256m -Xmn64m -XX:MetaspaceSize=256m -XX:+UseSerialGC -XX:-UsePerfData \
  -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:-UseDynamicNumberOfCompilerThreads -XX:CICompilerCount=1 \
  -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  -Dlog4j.configuration="file:$ORRERY_FOLDER/log4j.properties" \
  -Dlog4j2.configurationFile="$ORRERY_FOLDER/log4j2.properties" -Dlog4j2.disableJmx=true \
  -cp "$KAFKA_HOME/libs/*:classes" "$@"
