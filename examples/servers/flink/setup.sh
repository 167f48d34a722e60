#!/bin/sh
# Links the jars of the Flink that python3 finds, and compiles the job.
set -eu
home=$(python3 -c 'import importlib.util as u; print(u.find_spec("pyflink").submodule_search_locations[0])')
mkdir lib
ln -s "$home"/lib/flink-dist-* "$home"/lib/flink-connector-files-* "$home"/lib/log4j-* lib
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp 'lib/*' -d classes "$ORRERY_FOLDER/Count.java"
