#!/bin/sh
# Compiles the Kafka Streams application into the folder in which java.sh looks for it.
exec javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$KAFKA_HOME/libs/*" -d classes "$ORRERY_FOLDER/Count.java"
