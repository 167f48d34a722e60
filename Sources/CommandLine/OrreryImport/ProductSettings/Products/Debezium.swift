import Determinism
import Text

extension RealProduct {
  /// Converts the settings of Debezium's PostgreSQL connector, and of the Kafka Connect worker that runs it, into
  /// options of Orrery's model of them.
  static let debezium: RealProduct = RealProduct(
    name: "debezium", title: "Debezium 3.6 for PostgreSQL, on Kafka Connect 4.0",
    protocols: ["derived-data"], syntax: .properties
  ) { (settings) throws(ScenarioError) in
    let connector: String = "system.options.connector."
    let kind: ProductValue = settings.read(
      "connector.class", default: "io.debezium.connector.postgresql.PostgresConnector")
    settings.set("system.options.pipeline.output", to: .text("topic"), from: kind)
    guard ["PostgresConnector", "Postgres"].contains(where: kind.text.hasSuffix) else {
      throw kind.failure(
        "cannot be \"\(kind.text)\" here: the model is of the connector for PostgreSQL",
        hint: "what it loses depends on replication slots, which other databases lack")
    }
    try settings.debeziumOffsets(below: connector)
    try settings.debeziumRecovery(below: connector)
    try settings.duration("poll.interval.ms", default: "500", to: connector + "poll_interval")
    try settings.duration(
      "snapshot.delay.ms", default: "0", atLeast: .zero, to: connector + "start_delay")
    try settings.debeziumSize("max.batch.size", default: "2048", to: connector + "max_batch_size")
    try settings.debeziumSize(
      "incremental.snapshot.chunk.size", default: "1024", to: connector + "chunk_size")
    try settings.debeziumTopic()
    settings.debeziumOmissions()
  }
}

extension Translation {
  /// The largest `max.batch.size` or `incremental.snapshot.chunk.size` that Orrery's model of Debezium accepts.
  private static let largestBatch: Int64 = 1_000

  fileprivate mutating func debeziumOffsets(below connector: String) throws(ScenarioError) {
    let flush: ProductValue = read("offset.flush.interval.ms", default: "60000")
    let (interval, least): (Nanoseconds, Nanoseconds) = (
      try flush.duration(unit: .milliseconds(1)), .milliseconds(100)
    )
    set(connector + "offset_flush_interval", to: .duration(max(interval, least)), from: flush)
    if interval < least {
      remark(on: flush, saying: "the model stores its offset every 100 ms at most")
    }
    // Duplicates that this setting would prevent must not be blamed on the others.
    let once: ProductValue = read("exactly.once.source.support", default: "disabled")
    if try once.choice(["disabled": false, "preparing": false, "enabled": true]) {
      throw once.failure(
        "cannot be enabled here: the model's connector does not write in transactions",
        hint: "set it to disabled, and disregard the duplicates")
    }
  }

  fileprivate mutating func debeziumRecovery(below connector: String) throws(ScenarioError) {
    let slot: ProductValue = read("slot.failover", default: "false")
    set(connector + "slot_failover", to: .flag(try slot.flag()), from: slot)
    if try slot.flag() {
      remark(
        on: slot, saying: "assumes that every standby has the slot, as with sync_replication_slots")
    }
    let mode: ProductValue = read("snapshot.mode", default: "initial")
    set(connector + "trust_offset", to: .flag(true), from: mode)
    switch mode.text.lowercased() {
    case "when_needed": break
    case "initial", "no_data", "never":
      remark(
        on: mode,
        saying: "where the slot is gone Debezium stops, and the model takes a new snapshot")
    case "always", "configuration_based", "custom":
      remark(on: mode, saying: "runs as when_needed")
      omit("the snapshots of snapshot.mode=\(mode.text)", from: .lost, .duplicated)
    default:
      throw mode.failure(
        "cannot be \"\(mode.text)\" here", hint: "the model has initial, no_data and when_needed")
    }
  }

  /// Copies a Debezium size such as `max.batch.size` to the simulator option at `path`, capped at the model's limit,
  /// `largestBatch`.
  ///
  /// A run's backlog stays below that limit, so a larger size would change nothing.
  fileprivate mutating func debeziumSize(
    _ name: String, default defaultText: String, to path: String
  )
    throws(ScenarioError)
  {
    let size: ProductValue = read(name, default: defaultText)
    set(path, to: .integer(min(try size.integer(), Self.largestBatch)), from: size)
  }

  /// Converts Debezium's `topic.creation.default.replication.factor` and `.partitions` into options of the simulated
  /// Kafka topic.
  ///
  /// Where one is unset or -1, the brokers' default stays.
  fileprivate mutating func debeziumTopic() throws(ScenarioError) {
    let log: String = "system.options.log."
    if let factor = read("topic.creation.default.replication.factor"), try factor.integer() != -1 {
      try kafkaReplicas(factor, below: log)
    }
    if let count = read("topic.creation.default.partitions"), try count.integer() != -1 {
      try set(log + "partitions", toCount: count, atMost: Self.mostPartitions.topic)
    }
  }

  /// The model's producer is idempotent and waits for all replicas; that of Kafka Connect need do neither.
  fileprivate mutating func debeziumOmissions() {
    let idempotence: ProductValue? =
      peek("producer.override.enable.idempotence") ?? peek("producer.enable.idempotence")
    if (try? idempotence?.flag()) != true {
      omit("retries of Kafka Connect's producer, which is not idempotent", from: .duplicated)
    }
    if let acks = peek("producer.override.acks") ?? peek("producer.acks"),
      ["0", "1"].contains(acks.text)
    {
      omit("records that only a leader had, under \(acks.name)=\(acks.text)", from: .lost)
    }
    if peek("errors.tolerance")?.text.lowercased() == "all" {
      omit("records that errors.tolerance=all skips", from: .lost)
    }
  }
}
