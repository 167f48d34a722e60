// The compiler reads each file from `examples`, and so a change there rebuilds this one.
// It cannot list a folder: a new file needs an entry, and `EmbeddedExampleTests` asks for it.
#include "OrreryExamples.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// `#embed` cannot stand in a macro.
static const orrery_example all[] = {
  {"own-system/Package.swift", (const unsigned char[]){
#embed "../../examples/own-system/Package.swift" suffix(,)
  0}},
  {"own-system/Scenarios/answers-before-sync.json5", (const unsigned char[]){
#embed "../../examples/own-system/Scenarios/answers-before-sync.json5" suffix(,)
  0}},
  {"own-system/Scenarios/swarm.json5", (const unsigned char[]){
#embed "../../examples/own-system/Scenarios/swarm.json5" suffix(,)
  0}},
  {"own-system/Sources/own-system/Main.swift", (const unsigned char[]){
#embed "../../examples/own-system/Sources/own-system/Main.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/Register.swift", (const unsigned char[]){
#embed "../../examples/own-system/Sources/own-system/Register.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/RegisterRules.swift", (const unsigned char[]){
#embed "../../examples/own-system/Sources/own-system/RegisterRules.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/System.swift", (const unsigned char[]){
#embed "../../examples/own-system/Sources/own-system/System.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/Write.swift", (const unsigned char[]){
#embed "../../examples/own-system/Sources/own-system/Write.swift" suffix(,)
  0}},
  {"own-system/Tests/RegisterTests/RegisterTests.swift", (const unsigned char[]){
#embed "../../examples/own-system/Tests/RegisterTests/RegisterTests.swift" suffix(,)
  0}},
  {"servers/etcd/README.md", (const unsigned char[]){
#embed "../../examples/servers/etcd/README.md" suffix(,)
  0}},
  {"servers/etcd/driver.py", (const unsigned char[]){
#embed "../../examples/servers/etcd/driver.py" suffix(,)
  0}},
  {"servers/etcd/guarantees-swarm.json5", (const unsigned char[]){
#embed "../../examples/servers/etcd/guarantees-swarm.json5" suffix(,)
  0}},
  {"servers/etcd/guarantees.py", (const unsigned char[]){
#embed "../../examples/servers/etcd/guarantees.py" suffix(,)
  0}},
  {"servers/etcd/lock.json5", (const unsigned char[]){
#embed "../../examples/servers/etcd/lock.json5" suffix(,)
  0}},
  {"servers/etcd/serializable-reads.json5", (const unsigned char[]){
#embed "../../examples/servers/etcd/serializable-reads.json5" suffix(,)
  0}},
  {"servers/etcd/single-node.json5", (const unsigned char[]){
#embed "../../examples/servers/etcd/single-node.json5" suffix(,)
  0}},
  {"servers/etcd/start-etcd.sh", (const unsigned char[]){
#embed "../../examples/servers/etcd/start-etcd.sh" suffix(,)
  0}},
  {"servers/etcd/swarm.json5", (const unsigned char[]){
#embed "../../examples/servers/etcd/swarm.json5" suffix(,)
  0}},
  {"servers/etcd/three-nodes.json5", (const unsigned char[]){
#embed "../../examples/servers/etcd/three-nodes.json5" suffix(,)
  0}},
  {"servers/nats/README.md", (const unsigned char[]){
#embed "../../examples/servers/nats/README.md" suffix(,)
  0}},
  {"servers/nats/diverged-replicas.json5", (const unsigned char[]){
#embed "../../examples/servers/nats/diverged-replicas.json5" suffix(,)
  0}},
  {"servers/nats/driver.py", (const unsigned char[]){
#embed "../../examples/servers/nats/driver.py" suffix(,)
  0}},
  {"servers/nats/power-loss.json5", (const unsigned char[]){
#embed "../../examples/servers/nats/power-loss.json5" suffix(,)
  0}},
  {"servers/nats/start-nats.sh", (const unsigned char[]){
#embed "../../examples/servers/nats/start-nats.sh" suffix(,)
  0}},
  {"servers/nats/swarm.json5", (const unsigned char[]){
#embed "../../examples/servers/nats/swarm.json5" suffix(,)
  0}},
  {"servers/pipeline/README.md", (const unsigned char[]){
#embed "../../examples/servers/pipeline/README.md" suffix(,)
  0}},
  {"servers/pipeline/application.py", (const unsigned char[]){
#embed "../../examples/servers/pipeline/application.py" suffix(,)
  0}},
  {"servers/pipeline/consumer.py", (const unsigned char[]){
#embed "../../examples/servers/pipeline/consumer.py" suffix(,)
  0}},
  {"servers/pipeline/dual-writes.json5", (const unsigned char[]){
#embed "../../examples/servers/pipeline/dual-writes.json5" suffix(,)
  0}},
  {"servers/pipeline/failover.json5", (const unsigned char[]){
#embed "../../examples/servers/pipeline/failover.json5" suffix(,)
  0}},
  {"servers/pipeline/setup.sh", (const unsigned char[]){
#embed "../../examples/servers/pipeline/setup.sh" suffix(,)
  0}},
  {"servers/pipeline/start-postgres.sh", (const unsigned char[]){
#embed "../../examples/servers/pipeline/start-postgres.sh" suffix(,)
  0}},
  {"servers/pipeline/swarm.json5", (const unsigned char[]){
#embed "../../examples/servers/pipeline/swarm.json5" suffix(,)
  0}},
  {"servers/postgres/README.md", (const unsigned char[]){
#embed "../../examples/servers/postgres/README.md" suffix(,)
  0}},
  {"servers/postgres/driver.py", (const unsigned char[]){
#embed "../../examples/servers/postgres/driver.py" suffix(,)
  0}},
  {"servers/postgres/isolation.json5", (const unsigned char[]){
#embed "../../examples/servers/postgres/isolation.json5" suffix(,)
  0}},
  {"servers/postgres/promotion.json5", (const unsigned char[]){
#embed "../../examples/servers/postgres/promotion.json5" suffix(,)
  0}},
  {"servers/postgres/setup.sh", (const unsigned char[]){
#embed "../../examples/servers/postgres/setup.sh" suffix(,)
  0}},
  {"servers/postgres/start-postgres.sh", (const unsigned char[]){
#embed "../../examples/servers/postgres/start-postgres.sh" suffix(,)
  0}},
  {"servers/postgres/swarm.json5", (const unsigned char[]){
#embed "../../examples/servers/postgres/swarm.json5" suffix(,)
  0}},
  {"servers/postgres/synchronous-commit.json5", (const unsigned char[]){
#embed "../../examples/servers/postgres/synchronous-commit.json5" suffix(,)
  0}},
  {"servers/redis/README.md", (const unsigned char[]){
#embed "../../examples/servers/redis/README.md" suffix(,)
  0}},
  {"servers/redis/appendfsync.json5", (const unsigned char[]){
#embed "../../examples/servers/redis/appendfsync.json5" suffix(,)
  0}},
  {"servers/redis/driver.py", (const unsigned char[]){
#embed "../../examples/servers/redis/driver.py" suffix(,)
  0}},
  {"servers/redis/failover.json5", (const unsigned char[]){
#embed "../../examples/servers/redis/failover.json5" suffix(,)
  0}},
  {"servers/redis/lock.json5", (const unsigned char[]){
#embed "../../examples/servers/redis/lock.json5" suffix(,)
  0}},
  {"servers/redis/start-redis.sh", (const unsigned char[]){
#embed "../../examples/servers/redis/start-redis.sh" suffix(,)
  0}},
  {"servers/redis/start-sentinel.sh", (const unsigned char[]){
#embed "../../examples/servers/redis/start-sentinel.sh" suffix(,)
  0}},
  {"servers/redis/swarm.json5", (const unsigned char[]){
#embed "../../examples/servers/redis/swarm.json5" suffix(,)
  0}},
  {"servers/tutorial/driver.py", (const unsigned char[]){
#embed "../../examples/servers/tutorial/driver.py" suffix(,)
  0}},
  {"servers/tutorial/power-loss.json5", (const unsigned char[]){
#embed "../../examples/servers/tutorial/power-loss.json5" suffix(,)
  0}},
  {"servers/tutorial/server.py", (const unsigned char[]){
#embed "../../examples/servers/tutorial/server.py" suffix(,)
  0}},
  {"servers/zookeeper/README.md", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/README.md" suffix(,)
  0}},
  {"servers/zookeeper/driver.py", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/driver.py" suffix(,)
  0}},
  {"servers/zookeeper/first-snapshot.json5", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/first-snapshot.json5" suffix(,)
  0}},
  {"servers/zookeeper/log-gap.json5", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/log-gap.json5" suffix(,)
  0}},
  {"servers/zookeeper/paused-leader.json5", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/paused-leader.json5" suffix(,)
  0}},
  {"servers/zookeeper/setup.sh", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/setup.sh" suffix(,)
  0}},
  {"servers/zookeeper/stale-reads.json5", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/stale-reads.json5" suffix(,)
  0}},
  {"servers/zookeeper/start-zookeeper.sh", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/start-zookeeper.sh" suffix(,)
  0}},
  {"servers/zookeeper/swarm.json5", (const unsigned char[]){
#embed "../../examples/servers/zookeeper/swarm.json5" suffix(,)
  0}},
  {"settings/cassandra.json5", (const unsigned char[]){
#embed "../../examples/settings/cassandra.json5" suffix(,)
  0}},
  {"settings/flink.json5", (const unsigned char[]){
#embed "../../examples/settings/flink.json5" suffix(,)
  0}},
  {"settings/kafka.json5", (const unsigned char[]){
#embed "../../examples/settings/kafka.json5" suffix(,)
  0}},
  {"settings/postgres-cdc.json5", (const unsigned char[]){
#embed "../../examples/settings/postgres-cdc.json5" suffix(,)
  0}},
  {"settings/postgres.json5", (const unsigned char[]){
#embed "../../examples/settings/postgres.json5" suffix(,)
  0}},
  {"settings/rabbitmq.json5", (const unsigned char[]){
#embed "../../examples/settings/rabbitmq.json5" suffix(,)
  0}},
  {0, 0},
};

const orrery_example *orrery_examples(void) { return all; }
