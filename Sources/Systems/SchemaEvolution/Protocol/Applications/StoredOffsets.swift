import Determinism
import LogBroker

/// A consumer's journal record: where it resumes in each of its partitions, and the release that got there.
struct StoredOffsets: Hashable, Sendable {
  let release: Int
  var positions: [LogReader.Position]
}

extension StoredOffsets: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(release, positions)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(release: Int(clamping: try reader.readNumber()), positions: try reader.readList())
  }

  var description: String { "\(positions.map(\.offset))" }
}
