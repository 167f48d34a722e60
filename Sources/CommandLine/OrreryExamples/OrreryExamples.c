// The compiler reads each file from `examples`, and so a change there rebuilds this one.
// It cannot list a folder: a new file needs an entry, here or in a header; `EmbeddedExampleTests` asks for it.
#include "OrreryExamples.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// `#embed` cannot stand in a macro.
static const orrery_example all[] = {
  {"own-system/Package.swift", (const unsigned char[]){
#embed "../../../examples/own-system/Package.swift" suffix(,)
  0}},
  {"own-system/Scenarios/answers-before-sync.json5", (const unsigned char[]){
#embed "../../../examples/own-system/Scenarios/answers-before-sync.json5" suffix(,)
  0}},
  {"own-system/Scenarios/swarm.json5", (const unsigned char[]){
#embed "../../../examples/own-system/Scenarios/swarm.json5" suffix(,)
  0}},
  {"own-system/Sources/own-system/Main.swift", (const unsigned char[]){
#embed "../../../examples/own-system/Sources/own-system/Main.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/Register.swift", (const unsigned char[]){
#embed "../../../examples/own-system/Sources/own-system/Register.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/RegisterRules.swift", (const unsigned char[]){
#embed "../../../examples/own-system/Sources/own-system/RegisterRules.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/System.swift", (const unsigned char[]){
#embed "../../../examples/own-system/Sources/own-system/System.swift" suffix(,)
  0}},
  {"own-system/Sources/own-system/Write.swift", (const unsigned char[]){
#embed "../../../examples/own-system/Sources/own-system/Write.swift" suffix(,)
  0}},
  {"own-system/Tests/RegisterTests/RegisterTests.swift", (const unsigned char[]){
#embed "../../../examples/own-system/Tests/RegisterTests/RegisterTests.swift" suffix(,)
  0}},
  // Each suite with a driver has a link to it.
  {"python/orrery_sim/driver.py", (const unsigned char[]){
#embed "../../../python/orrery_sim/driver.py" suffix(,)
  0}},
#include "ApplicationExamples.h"
#include "KafkaExamples.h"
#include "ServerExamples.h"
#include "SharingExamples.h"
  {"settings/cassandra.json5", (const unsigned char[]){
#embed "../../../examples/settings/cassandra.json5" suffix(,)
  0}},
  {"settings/flink.json5", (const unsigned char[]){
#embed "../../../examples/settings/flink.json5" suffix(,)
  0}},
  {"settings/kafka.json5", (const unsigned char[]){
#embed "../../../examples/settings/kafka.json5" suffix(,)
  0}},
  {"settings/postgres-cdc.json5", (const unsigned char[]){
#embed "../../../examples/settings/postgres-cdc.json5" suffix(,)
  0}},
  {"settings/postgres.json5", (const unsigned char[]){
#embed "../../../examples/settings/postgres.json5" suffix(,)
  0}},
  {"settings/rabbitmq.json5", (const unsigned char[]){
#embed "../../../examples/settings/rabbitmq.json5" suffix(,)
  0}},
  {0, 0},
};

const orrery_example *orrery_examples(void) { return all; }
