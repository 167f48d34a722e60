import Determinism

/// The number of a leader's period; zero is before the first.
struct ZabEpoch: MemberwiseNumber, SentenceSubject {
  static let zero: ZabEpoch = ZabEpoch(0)

  let number: UInt64

  var description: String { String(number) }
  var subject: Subject { Subject("epoch", name: self) }
}

/// The identifier of a transaction: its leader's epoch, and a counter from one within that epoch.
struct Zxid: Hashable, Comparable, Sendable, SentenceSubject {
  /// The end of the empty history.
  static let zero: Zxid = Zxid(epoch: .zero, counter: 0)

  let epoch: ZabEpoch
  let counter: UInt64

  static func < (left: Zxid, right: Zxid) -> Bool {
    (left.epoch, left.counter) < (right.epoch, right.counter)
  }

  var description: String { "\(epoch):\(counter)" }
  var subject: Subject { Subject("zxid", name: self) }
}

extension Zxid: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, counter)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(epoch: try ZabEpoch(from: &reader), counter: try reader.readNumber())
  }
}

/// How recent a history is: `currentEpoch` decides first, then the last zxid.
struct ZabRecency: Hashable, Comparable, Sendable, Visitable {
  let epoch: ZabEpoch
  let last: Zxid

  static func < (left: ZabRecency, right: ZabRecency) -> Bool {
    (left.epoch, left.last) < (right.epoch, right.last)
  }

  var words: Sentence { "currentEpoch \(epoch), last zxid \(last)" }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, last)
  }
}
