import Determinism
import Text

extension RealProduct {
  /// Converts `cassandra.yaml`, and the options of one keyspace and table, into options of Orrery's model of Cassandra.
  static let cassandra: RealProduct = RealProduct(
    name: "cassandra", title: "Apache Cassandra 5.0: nodes, a keyspace and a table",
    protocols: ["dynamo"], syntax: .yaml
  ) { (settings) throws(ScenarioError) in
    try settings.cassandraReplication()
    try settings.cassandraCommitLog()
    try settings.cassandraTimeouts()
    try settings.cassandraHintsAndTombstones()
  }

  /// Converts the consistency levels and request timeout of Cassandra's Java driver into options of Orrery's simulated
  /// clients.
  static let cassandraDriver: RealProduct = RealProduct(
    name: "cassandra-driver", title: "Apache Cassandra's Java driver 4.18", protocols: ["dynamo"],
    syntax: .hocon, includes: .hocon
  ) { (settings) throws(ScenarioError) in
    let prefix: String = "datastax-java-driver."
    let both: ProductValue = settings.read(
      "consistency", "basic.request.consistency", prefix + "basic.request.consistency",
      default: "LOCAL_ONE")
    // An application sets these on its statements.
    try settings.cassandraLevel(settings.read("read_consistency") ?? both, isRead: true)
    try settings.cassandraLevel(settings.read("write_consistency") ?? both, isRead: false)
    let timeout: ProductValue = settings.read(
      "basic.request.timeout", prefix + "basic.request.timeout", default: "2 seconds")
    var limit: Nanoseconds = try timeout.duration(unit: .milliseconds(1))
    if limit == .zero {
      limit = Translation.cassandraHeartbeat
      settings.remark(
        on: timeout,
        saying:
          "runs as \(DurationText.format(limit)): the model's clients notice a dead node only "
          + "by their timeout")
    }
    settings.set("clients.timeout", to: .duration(limit), from: timeout)
  }
}

extension Translation {
  private static let options: String = "system.options."
  /// The interval of the driver's heartbeats, by which it notices a dead node if requests have no timeout.
  fileprivate static let cassandraHeartbeat: Nanoseconds = .seconds(30)
  /// The model's limits on the replicas of a key, and on the tokens of a node.
  private static let mostReplicas: Int64 = 31
  private static let mostTokens: Int64 = 256

  fileprivate mutating func cassandraReplication() throws(ScenarioError) {
    let factor: ProductValue = read(
      "replication_factor", "replication.replication_factor", default: "1")
    let count: Int64 = min(try factor.integer(), Self.mostReplicas)
    try set(Self.options + "replicas", toCount: factor, atMost: Self.mostReplicas)
    require(count, of: "server", for: factor)
    // They apply to requests without a level, and must not exceed the replicas.
    for name in ["read_quorum", "write_quorum"] {
      set(Self.options + name, to: .integer(count / 2 + 1), from: factor)
    }
    try self.count(
      "num_tokens", default: "16", atMost: Self.mostTokens, to: Self.options + "virtual_nodes")
    // The scenario's own word too, since both keys have the same name.
    try choice(
      "read_repair", default: "BLOCKING",
      meaning: ["BLOCKING": "blocking", "NONE": "none", "later": "later"],
      to: Self.options + "read_repair")
  }

  fileprivate mutating func cassandraCommitLog() throws(ScenarioError) {
    let mode: ProductValue = read("commitlog_sync", default: "periodic")
    let period: ProductValue = read(
      "commitlog_sync_period", "commitlog_sync_period_in_ms", default: "10000ms")
    guard try mode.choice(["periodic": true, "batch": false, "group": false]) else {
      set(Self.options + "sync_period", to: .duration(.zero), from: mode)
      if mode.text.lowercased() == "group" {
        remark(
          on: mode, saying: "runs as batch: a write waits for its fsync, but for no group window")
      }
      return
    }
    let interval: Nanoseconds = try period.duration(unit: .milliseconds(1))
    guard interval > .zero else { throw period.failure("must be above 0 with periodic syncs") }
    set(
      Self.options + "sync_period", to: .duration(interval), from: period.isDefault ? mode : period)
  }

  fileprivate mutating func cassandraTimeouts() throws(ScenarioError) {
    let write: ProductValue = read(
      "write_request_timeout", "write_request_timeout_in_ms", default: "2000ms")
    let limit: Nanoseconds = try write.duration(unit: .milliseconds(1))
    set(Self.options + "timeout", to: .duration(limit), from: write)
    // Cassandra stores a hint when the write times out; the model must do so before that.
    set(Self.options + "stand_in_after", to: .duration(limit - limit / 10), from: write)
    let reads: ProductValue = read(
      "read_request_timeout", "read_request_timeout_in_ms", default: "5000ms")
    set(
      Self.options + "read_timeout", toTimer: try reads.duration(unit: .milliseconds(1)),
      from: reads)
  }

