import Determinism
import ProtocolKit

/// The time of one leader, numbered from one; the log of each later one may fork from those before.
struct Epoch: MemberwiseNumber {
  let number: UInt64

  /// Before the first leader.
  static let zero = Epoch(0)
}

extension Epoch: SentenceSubject {
  var subject: Subject { Subject("epoch", name: number) }
  /// The moment at which its leader takes office, which stories of a loss show.
  var takeover: Subject { Subject("takeover", name: number) }
  var description: String { "\(number)" }
}

/// A place in a log: how many records there are up to it.
struct LogPosition: MemberwiseNumber {
  let number: UInt64

  /// Before the first record.
  static let start = LogPosition(0)
}

extension LogPosition: CustomStringConvertible {
  var description: String { "\(number)" }
}

/// A record by its place and the epoch in which it was written, which no two records share.
///
/// PostgreSQL has timelines for epochs, and log sequence numbers for positions.
struct LogPlace: Hashable, Comparable, Sendable {
  let epoch: Epoch
  let position: LogPosition

  /// Before the first record.
  static let start = LogPlace(epoch: .zero, position: .start)

  /// Whether one place is behind another for a replica that has followed all leaders up to the later one.
  static func < (left: LogPlace, right: LogPlace) -> Bool {
    (left.epoch, left.position) < (right.epoch, right.position)
  }
}

extension LogPlace: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, position)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(epoch: try Epoch(from: &reader), position: try LogPosition(from: &reader))
  }
}

extension LogPlace: SentenceSubject {
  var subject: Subject { Subject("LSN", name: description) }
  var description: String { "LSN \(position) of epoch \(epoch.number)" }
}

/// Where in a log an epoch begins.
struct EpochStart: Hashable, Sendable {
  let epoch: Epoch
  let position: LogPosition
}

extension EpochStart: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, position)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(epoch: try Epoch(from: &reader), position: try LogPosition(from: &reader))
  }
}
