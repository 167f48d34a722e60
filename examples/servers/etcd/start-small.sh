#!/bin/sh
# Starts a member or a spare with short timeouts and small thresholds, so that a few seconds have many elections
# and snapshots. Some of these settings have no flag, and with a file etcd ignores all flags and variables.
set -eu
IFS=', '

# A spare must name exactly the present members, and be one of them.
await_addition() {
  for pause in 0.05 0.2 0.5 1 2 2 2 2 2 2; do
    sleep $pause
    for node in $ORRERY_NODES_ETCD; do
      members=$(timeout 0.5 "$ORRERY_FOLDER/operate.sh" members "$node" 2>&-) || continue
      case " $members " in *" $ORRERY_NODE "*) return ;; esac
    done
  done
  exit 1
}

members=$ORRERY_NODES_ETCD state=new cluster=
case ,${ORRERY_SPARES_ETCD:-}, in *,$ORRERY_NODE,*)
  members=$members,$ORRERY_NODE state=existing
  test -d data/member/wal || await_addition
  ;;
esac
for node in $members; do cluster="$cluster,$node=http://$node:2380"; done

# /tmp is not on the simulated disk, which may be full.
printf %s "
name: $ORRERY_NODE
data-dir: data
logger: zap
listen-peer-urls: http://0.0.0.0:2380
listen-client-urls: http://0.0.0.0:2379
initial-advertise-peer-urls: http://$ORRERY_NODE:2380
advertise-client-urls: http://$ORRERY_NODE:2379
initial-cluster: ${cluster#,}
initial-cluster-state: $state
enable-grpc-gateway: true
# Five ticks are the fewest that etcd accepts.
heartbeat-interval: 50
election-timeout: 250
pre-vote: ${PRE_VOTE:-false}
# The check would refuse changes of members for 5 s after each fault.
strict-reconfig-check: false
snapshot-count: ${SNAPSHOT_COUNT:-10}
max-snapshots: 3
max-wals: 1
experimental-compaction-batch-limit: ${COMPACTION_BATCH:-10}
# How far a follower may lag before it needs a snapshot; each version ignores the other's name.
SnapshotCatchUpEntries: 3
experimental-snapshot-catch-up-entries: 3
" >/tmp/etcd.yml
# A member lives only for seconds, so collecting garbage would waste CPU time.
GOGC=800 exec etcd --config-file /tmp/etcd.yml
