import Determinism
import ProtocolKit
import Workloads

/// An operation of a user on its way through a transaction, or several if others come first.
struct OpenTransaction: Sendable {
  /// What its coordinator waits for.
  enum Stage: Hashable, Sendable {
    /// The timestamp from which on it does not see what others do.
    case starting
    /// What the keys hold.
    case reading
    /// Locks on all keys that it changes.
    case locking
    /// The timestamp from which on others see what it did.
    case dating
    /// The time from which on others may see what it did, where that comes from clocks.
    case waiting(until: Timestamp)
    /// The commitment of its primary, which decides.
    case deciding(at: Timestamp)
    /// The commitments of its other keys; its user has the answer.
    case spreading(at: Timestamp)
  }

  /// What is asked, in the latest attempt of the user.
  var request: DatabaseRequest<NoToken>
  /// Who waits for the answer.
  var client: NodeID
  let since: LocalTime
  var stage = Stage.starting
  /// The question to the oracle that belongs to this stage.
  var question: RequestID
  private(set) var start = Timestamp(0)
  /// The keys whose answers are missing.
  private(set) var awaited: [Key] = []
  /// What the keys hold, where they hold anything.
  private(set) var seen = SortedMap<Key, Int64>()
  /// What it writes, the primary first.
  private(set) var changes: [Mutation] = []
  /// If it is committed as soon as all its keys are locked: the lowest timestamp for that.
  private(set) var earliest: Timestamp?
  /// What its user is told when it is committed.
  private(set) var outcome: Receipt

  init(
    _ request: DatabaseRequest<NoToken>, of client: NodeID, since: LocalTime, question: RequestID
  ) {
    self.request = request
    self.client = client
    self.since = since
    self.question = question
    outcome = Receipt(sequence: request.sequence, isDone: false)
  }

  /// What its user was told last, if that is an answer to this operation or a later one.
  var known: Receipt? {
    let receipt = seen[.receipt(of: request.user)].map { Receipt(value: $0) }
    return receipt.flatMap { $0.sequence >= request.sequence ? $0 : nil }
  }

  /// Whether it may be committed: then there is no way back but to ask the primary.
  var isDeciding: Bool {
    switch stage {
    case .starting, .reading, .dating: false
    case .locking: earliest != nil
    case .waiting, .deciding, .spreading: true
    }
  }

  /// Whether a key's "too old" says nothing of its fate: it may be committed, and only read that key.
  func survivesRefusal(of key: Key) -> Bool { isDeciding && !changes.contains { $0.key == key } }

  /// Begins to see the keys as they were at a time.
  mutating func begin(at time: Timestamp, reading keys: [Key]) {
    start = time
    (changes, earliest) = ([], nil)
    seen.removeAll()
    (stage, awaited) = (.reading, keys)
  }

  /// Begins to write; nil changes nothing but the receipt, which says that it cannot be done.
  mutating func lock(_ changes: [Mutation]?) {
    outcome = Receipt(sequence: request.sequence, isDone: changes != nil)
    self.changes =
      (changes ?? []) + [Mutation(key: .receipt(of: request.user), value: outcome.value)]
    (stage, awaited) = (.locking, self.changes.map(\.key))
  }

  /// Waits for some of its keys to be committed.
  mutating func commit(_ keys: [Key], in stage: Stage) { (self.stage, awaited) = (stage, keys) }

  /// Notes what a key holds.
  mutating func take(_ version: Version?, of key: Key) {
    guard awaited.contains(key) else { return }
    seen[key] = version?.value
  }

  /// Notes that a key may not be committed before a time.
  mutating func raise(to time: Timestamp) { earliest = max(earliest ?? time, time) }

  /// Notes that a key has answered; returns whether it was the last.
  mutating func strike(_ key: Key) -> Bool {
    guard awaited.contains(key) else { return false }
    awaited.removeAll { $0 == key }
    return awaited.isEmpty
  }
}

extension OpenTransaction {
  /// The transaction and what it waits for, in a note.
  var progress: Sentence {
    let keys = Sentence.list(awaited.map(\.description))
    return switch stage {
    case .starting: "\(request.action), which has no start timestamp"
    case .reading: "transaction \(start), with no reply to its read of \(keys)"
    case .locking: "transaction \(start), with no reply to its prewrite of \(keys)"
    case .dating: "transaction \(start), which has no commit timestamp"
    case .waiting, .deciding, .spreading: "transaction \(start), which is committing"
    }
  }
}

extension DatabaseAction {
  /// No words, with the key and the value by which histories know the action as subjects.
  var subjects: Sentence {
    var subjects = key.map { [Key($0).subject] } ?? []
    if case .write(_, let value) = self { subjects.append(Subject("value", name: value)) }
    return Sentence("", about: subjects)
  }
}
