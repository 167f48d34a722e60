import Determinism
import Text

extension RealProduct {
  /// Converts the settings of Kafka's brokers, controllers and topics, as in `server.properties`, into options of
  /// Orrery's model of Kafka.
  ///
  /// A topic's name for a setting, such as `retention.ms`, is an alias of the broker's, `log.retention.ms`.
  static let kafka: RealProduct = RealProduct(
    name: "kafka", title: "Apache Kafka 4.0: brokers and topics",
    protocols: ["log-broker", "derived-data", "streams"], syntax: .properties
  ) { (settings) throws(ScenarioError) in
    let isEmbedded: Bool = settings.protocolName != "log-broker"
    let log: String = isEmbedded ? "system.options.log." : "system.options."
    try settings.kafkaReplication(below: log)
    try settings.kafkaFlush(below: log)
    try settings.kafkaRetention(below: log)
    settings.assume(log + "polling", is: .text("long"))
    if !isEmbedded { return try settings.kafkaGroupCoordinator() }
    settings.assume("system.roles.reader", is: .integer(1))
    // The section `flink` compares its transaction timeout with this.
    let (name, defaultText) = Translation.kafkaLongestTransaction
    if settings.protocolName == "streams" { _ = settings.read(name, default: defaultText) }
  }
}

extension Translation {
  /// The name of the Kafka broker setting that caps a producer's transaction timeout, and its default in milliseconds.
  static let kafkaLongestTransaction: (name: String, defaultText: String) = (
    "transaction.max.timeout.ms", "900000"
  )

  fileprivate mutating func kafkaReplication(below log: String) throws(ScenarioError) {
    // A job's log has several topics, and this is the size of each input topic.
    let topic: String = protocolName == "streams" ? "system.options.job." : log
    try count("num.partitions", default: "1", to: topic + "partitions")
    let factor: ProductValue = read(
      "default.replication.factor", "replication.factor", default: "1")
    set(log + "replication_factor", to: .integer(try factor.integer()), from: factor)
    try count("min.insync.replicas", default: "1", to: log + "min_insync_replicas")
    try choice(
      "unclean.leader.election.enable", default: "false",
      meaning: ["false": "never", "true": "allowed"],
      to: log + "unclean_election")
    try duration("replica.lag.time.max.ms", default: "30000", to: log + "replica_lag")
    try duration("replica.fetch.wait.max.ms", default: "500", to: log + "fetch_wait")
    try duration("broker.session.timeout.ms", default: "9000", to: log + "session")
    try duration("broker.heartbeat.interval.ms", default: "2000", to: log + "heartbeat")
    try duration(
      "controller.quorum.election.timeout.ms", default: "1000",
      to: log + "controller_election_timeout")
    try duration(
      "leader.imbalance.check.interval.seconds", default: "300", unit: .seconds(1),
      to: log + "balance_interval")
  }

  fileprivate mutating func kafkaFlush(below log: String) throws(ScenarioError) {
    let never: String = String(Int64.max)
    let messages: ProductValue = read(
      "log.flush.interval.messages", "flush.messages", default: never)
    let count: Int64 = try messages.integer()
    set(log + "flush", to: .text(count == 1 ? "before-answer" : "in-background"), from: messages)
    if count != 1, count != .max {
      remark(on: messages, saying: "above 1, the model flushes by time only")
    }
    // Kafka looks at the age of a log only as often as its scheduler runs, and Linux writes pages back at 30 s.
    let age: ProductValue = read("log.flush.interval.ms", "flush.ms", default: never)
    let scheduler: ProductValue = read("log.flush.scheduler.interval.ms", default: never)
    let interval: Nanoseconds = max(
      try age.duration(unit: .milliseconds(1)), try scheduler.duration(unit: .milliseconds(1)))
    set(log + "flush_interval", to: .duration(min(interval, Self.writebackDelay)), from: age)
    if scheduler.isDefault, !age.isDefault {
      remark(on: age, saying: "has no effect without \(scheduler.name)")
    }
  }

  fileprivate mutating func kafkaRetention(below log: String) throws(ScenarioError) {
    let policy: ProductValue = read("log.cleanup.policy", "cleanup.policy", default: "delete")
    let (compacts, deletes): (Bool, Bool) = try policy.choice([
      "delete": (false, true), "compact": (true, false), "compact,delete": (true, true),
      "delete,compact": (true, true),
    ])
    set(log + "compaction", to: .text(compacts ? "everywhere" : "coordinators"), from: policy)
    let tombstones: ProductValue = read(
      "log.cleaner.delete.retention.ms", "delete.retention.ms", default: "86400000")
    set(
      log + "deletion_retention", to: .duration(try tombstones.duration(unit: .milliseconds(1))),
      from: tombstones)
    let ages: [(value: ProductValue?, unit: Nanoseconds)] = [
      (read("log.retention.ms", "retention.ms"), .milliseconds(1)),
      (read("log.retention.minutes"), .seconds(60)),
      (read("log.retention.hours", default: "168"), .seconds(3_600)),
    ]
    guard deletes, let age = ages.first(where: { $0.value != nil }), let value = age.value,
      value.text != "-1"
    else { return }
    // Any retention waives the checks of the whole log, so one of a day or more, which runs do not reach, stays unset.
    let retention: Nanoseconds = try value.duration(unit: age.unit)
    if retention < Self.unreachedAge {
      set(log + "retention", to: .duration(retention), from: value)
    }
  }

  fileprivate mutating func kafkaGroupCoordinator() throws(ScenarioError) {
    let group: String = "system.options.consumers."
    try duration("group.initial.rebalance.delay.ms", default: "3000", to: group + "first_delay")
    try duration(
      "offsets.retention.minutes", default: "10080", unit: .seconds(60),
      to: group + "offsets_retention")
  }
}
