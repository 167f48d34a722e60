import Determinism
import ProtocolKit

/// What a mirror writes to its journal.
enum MirrorRecord: Sendable {
  /// It has this copy of the queue, and these commands behind it.
  case copy(Reign, QueueContent, pending: [QueueCommand])
  /// It has these commands as well.
  case commands([QueueCommand])
}

extension MirrorRecord: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .copy(let reign, let content, let pending):
      visitor.visit(case: 1, reign, content)
      visitor.visit(pending)
    case .commands(let commands): visitor.visit(case: 2, commands)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1:
      self = .copy(
        try Reign(from: &reader), try QueueContent(from: &reader), pending: try reader.readList())
    case 2: self = .commands(try reader.readList())
    default: throw reader.failure("a record of a mirror")
    }
  }
}
