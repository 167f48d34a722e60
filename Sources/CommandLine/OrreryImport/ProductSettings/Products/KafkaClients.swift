import Determinism
import Text

extension RealProduct {
  /// Converts the settings of Kafka's Java producer, such as `acks`, timeouts and transactions, into options of
  /// Orrery's simulated producers.
  static let kafkaProducer: RealProduct = RealProduct(
    name: "kafka-producer", title: "Apache Kafka 4.0: the Java producer", protocols: ["log-broker"],
    syntax: .properties
  ) { (settings) throws(ScenarioError) in
    try settings.kafkaAcknowledgement()
    try settings.duration("request.timeout.ms", default: "30000", to: "clients.timeout")
    try settings.duration("delivery.timeout.ms", default: "120000", to: "clients.delivery")
    try settings.duration("retry.backoff.ms", default: "100", to: "system.options.retry_backoff")
    try settings.duration(
      "metadata.max.age.ms", default: "300000", to: "system.options.metadata_max_age")
    if let id = settings.read("transactional.id") {
      settings.set("clients.transactions", to: .text("on"), from: id)
      settings.omit(Translation.kafkaLateEndOfTransaction, from: .lost)
    }
    try settings.duration(
      "transaction.timeout.ms", default: "60000", to: "system.options.transaction_timeout")
  }

  /// Converts the settings of Kafka's Java consumer for offsets, group membership and isolation into options of
  /// Orrery's simulated consumers.
  static let kafkaConsumer: RealProduct = RealProduct(
    name: "kafka-consumer", title: "Apache Kafka 4.0: the Java consumer, with the classic protocol",
    protocols: ["log-broker"], syntax: .properties
  ) { (settings) throws(ScenarioError) in
    let group: String = "system.options.consumers."
    try settings.kafkaOffsets(below: group)
    try settings.kafkaMembership(below: group)
    let isolation: ProductValue = settings.read("isolation.level", default: "read_uncommitted")
    let level: String = try isolation.choice([
      "read_uncommitted": "read-uncommitted", "read_committed": "read-committed",
    ])
    for path in [group + "isolation", "clients.isolation"] {
      settings.set(path, to: .text(level), from: isolation)
    }
  }
}

extension Translation {
  /// The model gives every transaction a new producer epoch, which Kafka does only under these conditions.
  static let kafkaLateEndOfTransaction: String =
    "a delayed EndTxn that tears a transaction (KAFKA-17754), unless brokers and clients are 4.0 or "
    + "later, with transaction.version=2"
  /// The most requests in flight of an idempotent producer in Kafka, and of any producer in the model.
  private static let mostInFlight: (idempotent: Int64, modelled: Int64) = (5, 100)
  private static let mostPollRecords: Int64 = 1_000
  /// How many heartbeats the model's consumers need within a session, because some get lost.
  private static let consumerHeartbeatsPerSession: Int64 = 3

  /// Converts a Kafka producer's `acks` and `enable.idempotence` into the simulator options `clients.acks` and
  /// `clients.idempotence`.
  ///
  /// As in Kafka, `acks` other than `all` and more than five requests in flight switch the default idempotence off, and
  /// are an error if idempotence was asked for.
  fileprivate mutating func kafkaAcknowledgement() throws(ScenarioError) {
    let acks: ProductValue = read("acks", default: "all")
    // The scenario's own words too, since both keys have the same name.
    let level: String = try acks.choice([
      "all": "all", "-1": "all", "1": "leader", "0": "none", "leader": "leader", "none": "none",
    ])
    set("clients.acks", to: .text(level), from: acks)
    let idempotence: ProductValue = read("enable.idempotence", default: "true")
    let isWanted: Bool = try idempotence.flag()
    if isWanted, level != "all", !idempotence.isDefault {
      throw idempotence.failure(
        "needs acks=all, and acks is \(acks.text)", hint: "Kafka's producer refuses this too")
    }
    let inFlight: ProductValue = read("max.in.flight.requests.per.connection", default: "5")
    try set("clients.in_flight", toCount: inFlight, atMost: Self.mostInFlight.modelled)
    var isOn: Bool = isWanted && level == "all"
    if isOn, idempotence.isDefault, try inFlight.integer() > Self.mostInFlight.idempotent {
      remark(on: inFlight, saying: "switches idempotence off, as in Kafka 3; 4.0 refuses it")
      isOn = false
    }
    set("clients.idempotence", to: .text(isOn ? "on" : "off"), from: idempotence)
  }

  fileprivate mutating func kafkaOffsets(below group: String) throws(ScenarioError) {
    let automatic: ProductValue = read("enable.auto.commit", default: "true")
    if try automatic.flag() {
      set(group + "commit", to: .text("auto"), from: automatic)
    } else if document[["system", "options", "consumers", "commit"]]?.kind
      != .string("before-processing")
    {
      // When a manual commit happens is the application's choice, which the scenario may state.
      set(group + "commit", to: .text("after-processing"), from: automatic)
    }
    try duration("auto.commit.interval.ms", default: "5000", to: group + "auto_commit_interval")
    var reset: ProductValue = read("auto.offset.reset", default: "latest")
    if reset.text.hasPrefix("by_duration:") {
      remark(on: reset, saying: "runs as earliest")
      omit("records that are older than the duration in auto.offset.reset", from: .lost)
      reset = reset.renamed(reset.name, meaning: "earliest")
    }
    // After the Java consumer's words come those of librdkafka.
    let start: String = try reset.choice([
      "latest": "latest", "earliest": "earliest", "none": "none", "largest": "latest",
      "end": "latest", "smallest": "earliest", "beginning": "earliest", "error": "none",
    ])
    set(group + "reset", to: .text(start), from: reset)
    try count(
      "max.poll.records", default: "500", atMost: Self.mostPollRecords, to: group + "poll_records")
  }

  fileprivate mutating func kafkaMembership(below group: String) throws(ScenarioError) {
    try duration("session.timeout.ms", default: "45000", to: group + "session")
    try duration("heartbeat.interval.ms", default: "3000", to: group + "heartbeat")
    try duration("max.poll.interval.ms", default: "300000", to: group + "poll_interval")
    shorten(group + "session", toFit: 1, timesInto: group + "poll_interval")
    shorten(
      group + "heartbeat", toFit: Self.consumerHeartbeatsPerSession, timesInto: group + "session")
    if let id = read("group.instance.id") {
      set(group + "membership", to: .text("static"), from: id)
    }
    // A group rebalances cooperatively only if every assignor of the list can.
    let assignors: ProductValue = read(
      "partition.assignment.strategy", default: "RangeAssignor,CooperativeStickyAssignor")
    let isCooperative: Bool = assignors.text.split(separator: ",").allSatisfy {
      $0.contains("CooperativeStickyAssignor")
    }
    set(group + "rebalancing", to: .text(isCooperative ? "cooperative" : "eager"), from: assignors)
  }
}
