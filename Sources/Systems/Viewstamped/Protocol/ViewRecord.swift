import Determinism
import ProtocolKit

/// The number of a view, from zero; it determines the primary.
struct ViewNumber: MemberwiseNumber, SentenceSubject {
  static let zero: ViewNumber = ViewNumber(0)

  let number: UInt64

  var description: String { "\(number)" }
  var subject: Subject { Subject("view", name: number) }
}

/// What a replica keeps on disk beside its log.
struct ViewState: Sendable {
  var view: ViewNumber = .zero
  /// The latest view whose log it has installed.
  var lastNormal: ViewNumber = .zero
  /// The crash vector: for each replica the nonce of its latest known recovery, or zero.
  var nonces: [UInt64]

  mutating func merge(_ others: [UInt64]) {
    for place in nonces.indices { nonces[place] = max(nonces[place], others[place]) }
  }
}

/// A journal record; a view and its log share one, so that a power loss keeps both or neither.
struct ViewRecord: Sendable {
  var state: ViewState?
  /// Replaces the log after its start.
  var segment: LogSegment?
}

extension ViewRecord: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    if try reader.readFlag() {
      state = ViewState(
        view: ViewNumber(try reader.readNumber()), lastNormal: ViewNumber(try reader.readNumber()),
        nonces: try reader.readList())
    }
    segment = try reader.readOptional(LogSegment.self)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(state != nil)
    if let state {
      visitor.visit(state.view.number, state.lastNormal.number, state.nonces)
    }
    visitor.visit(segment)
  }
}
