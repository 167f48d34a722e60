import Determinism
import Text

extension RealProduct {
  /// Converts the parameters of `postgresql.conf` into options of Orrery's model of a replicated database.
  ///
  /// All simulated servers get the same values, since each of them may become the primary.
  static let postgresql: RealProduct = RealProduct(
    name: "postgresql", title: "PostgreSQL 18", protocols: ["replication", "derived-data"],
    syntax: .conf, includes: .postgres
  ) { (settings) throws(ScenarioError) in
    let lease: Nanoseconds? = settings.databaseOption("lease").flatMap {
      try? DurationText.parseVirtual($0)
    }
    let isManaged: Bool = settings.databaseOption("election") == "quorum"
    try settings.postgresParameters(
      PostgresContext(isInPatroni: false, lease: lease, managesStandbys: isManaged))
    for name in IncludeStyle.postgresDirectives {
      guard let directive = settings.peek(name) else { continue }
      throw directive.failure(
        "is followed only in a file of PostgreSQL", hint: "add what it names to files")
    }
  }
}

/// What the conversion of PostgreSQL's parameters into simulator options must know about Patroni, the failover manager
/// that may run the servers.
struct PostgresContext {
  /// Whether the parameters are read from Patroni's YAML file and not `postgresql.conf`; if so, unset ones get their
  /// defaults later, when PostgreSQL's own settings are converted.
  let isInPatroni: Bool
  /// How long the primary's leader lock lasts without renewal, from Patroni's `ttl` or the scenario file's `lease`; nil
  /// if neither sets it.
  let lease: Nanoseconds?
  /// Whether Patroni overwrites `synchronous_standby_names`.
  let managesStandbys: Bool
}

extension Translation {
  /// How many heartbeats the simulated PostgreSQL sends within the timeout after which its primary counts a standby as
  /// lost.
  private static let heartbeatsPerTimeout: Int64 = 6

  private static let mostStandbys: Int64 = 15
  private static let shortestSilence: Nanoseconds = .milliseconds(10)

  /// The prefix of the simulated database's options in Orrery's scenario file, such as `system.options.`, to which an
  /// option's name is appended.
  var database: String { hasConnector ? "system.options.database." : "system.options." }

  private var hasConnector: Bool { protocolName == "derived-data" }

  fileprivate func databaseOption(_ name: String) -> String? {
    let path: [String] = (database + name).split(separator: ".").map(String.init)
    return if case .string(let text) = document[path]?.kind { text } else { nil }
  }

  mutating func postgresParameters(_ context: PostgresContext) throws(ScenarioError) {
    let isAsynchronous: Bool = try postgresCommit(context)
    try postgresTimeout(context)
    if !context.isInPatroni, !isAsynchronous {
      omit(
        "a commit that was read, or whose wait was cancelled, before a standby had it", from: .lost)
    }
    if let fsync = parameter("fsync", default: "on", context), try !fsync.flag() {
      throw fsync.failure(
        "cannot be off here: the model's servers always sync their log",
        hint: "a power loss can then lose or corrupt any data; set it to on to ask about the rest")
    }
    if hasConnector { return try postgresSlots(context, isAsynchronous: isAsynchronous) }
    guard let standby = parameter("hot_standby", default: "on", context) else { return }
    if try !standby.flag() {
      set("clients.reads_from", to: .text("leader"), from: standby)
    } else if document[["clients", "reads_from"]] == nil {
      // Whether it reads from standbys is the application's choice, which the scenario may state.
      set("clients.reads_from", to: .text("any"), from: standby)
    }
  }

  private mutating func parameter(
    _ name: String, default defaultText: String, _ context: PostgresContext
  ) -> ProductValue? {
    guard context.isInPatroni else { return read(name, default: defaultText) }
    return read("postgresql.parameters." + name, "bootstrap.dcs.postgresql.parameters." + name)
  }

  /// Converts PostgreSQL's `synchronous_commit` and `synchronous_standby_names` into the simulated database's rule for
  /// acknowledging commits.
  ///
  /// Returns whether commits are known to wait for no standby.
  private mutating func postgresCommit(_ context: PostgresContext) throws(ScenarioError) -> Bool {
    var wait: String? = databaseOption("synchronous_commit")
    if let commit = parameter("synchronous_commit", default: "on", context) {
      let word: String = (try? commit.flag()).map { $0 ? "on" : "off" } ?? commit.text.lowercased()
      let native: String = try ProductValue(name: commit.name, text: word, span: commit.span)
        .choice([
          "on": "on", "remote_write": "on", "remote_apply": "remote-apply", "local": "local",
          "off": "local",
        ])
      wait = wait ?? native
      set(database + "synchronous_commit", to: .text(native), from: commit)
      if word == "off" {
        remark(
          on: commit, saying: "modelled as local; PostgreSQL also loses commits in a mere crash")
        omit("commits that a crash takes under synchronous_commit=off", from: .lost)
      } else if word == "remote_write" {
        remark(
          on: commit, saying: "modelled as on; PostgreSQL loses commits if the standby fails too")
        omit("commits that a standby had not synced under remote_write", from: .lost)
      }
    }
    guard let names = parameter("synchronous_standby_names", default: "", context) else {
      return wait == "local"
    }
    let (count, hasPriorities): (Int64, Bool) = try names.synchronousStandbys()
    guard !context.managesStandbys else {
      remark(on: names, saying: "has no effect: with synchronous_mode, Patroni sets it")
      return wait == "local"
    }
    let policy: String = count == 0 ? "async" : "semi-sync"
    let applied: String = databaseOption("acknowledge") ?? policy
    set(database + "acknowledge", to: .text(policy), from: names)
    if count > 0 { postgresCopies(count, from: names) }
    if hasPriorities {
      remark(
        on: names, saying: "modelled as ANY \(count) (*): standbys have no names and no priorities")
    }
    return wait == "local" || applied == "async"
  }

