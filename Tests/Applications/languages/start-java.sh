#!/bin/sh
# The arguments are a class and the names of Debian's jars. In a short run compiling costs more than it saves.
set -eu
class=$1
shift
exec java -Xmx128m -Xint -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  -cp "$ORRERY_FOLDER/classes$(printf ':/usr/share/java/%s.jar' slf4j-simple slf4j-api "$@")" "$class"
