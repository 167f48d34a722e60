import Determinism
import ProtocolKit
import Workloads

/// What all servers are told.
struct PercolatorConfiguration: ValidatedConfiguration {
  /// What lets a user spend more than an account holds.
  enum Overdraft: String, Hashable, Sendable, CaseIterable {
    /// Nothing.
    case none
    /// The account beside it, as long as both together do not fall below zero.
    case joint
    /// The same, and the transaction writes the other account again, so that others conflict with it.
    case jointWritten = "joint-written"
  }

  /// When a transaction is committed.
  enum Commit: String, Hashable, Sendable, CaseIterable {
    /// As soon as its primary is.
    case twoPhase = "two-phase"
    /// As soon as all its keys are locked: its user has the answer one round sooner.
    case asynchronous = "async"
  }

  /// Who gives out timestamps.
  var oracle: NodeID
  /// Who keeps the keys, each those whose turn it is.
  var shards: Membership
  /// What users keep under their keys.
  var data = DataType.accounts
  /// How many keys users have.
  var keys: UInt64 = 0
  /// What every account holds at first.
  var balance: Int64 = 0
  var overdraft = Overdraft.none
  var commit = Commit.twoPhase
  /// How many timestamps the oracle reserves at a time.
  var range: UInt64 = 100
  /// How long a coordinator waits before it asks again.
  var resend = Nanoseconds.milliseconds(10)
  /// How long a coordinator tries before it says that it does not know.
  var patience = Nanoseconds.milliseconds(200)
  /// How long a lock lives without a sign of its coordinator.
  var lockLife = Nanoseconds.milliseconds(60)
  /// How long everything is remembered.
  var retention = Nanoseconds.milliseconds(300)
  /// How wrong clocks may be, where coordinators take timestamps from them; nil where an oracle gives them out.
  var clockError: Nanoseconds?
  /// Whether the rule `serializable` is enforced even where write skew is possible.
  var requiresSerializability: Bool = false
  /// Known bugs that are switched on.
  var defects: PercolatorDefects = []

  /// Locks must outlive lost messages, and accounts that help each other come in pairs.
  var complaint: ConfigurationComplaint? {
    if lockLife < resend * 2 {
      return ConfigurationComplaint(
        "lock_life", text: "must be at least twice as long as resend",
        hint: "or every lost message ends a transaction")
    }
    if let clockError {
      // Only there shards say which timestamps would be too early.
      guard commit == .asynchronous else {
        return ConfigurationComplaint(
          "commit", text: "must be async where timestamps come from clocks",
          hint: "options: { commit: \"async\", clock_error: \"\(clockError)\" }")
      }
      // Otherwise locks would expire during the commit wait.
      guard lockLife > clockError * 4 else {
        return ConfigurationComplaint(
          "lock_life", text: "must be more than four times as long as clock_error")
      }
    }
    if overdraft != .none, keys % 2 == 1 {
      return ConfigurationComplaint(
        "overdraft", text: "needs accounts in pairs: an even number of keys")
    }
    return nil
  }

  /// Where timestamps come from, if not from the oracle.
  var clock: BoundedClock? { clockError.map { BoundedClock(error: $0) } }

  /// Who keeps a key.
  func owner(of key: Key) -> NodeID { shards.wrapping(Int(key.number)) }
}

/// A value to be written, or a deletion.
struct Mutation: Hashable, Sendable {
  let key: Key
  let value: Int64?
}

/// What an action means in keys.
extension PercolatorConfiguration {
  /// What it has to see.
  func keysSeen(by action: DatabaseAction) -> [Key] {
    switch action {
    case .readAll: (0..<keys).map { Key($0) }
    case .read(let key), .increment(let key, _): [Key(key)]
    case .write, .delete: []
    case .transfer(let source, let target, _):
      [Key(source), Key(target)]
        + (overdraft == .none || source ^ 1 == target ? [] : [Key(source ^ 1)])
    case .compareAndSet, .append, .add: Self.refuse(action)
    }
  }

  /// What its user gets to see, if it only reads.
  func contents(for action: DatabaseAction, seeing seen: SortedMap<Key, Int64>) -> [Int64] {
    let initial: Int64? =
      switch data {
      case .accounts: balance
      case .counter: 0
      case .register, .list, .set: nil
      }
    return keysSeen(by: action).compactMap { seen[$0] ?? initial }
  }

  /// What it changes, given what it saw; nil if it cannot be done.
  func changes(by action: DatabaseAction, seeing seen: SortedMap<Key, Int64>) -> [Mutation]? {
    switch action {
    case .read, .readAll: return []
    case .write(let key, let value): return [Mutation(key: Key(key), value: value)]
    case .delete(let key): return [Mutation(key: Key(key), value: nil)]
    case .increment(let key, let amount):
      return [Mutation(key: Key(key), value: (seen[Key(key)] ?? 0) + amount)]
    case .transfer(let source, let target, let amount):
      return transfer(amount, from: Key(source), to: Key(target), seeing: seen)
    case .compareAndSet, .append, .add: Self.refuse(action)
    }
  }

  private func transfer(
    _ amount: Int64, from source: Key, to target: Key, seeing seen: SortedMap<Key, Int64>
  ) -> [Mutation]? {
    func held(by key: Key) -> Int64 { seen[key] ?? balance }
    let left = held(by: source) - amount
    let changes = [
      Mutation(key: source, value: left),
      Mutation(key: target, value: held(by: target) + amount),
    ]
    let neighbour = Key(source.number ^ 1)
    if overdraft == .none { return left < 0 ? nil : changes }
    if neighbour == target { return changes }
    guard left + held(by: neighbour) >= 0 else { return nil }
    return overdraft == .joint
      ? changes : changes + [Mutation(key: neighbour, value: held(by: neighbour))]
  }

  private static func refuse(_ action: DatabaseAction) -> Never {
    preconditionFailure("scenarios whose users \(action) are refused")
  }
}
