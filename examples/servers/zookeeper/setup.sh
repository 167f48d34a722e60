#!/bin/sh
# Arguments are further lines of zoo.cfg.
set -eu
mkdir data
echo "$ORRERY_INDEX" >data/myid
printf '%s\n' dataDir=data clientPort=2181 tickTime=200 initLimit=10 syncLimit=5 preAllocSize=1024 \
  admin.enableServer=false "$@" >zoo.cfg
echo "$ORRERY_NODES_ZOOKEEPER" | tr , '\n' | awk '{ print "server." NR "=" $1 ":2888:3888" }' >>zoo.cfg
