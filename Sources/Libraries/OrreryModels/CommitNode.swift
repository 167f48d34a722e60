import Determinism
import OrreryExhaustion
import OrreryKit
import ProtocolKit

/// The coordinator or a participant of two-phase commit with presumed abort.
///
/// A yes and a commit are sent only once their records are synced: a node that restarts without a record aborts.
struct CommitNode: StateMachine, Hashable {
  typealias Rules = DurablePromises<CommitNode>

  /// Where a node stands, and what its journal records.
  enum Phase: UInt64, BinaryCodable, Visitable {
    case working, prepared, committed, aborted

    func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(rawValue) }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
      guard let phase = Phase(rawValue: try reader.readNumber()) else {
        throw reader.failure("a phase")
      }
      self = phase
    }
  }

  enum Message: Promising, Hashable {
    case yes, no, commit, abort

    var promise: ((Phase) -> Bool)? {
      switch self {
      case .yes: { $0 == .prepared }
      case .commit: { $0 == .committed }
      case .no, .abort: nil
      }
    }
  }

  enum Timer: UInt64 { case patience }

  static let coordinator: NodeID = NodeID(0)

  private let id: NodeID
  private let configuration: Membership
  private let commitsBeforeSync: Bool
  /// What is on the disk; an abort needs no record.
  private(set) var phase: Phase
  /// What is written and not known to be synced.
  private var pending: Phase?
  private var voters: NodeSet = NodeSet()

  init(id: NodeID, configuration: ModelInstance, recovery: Recovery) throws(RecoveryFailure) {
    (self.id, self.configuration) = (id, configuration.servers)
    commitsBeforeSync = configuration.defect != nil
    var reader: ByteReader = ByteReader(recovery.records.last?.bytes ?? [])
    pending = try? Phase(from: &reader)
    phase = pending == nil && recovery.incarnation > 0 ? .aborted : .working
  }

  mutating func start(_ effects: inout Effects<Message>) {
    if pending != nil { return effects.syncJournal() }
    if id == Self.coordinator {
      if phase == .working { effects.setTimer(Timer.patience, after: .seconds(1) as Nanoseconds) }
    } else if phase == .aborted || effects.choose(among: 2) == 1 {
      phase = .aborted
      effects.send(.no, to: Self.coordinator)
    } else {
      write(.prepared, &effects)
    }
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    guard let durable = pending.take(), phase == .working else { return }
    phase = durable
    if id == Self.coordinator { announce(.commit, &effects) } else { vote(&effects) }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    switch message {
    case .commit, .abort:
      phase = message == .commit ? .committed : .aborted
      effects.cancelTimer(Timer.patience)
    case .yes where phase != .working:
      effects.send(phase == .committed ? .commit : .abort, to: sender)
    case .yes where pending == nil:
      voters.insert(sender)
      guard voters.count == configuration.count - 1 else { return }
      write(.committed, &effects)
      if commitsBeforeSync { announce(.commit, &effects) }
    case .no where phase == .working && pending == nil: abort(&effects)
    case .yes, .no: break
    }
  }

  /// The coordinator gives up; a participant in doubt asks again.
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    if id == Self.coordinator { abort(&effects) } else { vote(&effects) }
  }

  private mutating func write(_ record: Phase, _ effects: inout Effects<Message>) {
    (pending, voters) = (record, NodeSet())
    effects.append(record)
    effects.syncJournal()
    effects.cancelTimer(Timer.patience)
  }

  private func vote(_ effects: inout Effects<Message>) {
    effects.send(.yes, to: Self.coordinator)
    effects.setTimer(Timer.patience, after: .seconds(1) as Nanoseconds)
  }

  private mutating func abort(_ effects: inout Effects<Message>) {
    (phase, voters) = (.aborted, NodeSet())
    effects.cancelTimer(Timer.patience)
    announce(.abort, &effects)
  }

  private func announce(_ decision: Message, _ effects: inout Effects<Message>) {
    for participant in configuration.others(than: id) { effects.send(decision, to: participant) }
  }
}
