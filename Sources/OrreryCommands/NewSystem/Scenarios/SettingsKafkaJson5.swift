// Written by scripts/embed-example.

extension ScenarioTemplate {
  static let settingsKafkaJson5: SystemTemplate.File = SystemTemplate.File(
    path: "kafka.json5",
    text: #"""
      // Can these Kafka settings lose, duplicate or reorder a record?
      //   orrery fuzz kafka.json5 --runs 20
      //   orrery fuzz 'kafka.json5?acks=1' --runs 20
      // A setting in a comment shows Kafka's default. `files` reads your own
      // configuration, and a setting written here replaces the one in a file.
      {
        orrery: 1,
        name: "kafka",
        summary: "Producers and a consumer group on three Kafka brokers.",
        settings: {
          kafka: {
            files: [], // such as "server.properties"
            // "min.insync.replicas": 1,
            // "unclean.leader.election.enable": false,
            // "log.flush.interval.messages": 9223372036854775807, // 1 is fsync
            // "replica.lag.time.max.ms": 30000,
            // "broker.session.timeout.ms": 9000,
            // "log.retention.hours": 168,
          },
          "kafka-producer": {
            files: [],
            // "acks": "all",
            // "enable.idempotence": true,
            // "max.in.flight.requests.per.connection": 5,
            // "request.timeout.ms": 30000,
            // "delivery.timeout.ms": 120000,
          },
          "kafka-consumer": {
            files: [],
            // "enable.auto.commit": true,
            // "auto.commit.interval.ms": 5000,
            // "isolation.level": "read_uncommitted",
            // "session.timeout.ms": 45000,
            // The default, "latest", skips what precedes the group's first poll, so
            // every run would report that loss.
            "auto.offset.reset": "earliest",
          },
        },
        system: {
          protocol: "log-broker",
          // The sink is where the group's consumers apply each record.
          roles: { broker: 3, controller: 3, consumer: 2, sink: 1 },
          options: {
            // Your topic, unless you set num.partitions or replication.factor.
            partitions: 3,
            replication_factor: 3,
            // Kafka has no setting for these: TCP, and its check of offset commits.
            connections: "ordered",
            consumers: {
              commit_check: "generation",
              // "counter" applies whatever it gets; "transaction" deduplicates.
              effect: "counter",
              timeout: "30s", // after which a consumer calls the sink again
            },
          },
        },
        // Two producers, and one reader that checks the partitions directly.
        clients: {
          workload: "log", count: 3, consumers: 1,
          operations: 100000, think: ["500ms", "4s"],
        },
        // One node of each role is down at a time, at most. A crash keeps the page
        // cache and a power loss does not.
        faults: {
          victims: "all",
          max_down: 1,
          crash: { every: "1m", lasts: ["2s", "60s"] },
          "power-loss": { every: "40s", lasts: ["5s", "60s"] },
          // So that power is also lost during an fsync, if you turn fsync on.
          "stalled-disk": { every: "20s", lasts: ["5s", "30s"], victims: "broker" },
          pause: { every: "1m", lasts: ["1s", "20s"] },
          partition: { every: "1m", lasts: ["5s", "60s"] },
        },
        // Faults come during chaos; quiet must outlast the longest timeout twice.
        phases: { chaos: "5m", quiet: "12m" },
        // To fail a CI job on them:
        // check: { data_loss: "fail", duplicates: "fail" },
      }

      """#)
}
