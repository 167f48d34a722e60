#!/bin/sh
# Usage: start-spark.sh master | worker | driver ARGUMENT...   It starts the Spark that python3 finds.
set -eu
SPARK_HOME=$(python3 -c 'import importlib.util as u; print(u.find_spec("pyspark").submodule_search_locations[0])')
export SPARK_HOME SPARK_CONF_DIR="$ORRERY_FOLDER"
# Virtual time does not depend on speed, and in a short run the optimising compiler costs more than it saves.
export JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlog4j2.disable.jmx=true \
-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
role=$1
shift
case $role in
master) exec "$SPARK_HOME/bin/spark-class" org.apache.spark.deploy.master.Master --host master ;;
worker) exec "$SPARK_HOME/bin/spark-class" org.apache.spark.deploy.worker.Worker --work-dir work spark://master:7077 ;;
driver) exec "$SPARK_HOME/bin/spark-submit" "$ORRERY_FOLDER/job.py" "$@" ;;
esac
