import Determinism
import ProtocolKit

/// What mirrors of a queue send each other, and what others ask of them.
enum MirrorMessage: Sendable {
  /// A mirror lives.
  case sign(MirrorSign)
  /// The master says what the queue is; boxed, or its size would be that of every broker message.
  indirect case update(MirrorUpdate)
  /// Somebody wants something.
  case request(ServiceRequest<Queue>)
  /// What became of it.
  case reply(ServiceReply<Queue>)
}

/// The time of one master; a later one has a higher number.
struct Reign: Hashable, Comparable, Sendable {
  let number: UInt64
  let master: NodeID

  static func < (left: Reign, right: Reign) -> Bool {
    (left.number, left.master) < (right.number, right.master)
  }
}

/// A mirror's sign of life, with what it has.
struct MirrorSign: Hashable, Sendable {
  /// Whom it follows, itself if it is the master; nil while it looks for one.
  let master: NodeID?
  /// In whose time its copy was made.
  let reign: Reign
  /// How many commands it has.
  let end: UInt64
  /// How many of them are on its disk.
  let durable: UInt64
  /// How many others follow it.
  let followers: Int
}

/// What a master tells another broker about the queue.
struct MirrorUpdate: Sendable {
  let reign: Reign
  /// How many commands count.
  let counted: UInt64
  /// What they have made of the queue, for a mirror that does not follow yet.
  let content: QueueContent?
  /// All commands behind them.
  let pending: [QueueCommand]
}

extension MirrorMessage: ServiceMessage {
  var asReply: ServiceReply<Queue>? {
    if case .reply(let reply) = self { reply } else { nil }
  }

  /// Forty bytes, and forty more for each command and each message of the queue.
  var wireSize: Int {
    guard case .update(let update) = self else { return 40 }
    return 40 + 40 * (update.pending.count + (update.content?.count ?? 0))
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .sign(let sign): visitor.visit(case: 1, sign)
    case .update(let update): visitor.visit(case: 2, update)
    case .request(let request): visitor.visit(case: 3, request)
    case .reply(let reply): visitor.visit(case: 4, reply)
    }
  }

  var description: String {
    switch self {
    case .sign(let sign): sign.description
    case .update(let update): update.description
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    }
  }
}

extension Reign: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(number, master)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(number: try reader.readNumber(), master: try NodeID(from: &reader))
  }
}

extension MirrorSign: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(master)
    visitor.visit(reign, end, durable)
    visitor.visit(followers)
  }

  var description: String {
    "heartbeat: \(end, of: "command"), \(durable) fsynced, master \(master?.description ?? "unknown")"
  }
}

extension MirrorUpdate: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(reign, counted, content)
    visitor.visit(pending)
  }

  var description: String {
    let start =
      content.map { "full copy of \($0.count, of: "message")" }
      ?? "committed up to command \(counted)"
    guard pending.count <= 2 else { return "\(start), then \(pending.count, of: "command")" }
    return pending.isEmpty
      ? start : "\(start), then \(Sentence.list(pending.map(\.description)))"
  }
}
