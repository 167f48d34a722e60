// The entries of the suite for Kafka, in the table of OrreryExamples.c.
  {"servers/kafka/Count.java", (const unsigned char[]){
#embed "../../../examples/servers/kafka/Count.java" suffix(,)
  0}},
  {"servers/kafka/README.md", (const unsigned char[]){
#embed "../../../examples/servers/kafka/README.md" suffix(,)
  0}},
  {"servers/kafka/acks-one.json5", (const unsigned char[]){
#embed "../../../examples/servers/kafka/acks-one.json5" suffix(,)
  0}},
  {"servers/kafka/archive-classes.sh", (const unsigned char[]){
#embed "../../../examples/servers/kafka/archive-classes.sh" suffix(,)
  0}},
  {"servers/kafka/check-counts.py", (const unsigned char[]){
#embed "../../../examples/servers/kafka/check-counts.py" suffix(,)
  0}},
  {"servers/kafka/compile.sh", (const unsigned char[]){
#embed "../../../examples/servers/kafka/compile.sh" suffix(,)
  0}},
  {"servers/kafka/driver.py", (const unsigned char[]){
#embed "../../../examples/servers/kafka/driver.py" suffix(,)
  0}},
  {"servers/kafka/java.sh", (const unsigned char[]){
#embed "../../../examples/servers/kafka/java.sh" suffix(,)
  0}},
  {"servers/kafka/last-replica.json5", (const unsigned char[]){
#embed "../../../examples/servers/kafka/last-replica.json5" suffix(,)
  0}},
  {"servers/kafka/late-end-txn.json5", (const unsigned char[]){
#embed "../../../examples/servers/kafka/late-end-txn.json5" suffix(,)
  0}},
  {"servers/kafka/log4j.properties", (const unsigned char[]){
#embed "../../../examples/servers/kafka/log4j.properties" suffix(,)
  0}},
  {"servers/kafka/log4j2.properties", (const unsigned char[]){
#embed "../../../examples/servers/kafka/log4j2.properties" suffix(,)
  0}},
  {"servers/kafka/server.properties", (const unsigned char[]){
#embed "../../../examples/servers/kafka/server.properties" suffix(,)
  0}},
  {"servers/kafka/setup.sh", (const unsigned char[]){
#embed "../../../examples/servers/kafka/setup.sh" suffix(,)
  0}},
  {"servers/kafka/start-kafka.sh", (const unsigned char[]){
#embed "../../../examples/servers/kafka/start-kafka.sh" suffix(,)
  0}},
  {"servers/kafka/streams.json5", (const unsigned char[]){
#embed "../../../examples/servers/kafka/streams.json5" suffix(,)
  0}},
  {"servers/kafka/swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/kafka/swarm.json5" suffix(,)
  0}},
  {"servers/kafka/transactions-swarm.json5", (const unsigned char[]){
#embed "../../../examples/servers/kafka/transactions-swarm.json5" suffix(,)
  0}},
