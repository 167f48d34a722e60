import Determinism
import ProtocolKit

/// What a server keeps on its disk; every change is a record, and recovery makes the same changes.
///
/// Release 1 writes all that a key holds whenever that changes. Release 2 writes only what it heard from
/// another replica; it reads the journals of both, and release 1 refuses to start from one of release 2.
struct ReplicaStore: Sendable {
  /// What a replica holds under a key, and under which name it makes versions there.
  struct Holding: Equatable, Sendable {
    var cell: Cell
    /// The name, which is new whenever there was no cell: what had been there is not known any more.
    let actor: ActorID
    /// How many versions it has made under this name.
    var made: UInt64 = 0
  }

  /// A key that is kept for a replica.
  struct HintID: Hashable, Comparable, Sendable {
    let replica: NodeID
    let key: UInt64

    static func < (left: HintID, right: HintID) -> Bool {
      (left.replica, left.key) < (right.replica, right.key)
    }
  }

  /// What is kept for a replica, and until when on the monotonic clock.
  struct Hint: Equatable, Sendable {
    var cell: Cell
    let end: LocalTime
  }

  /// A change, and a record of the journal.
  enum Change: Sendable {
    /// A key holds this from now on.
    case hold(key: UInt64, Holding)
    /// A key holds nothing any more.
    case forget(key: UInt64)
    /// This is kept for a replica from now on; nothing any more if there is no hint.
    case hint(HintID, Hint?)
    /// The writes of a user up to this one are carried out, or never will be.
    case served(UInt64, sequence: UInt64)
    /// A change of the ring is at this stage from now on.
    case enter(RingStage)
    /// Something had this time; it may be forgotten.
    case pass(HybridTime)
    /// This is promised and accepted about a key from now on.
    case accept(key: UInt64, Acceptor)
    /// A key holds this as well from now on; the name is for what it made if it held nothing.
    case merge(KeyedCell, as: ActorID)

    /// The first release that writes and reads it.
    var release: Int { if case .merge = self { 2 } else { 1 } }
  }

  /// How conflicts are settled.
  let rules: ConflictRules

  /// The keys that it has a replica of.
  private(set) var holdings = SortedMap<UInt64, Holding>()
  /// What it keeps for others.
  private(set) var hints = SortedMap<HintID, Hint>()
  /// The last write of each user that it coordinated: one that comes again comes too late.
  private(set) var served = SortedMap<UInt64, UInt64>()

  /// The latest time of anything that it ever held.
  ///
  /// A replica may still have a deletion that this one has forgotten: what is written now must be later.
  private(set) var latest: HybridTime?
  /// What it promised about keys on which replicas agree.
  private(set) var acceptors = SortedMap<UInt64, Acceptor>()
  /// How far it is with a change of the ring.
  private(set) var stage = RingStage.old

  /// Makes a change.
  mutating func apply(_ change: Change) {
    switch change {
    case .hold(let key, let holding):
      holdings[key] = holding
      if let latest = holding.cell.latest { pass(latest) }
    case .forget(let key): holdings[key] = nil
    case .hint(let id, let hint): hints[id] = hint
    case .served(let user, let sequence): served[user] = sequence
    case .enter(let stage): self.stage = stage
    case .pass(let time): pass(time)
    case .accept(let key, let acceptor): acceptors[key] = acceptor
    case .merge(let keyed, let actor):
      var holding = holdings[keyed.key] ?? Holding(cell: Cell(), actor: actor)
      holding.cell.merge(keyed.cell, by: rules)
      apply(.hold(key: keyed.key, holding))
    }
  }

  private mutating func pass(_ time: HybridTime) { latest = max(latest ?? time, time) }

  /// The changes that lead from nothing to what is here: a snapshot.
  var asChanges: [Change] {
    var changes: [Change] = [.enter(stage)]
    if let latest { changes.append(.pass(latest)) }
    changes += holdings.map { Change.hold(key: $0.key, $0.value) }
    changes += hints.map { Change.hint($0.key, $0.value) }
    changes += acceptors.map { Change.accept(key: $0.key, $0.value) }
    return changes + served.map { Change.served($0.key, sequence: $0.value) }
  }

  /// Whether something is kept for a replica of a key.
  func hasHint(of key: UInt64) -> Bool { hints.keys.contains { $0.key == key } }
}

extension ReplicaStore.Change: BinaryCodable, Visitable {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .hold(let key, let holding):
      visitor.visit(case: 1, key, holding.cell, holding.actor)
      visitor.visit(holding.made)
    case .forget(let key): visitor.visit(case: 2, key)
    case .hint(let id, let hint):
      visitor.visit(case: 3, id.replica, id.key)
      visitor.visit(hint)
    case .served(let user, let sequence): visitor.visit(case: 4, user, sequence)
    case .enter(let stage): visitor.visit(case: 5, stage.rawValue)
    case .pass(let time): visitor.visit(case: 6, time)
    case .accept(let key, let acceptor): visitor.visit(case: 7, key, acceptor)
    case .merge(let keyed, let actor): visitor.visit(case: 8, keyed, actor)
    }
  }

  /// Reads a change.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1:
      self = .hold(
        key: try reader.readNumber(),
        ReplicaStore.Holding(
          cell: try Cell(from: &reader), actor: try ActorID(from: &reader),
          made: try reader.readNumber()))
    case 2: self = .forget(key: try reader.readNumber())
    case 3:
      let id = ReplicaStore.HintID(
        replica: try NodeID(from: &reader), key: try reader.readNumber())
      self = .hint(id, try reader.readOptional(ReplicaStore.Hint.self))
    case 4: self = .served(try UInt64(from: &reader), sequence: try reader.readNumber())
    case 5:
      guard let stage = RingStage(rawValue: try reader.readNumber()) else {
        throw reader.failure("a stage of a change of the ring")
      }
      self = .enter(stage)
    case 6: self = .pass(try HybridTime(from: &reader))
    case 7: self = .accept(key: try reader.readNumber(), try Acceptor(from: &reader))
    case 8:
      let keyed = KeyedCell(key: try reader.readNumber(), cell: try Cell(from: &reader))
      self = .merge(keyed, as: try ActorID(from: &reader))
    default: throw reader.failure("a change of a replica")
    }
  }
}

extension ReplicaStore.Hint: BinaryCodable, Visitable {
  /// Shows both fields.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(cell, end.nanoseconds)
  }

  /// Reads a hint.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    cell = try Cell(from: &reader)
    end = LocalTime(nanoseconds: try reader.readSigned())
  }
}
