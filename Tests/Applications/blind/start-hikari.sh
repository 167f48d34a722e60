#!/bin/sh
# In a short run compiling costs more than it saves.
jars=$ORRERY_FOLDER/lib/usr/share/java
exec java -Xmx128m -Xint -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  -cp "$ORRERY_FOLDER/classes$(printf ":$jars/%s.jar" HikariCP postgresql json-simple slf4j-api slf4j-simple)" \
  HikariDriver