  private mutating func postgresCopies(_ count: Int64, from names: ProductValue) {
    let copies: Int64 = min(count, Self.mostStandbys)
    set(database + "copies", to: .integer(copies), from: names)
    if copies < count { remark(on: names, saying: "the model's limit is \(copies) standbys") }
    require(copies + 1, of: "server", for: names)
  }

  /// Converts PostgreSQL's `wal_sender_timeout`, or Patroni's `ttl` if that is shorter, into the silence after which a
  /// simulated standby counts as lost.
  private mutating func postgresTimeout(_ context: PostgresContext) throws(ScenarioError) {
    guard let value = parameter("wal_sender_timeout", default: "60s", context) else { return }
    var timeout: Nanoseconds = try value.duration(unit: .milliseconds(1))
    if timeout > .zero, timeout < Self.shortestSilence {
      timeout = Self.shortestSilence
      remark(on: value, saying: "the model's minimum is \(DurationText.format(timeout))")
    }
    let silence: Nanoseconds =
      [timeout > .zero ? timeout : nil, context.lease].compactMap(\.self).min() ?? .seconds(60)
    set(database + "heartbeat", to: .duration(silence / Self.heartbeatsPerTimeout), from: value)
    if context.lease == nil { set(database + "lease", to: .duration(silence), from: value) }
    guard hasConnector else { return }
    set("system.options.connector.fetch_timeout", to: .duration(silence / 2), from: value)
  }

  private mutating func postgresSlots(_ context: PostgresContext, isAsynchronous: Bool)
    throws(ScenarioError)
  {
    let connector: String = "system.options.connector."
    if let slots = parameter("synchronized_standby_slots", default: "", context) {
      set(connector + "synchronized_standby_slots", to: .flag(!slots.text.isEmpty), from: slots)
      if !slots.text.isEmpty, isAsynchronous {
        remark(
          on: slots, saying: "the model's stream waits only for synchronous standbys, and none is")
      }
    }
    guard let size = parameter("max_slot_wal_keep_size", default: "-1", context) else { return }
    let most: Int64 = 1_000_000
    let records: Int64 = try size.kilobytes().map { min(max($0, 8), most) } ?? most
    set(connector + "max_slot_retained", to: .integer(records), from: size)
    if records < most { remark(on: size, saying: "the model counts 1 kB for each transaction") }
  }
}

extension ProductValue {
  /// Parses `synchronous_standby_names` into the number of standbys that a commit waits for, and whether they have
  /// priorities.
  ///
  /// The forms are `ANY k (names)`, `FIRST k (names)`, `k (names)`, and bare names, which mean `FIRST 1`.
  fileprivate func synchronousStandbys() throws(ScenarioError) -> (
    count: Int64, hasPriorities: Bool
  ) {
    if text.allSatisfy(\.isWhitespace) { return (0, false) }
    if text.wholeMatch(of: /\s*(?:"[^"]*"|[^\s,()"]+)(?:\s*,\s*(?:"[^"]*"|[^\s,()"]+))*\s*/) != nil
    {
      return (1, true)
    }
    guard let match = text.wholeMatch(of: /(?i)\s*(any|first)?\s*(\d+)\s*\(\s*\S.*\)\s*/),
      let count = Int64(match.2), count > 0
    else {
      throw failure("cannot be read", hint: "write ANY 1 (a, b), FIRST 1 (a, b) or a list of names")
    }
    return (count, match.1?.lowercased() != "any")
  }

  /// Parses a size into kilobytes, where a bare number counts megabytes; returns nil for -1, which means no limit.
  fileprivate func kilobytes() throws(ScenarioError) -> Int64? {
    if text == "-1" { return nil }
    guard let match = text.wholeMatch(of: /(\d{1,9})\s*(kB|MB|GB|TB)?/), let count = Int64(match.1)
    else { throw failure("must be -1, or a whole number of kB, MB, GB or TB") }
    let units: [Substring] = ["kB", "MB", "GB", "TB"]
    return count << (10 * (units.firstIndex(of: match.2 ?? "MB") ?? 0))
  }
}