  fileprivate mutating func cassandraHintsAndTombstones() throws(ScenarioError) {
    let enabled: ProductValue = read("hinted_handoff_enabled", default: "true")
    let window: ProductValue = read("max_hint_window", "max_hint_window_in_ms", default: "3h")
    let grace: ProductValue = read("gc_grace_seconds", default: "864000")
    let span: Nanoseconds = try window.duration(unit: .milliseconds(1))
    let age: Nanoseconds = try grace.duration(unit: .seconds(1))
    // A hint also expires after the gc_grace_seconds of its table.
    let (lifetime, source): (Nanoseconds, ProductValue) =
      try !enabled.flag() ? (.zero, enabled) : age < span ? (age, grace) : (span, window)
    set(Self.options + "hint_lifetime", to: .duration(lifetime), from: source)
    if span > .zero, span < .seconds(3_600) {
      remark(
        on: window, saying: "the model drops hints of this age; Cassandra stops storing new ones")
    }
    // Any lifetime waives the checks of deletes, so one of a day or more, which runs do not reach, stays unset.
    guard age < Self.unreachedAge else { return }
    set(Self.options + "tombstone_lifetime", to: .duration(age), from: grace)
    if document[["clients", "mix", "delete"]] == nil {
      remark(on: grace, saying: "there are tombstones only if clients.mix has a weight for delete")
    }
  }

  /// Converts a Cassandra consistency level, such as `LOCAL_QUORUM`, into whichever of the model's `one`, `quorum` and
  /// `all` waits for as many replicas.
  ///
  /// The model has one data centre.
  fileprivate mutating func cassandraLevel(_ level: ProductValue, isRead: Bool)
    throws(ScenarioError)
  {
    let written: String? = document[["system", "options", "replicas"]].map(JSON5Writer.line)
    let factor: Int = written.flatMap { Int($0) } ?? 3
    let quorum: Int = factor / 2 + 1
    let word: String = level.text.uppercased()
    guard !word.hasSuffix("SERIAL") else {
      throw level.failure(
        "cannot be \(word): lightweight transactions have no template",
        hint: "the scenario dynamo/transactions has them")
    }
    let count: Int = try level.choice([
      "ANY": 1, "ONE": 1, "LOCAL_ONE": 1, "TWO": 2, "THREE": 3, "QUORUM": quorum,
      "LOCAL_QUORUM": quorum, "EACH_QUORUM": quorum, "ALL": factor,
    ])
    try noteWhatIsNotModelled(of: level, named: word, isRead: isRead)
    let levels: [(count: Int, name: String)] = [(1, "one"), (quorum, "quorum"), (factor, "all")]
    guard count <= factor else {
      throw level.failure(
        "waits for \(count) of \(factor) replicas", hint: "raise replication_factor")
    }
    // A weaker level hides no anomaly.
    let (waits, name): (Int, String) =
      levels.first { $0.count == count } ?? levels.last { $0.count < count } ?? levels[0]
    // One setting may decide both levels, and needs one warning.
    if waits != count,
      !entries.contains(where: { $0.value?.name == level.name && $0.remark != nil })
    {
      remark(on: level, saying: "runs as \(name.uppercased()): the model has ONE, QUORUM and ALL")
    }
    set(
      isRead ? "clients.read_levels" : "clients.write_levels",
      to: .object(of: [(name, .integer(1))]), from: level)
  }

  /// The levels that rest on hints or on several data centres run as the nearest that the model has.
  private mutating func noteWhatIsNotModelled(
    of level: ProductValue, named word: String, isRead: Bool
  )
    throws(ScenarioError)
  {
    if word == "ANY" {
      guard !isRead else {
        throw level.failure("cannot be ANY for reads", hint: "use write_consistency=ANY")
      }
      remark(on: level, saying: "ANY runs as ONE: in the model a hint alone acknowledges no write")
      omit("writes at ANY of which there is only a hint", from: .lost, .stale)
    } else if word.hasPrefix("LOCAL_") {
      let cause: String =
        isRead ? "reads in another data centre" : "writes that only a failed data centre had"
      omit("\(cause), at \(word)", from: isRead ? .stale : .lost)
    }
  }
}
