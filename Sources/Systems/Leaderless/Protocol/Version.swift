import Determinism
import ProtocolKit

/// What somebody wrote under a key, or that it was deleted.
struct Version: Hashable, Sendable {
  /// Its name, which no other version has.
  let dot: Dot
  /// When it was written, as far as a clock can tell.
  let time: HybridTime
  /// The value of a register, or all elements of a set; nothing if this is a deletion.
  let contents: [Int64]

  /// Whether it wins over another one where the last write wins: the same for every replica.
  ///
  /// Of equal times the greater dot wins: any order will do if it does not depend on arrival.
  func isLater(than other: Version) -> Bool { (other.time, other.dot) < (time, dot) }
}

extension Version: BinaryCodable, Visitable {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(dot, time, contents)
  }

  /// Reads a version.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    dot = try Dot(from: &reader)
    time = try HybridTime(from: &reader)
    contents = try reader.readList()
  }
}

extension Version: CustomStringConvertible {
  /// The value; a large set is abbreviated.
  var description: String {
    switch contents.count {
    case 0: "tombstone"
    case 1: "\(contents[0])"
    case 2...4: "\(contents)"
    default: "[\(contents.count) elements, up to \(contents[contents.count - 1])]"
    }
  }
}
