// The entries of the suites with shared volumes or moving addresses, in the table of OrreryExamples.c.
  {"servers/dqlite/README.md", (const unsigned char[]){
#embed "../../../examples/servers/dqlite/README.md" suffix(,)
  0}},
  {"servers/dqlite/driver.py", (const unsigned char[]){
#embed "../../../examples/servers/dqlite/driver.py" suffix(,)
  0}},
  {"servers/dqlite/stale-reads.json5", (const unsigned char[]){
#embed "../../../examples/servers/dqlite/stale-reads.json5" suffix(,)
  0}},
  {"servers/dqlite/start-dqlite.sh", (const unsigned char[]){
#embed "../../../examples/servers/dqlite/start-dqlite.sh" suffix(,)
  0}},
  {"servers/dqlite/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/dqlite/swarm.json5" suffix(,)
  0}},
  {"servers/flink/Count.java", (const unsigned char[]){
#embed "../../../examples/servers/flink/Count.java" suffix(,)
  0}},
  {"servers/flink/README.md", (const unsigned char[]){
#embed "../../../examples/servers/flink/README.md" suffix(,)
  0}},
  {"servers/flink/check.py", (const unsigned char[]){
#embed "../../../examples/servers/flink/check.py" suffix(,)
  0}},
  {"servers/flink/config.yaml", (const unsigned char[]){
#embed "../../../examples/servers/flink/config.yaml" suffix(,)
  0}},
  {"servers/flink/failover.json5", (const unsigned char[]){
#embed "../../../examples/servers/flink/failover.json5" suffix(,)
  0}},
  {"servers/flink/lost-records.json5", (const unsigned char[]){
#embed "../../../examples/servers/flink/lost-records.json5" suffix(,)
  0}},
  {"servers/flink/setup.sh", (const unsigned char[]){
#embed "../../../examples/servers/flink/setup.sh" suffix(,)
  0}},
  {"servers/flink/start-flink.sh", (const unsigned char[]){
#embed "../../../examples/servers/flink/start-flink.sh" suffix(,)
  0}},
  {"servers/flink/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/flink/swarm.json5" suffix(,)
  0}},
  {"servers/keepalived/README.md", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/README.md" suffix(,)
  0}},
  {"servers/keepalived/driver.py", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/driver.py" suffix(,)
  0}},
  {"servers/keepalived/failover.json5", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/failover.json5" suffix(,)
  0}},
  {"servers/keepalived/keepalived.conf", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/keepalived.conf" suffix(,)
  0}},
  {"servers/keepalived/service.py", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/service.py" suffix(,)
  0}},
  {"servers/keepalived/split-brain.json5", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/split-brain.json5" suffix(,)
  0}},
  {"servers/keepalived/start-keepalived.sh", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/start-keepalived.sh" suffix(,)
  0}},
  {"servers/keepalived/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/keepalived/swarm.json5" suffix(,)
  0}},
  {"servers/nfs/README.md", (const unsigned char[]){
#embed "../../../examples/servers/nfs/README.md" suffix(,)
  0}},
  {"servers/nfs/lost-lock.json5", (const unsigned char[]){
#embed "../../../examples/servers/nfs/lost-lock.json5" suffix(,)
  0}},
  {"servers/nfs/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/nfs/swarm.json5" suffix(,)
  0}},
  {"servers/nfs/worker.py", (const unsigned char[]){
#embed "../../../examples/servers/nfs/worker.py" suffix(,)
  0}},
  {"servers/spark/README.md", (const unsigned char[]){
#embed "../../../examples/servers/spark/README.md" suffix(,)
  0}},
  {"servers/spark/check.py", (const unsigned char[]){
#embed "../../../examples/servers/spark/check.py" suffix(,)
  0}},
  {"servers/spark/job.py", (const unsigned char[]){
#embed "../../../examples/servers/spark/job.py" suffix(,)
  0}},
  {"servers/spark/lost-worker.json5", (const unsigned char[]){
#embed "../../../examples/servers/spark/lost-worker.json5" suffix(,)
  0}},
  {"servers/spark/resume.json5", (const unsigned char[]){
#embed "../../../examples/servers/spark/resume.json5" suffix(,)
  0}},
  {"servers/spark/silent-drop.json5", (const unsigned char[]){
#embed "../../../examples/servers/spark/silent-drop.json5" suffix(,)
  0}},
  {"servers/spark/spark-defaults.conf", (const unsigned char[]){
#embed "../../../examples/servers/spark/spark-defaults.conf" suffix(,)
  0}},
  {"servers/spark/start-spark.sh", (const unsigned char[]){
#embed "../../../examples/servers/spark/start-spark.sh" suffix(,)
  0}},
  {"servers/spark/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/spark/swarm.json5" suffix(,)
  0}},
