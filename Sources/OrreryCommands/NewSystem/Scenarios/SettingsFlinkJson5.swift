// Written by scripts/embed-example.

extension ScenarioTemplate {
  static let settingsFlinkJson5: SystemTemplate.File = SystemTemplate.File(
    path: "flink.json5",
    text: #"""
      // Can this Flink job's Kafka sink lose or duplicate output?
      //   orrery fuzz flink.json5 --runs 20
      //   orrery fuzz 'flink.json5?sink.delivery-guarantee=at-least-once' --runs 20
      // A setting in a comment shows the product's default. `files` reads your own
      // configuration, and a setting written here replaces the one in a file.
      {
        orrery: 1,
        name: "flink",
        summary: "A Flink job sums windows of one Kafka topic into another.",
        settings: {
          flink: {
            files: [], // such as "config.yaml" or "flink-conf.yaml"
            // Or "at-least-once", the default in SQL; or "none", that of KafkaSink.
            "sink.delivery-guarantee": "exactly-once",
            // The sink's default is an hour, which brokers refuse by default.
            "transaction.timeout.ms": 900000,
            // "execution.checkpointing.timeout": "10 min",
            // "heartbeat.interval": "10 s",
            // "heartbeat.timeout": "50 s",
            // "restart-strategy.type": "exponential-delay",
            // "parallelism.default": 1,
            // "taskmanager.numberOfTaskSlots": 1,
          },
          kafka: {
            files: [], // such as "server.properties"
            // "transaction.max.timeout.ms": 900000,
            // "num.partitions": 1,
            // "unclean.leader.election.enable": false,
            // "log.flush.interval.messages": 9223372036854775807, // 1 is fsync
          },
        },
        system: {
          protocol: "streams",
          // The coordinator is the JobManager, with high availability: it recovers
          // the last checkpoint. Workers are TaskManagers; a spare one takes over.
          // Orrery adds a role `reader`, which only checks the input topic.
          roles: { broker: 3, controller: 3, coordinator: 1, worker: 1 },
          options: {
            // Unless you set execution.checkpointing.interval. By default Flink takes
            // no checkpoints, and promises nothing.
            runtime: { checkpoint_interval: "1m" },
            // Your topics, unless you set replication.factor or min.insync.replicas.
            // With Kafka's defaults, 1 and 1, a power loss loses records.
            log: { replication_factor: 3, min_insync_replicas: 2 },
            job: { operator: "tumbling", size: "20s", max_out_of_orderness: "5s" },
          },
        },
        clients: { workload: "events", count: 1, think: ["1s", "5s"], delay: "2s" },
        // One node of each role is down at a time, at most. A crash keeps the page
        // cache and a power loss does not.
        faults: {
          victims: "all",
          max_down: 1,
          crash: { every: "3m", lasts: ["5s", "2m"] },
          "power-loss": { every: "4m", lasts: ["5s", "2m"] },
          // So that power is also lost during an fsync, if you turn fsync on.
          "stalled-disk": { every: "1m", lasts: ["5s", "30s"], victims: "broker" },
          pause: { every: "5m", lasts: ["1s", "90s"] },
          partition: { every: "5m", lasts: ["5s", "2m"] },
          // The worst moment for an outage: between a checkpoint and its commit.
          // `down` is how long your job may stay down.
          "aimed-crash": {
            every: "5m", lasts: ["2m", "5m"], victims: "worker",
            after: "checkpoint-acknowledged", probability: 0.3, down: ["10s", "40m"],
          },
        },
        // Faults come during chaos; in quiet the job catches up and drains.
        phases: { chaos: "45m", quiet: "15m" },
        // To fail a CI job on them:
        // check: { data_loss: "fail", duplicates: "fail" },
      }

      """#)
}
