import Determinism
import LogBroker
import ProtocolKit
import Replication

/// What travels in a cluster of a database, a log and the application.
enum ShopMessage: LogHostMessage, DatabaseCarrier {
  /// What nodes tell the rules.
  enum Observation: Sendable, LogCarrier, DatabaseCarrier {
    case database(ReplicatedDatabase.Message.Observation)
    case log(ReplicatedLog.Message.Observation)
    /// An injected bit flip has left this payload of an event in a relay.
    case flipped(EventKey, payload: [Int64])
    /// The tamperer tries to write these rows.
    case tampering([DatabaseRow])
    case audited(AuditVerdict)
    case rebuilding
    /// A projector asks this of its disk.
    case journal(JournalRequest, end: JournalPosition)
    /// A reconciler has acted on a list, and now runs these jobs.
    case reconciled(StreamVersions, jobs: [EventKey])

    var log: ReplicatedLog.Message.Observation? {
      if case .log(let observation) = self { observation } else { nil }
    }

    var database: ReplicatedDatabase.Message.Observation? {
      if case .database(let observation) = self { observation } else { nil }
    }
  }

  case database(ReplicatedDatabase.Message)
  case log(ReplicatedLog.Message)
  /// The words of a `ShopCommand`, with the client's checksum.
  case command(Checksummed)
  case answer(sequence: Int, EventKey, ShopEvent.Kind)
  /// A request for a whole view that is at least this recent.
  case query(RequestID, floor: StreamVersions)
  /// The view; nil if it is behind the floor.
  case view(RequestID, ReadModel?)

  var log: ReplicatedLog.Message? { if case .log(let message) = self { message } else { nil } }

  var database: ReplicatedDatabase.Message? {
    if case .database(let message) = self { message } else { nil }
  }

  var wireSize: Int {
    switch self {
    case .database(let message): message.wireSize
    case .log(let message): message.wireSize
    case .command, .answer, .query: 64
    case .view(_, let model): 64 + 32 * (model?.rows.count ?? 0)
    }
  }

  var description: String {
    switch self {
    case .database(let message): message.description(naming: StoreTable.name)
    case .log(let message): message.description
    case .command(let frame):
      ShopCommand(words: frame.payload, of: NodeID(0)).map {
        "command \($0.key.sequence): \($0)" + (frame.isIntact ? "" : " (wrong checksum)")
      } ?? "a malformed command"
    case .answer(let sequence, let event, let kind): "answer \(sequence): \(kind), as \(event)"
    case .query(let id, let floor): "query \(id.number), at least \(floor)"
    case .view(let id, let model):
      "view \(id.number): "
        + (model.map { "\($0.rows.count, of: "row") at \($0.versions)" } ?? "behind")
    }
  }

  /// A command with a flipped bit; damage leaves nothing readable of any other message.
  func corrupted(_ draw: Draw) -> ShopMessage? {
    guard case .command(var frame) = self else { return nil }
    frame.flipBit(draw)
    return .command(frame)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .database(let message): visitor.visit(case: 1, message)
    case .log(let message): visitor.visit(case: 2, message)
    case .command(let frame): visitor.visit(case: 3, frame.words)
    case .answer(let sequence, let event, let kind):
      visitor.visit(case: 4, sequence)
      visitor.visit(event, kind.rawValue)
    case .query(let id, let floor): visitor.visit(case: 5, id, floor)
    case .view(let id, let model): visitor.visit(case: 6, id, model)
    }
  }
}
