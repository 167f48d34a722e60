import Determinism
import ProtocolKit

/// Tells a payment from all others, however often it is asked for.
struct IdempotencyKey: Hashable, Comparable, Sendable {
  /// What the producer of the record wanted.
  let intent: Int64
  /// The attempt, where each has a key of its own: a known bug.
  let attempt: UInt64

  static func < (left: IdempotencyKey, right: IdempotencyKey) -> Bool {
    (left.intent, left.attempt) < (right.intent, right.attempt)
  }
}

/// What a consumer asks of the place where records take effect: to let one do so, unless its key or its
/// place is known already.
struct SinkRequest: Hashable, Sendable {
  /// Identifies this attempt.
  let id: RequestID
  /// What the producer of the record wanted.
  let intent: Int64
  var key: IdempotencyKey?
  /// The offset behind the record, to be remembered in the same transaction.
  var place: GroupOffset?
}

/// It has taken effect, now or before.
struct SinkReply: Hashable, Sendable {
  /// The attempt that is answered.
  let id: RequestID
}

/// A record took effect: what the books of a sink say.
struct SinkRecord: Hashable, Sendable {
  /// Who asked.
  let client: NodeID
  let request: SinkRequest
}

extension IdempotencyKey: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(intent, attempt)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(intent: try reader.readSigned(), attempt: try reader.readNumber())
  }
}

extension SinkRequest: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, intent, key)
    visitor.visit(place)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      id: try RequestID(from: &reader), intent: try reader.readSigned(),
      key: try reader.readOptional(IdempotencyKey.self),
      place: try reader.readOptional(GroupOffset.self))
  }

  var description: String { inWords.text }

  /// The record, and what the sink could recognise it by.
  var inWords: Sentence {
    let record: Sentence = "apply record \(intent: intent)"
    if let place { return "\(record) and store \(place.description) with it" }
    guard let key else { return "\(record), with no idempotency key or offset" }
    return "\(record) with idempotency key \(key.intent)-\(key.attempt)"
  }
}

extension SinkReply: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(id) }

  var description: String { "request \(id.number): done" }
}

extension SinkRecord: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(client, request)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(client: try NodeID(from: &reader), request: try SinkRequest(from: &reader))
  }
}
