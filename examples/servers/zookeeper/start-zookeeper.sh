#!/bin/sh
# Virtual time does not depend on speed, and in a short run compiling costs more than it saves.
# ZooKeeper does not fsync its first snapshot, and without TRUST_EMPTY refuses to start if a power loss takes it.
# CLASSPATH can name the jars of another version.
set -eu
# For two defects of 3.9.6; see README.md.
if test "${WORKAROUNDS:-}" = on; then
  sync
  set -- -Dzookeeper.snapshotSizeFactor=-1
fi
exec java -Xmx128m -Xint -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  -Dzookeeper.jmx.log4j.disable=true -Dzookeeper.snapshot.trust.empty="${TRUST_EMPTY:-false}" \
  -Dzookeeper.snapCount="${SNAP_COUNT:-100000}" "$@" \
  -cp "${CLASSPATH:+$CLASSPATH:}/usr/share/java/slf4j-simple.jar:/usr/share/java/zookeeper.jar" \
  org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg
