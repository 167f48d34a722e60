import Determinism
import ProtocolKit

/// Where an event is: its stream, and its version there from one.
///
/// Stream 0 records erasures; every other stream is a product.
struct EventKey: Hashable, Comparable, Sendable {
  static let erasures: Int = 0
  /// More than any stream has versions; decimal, so that row keys can be read in event logs.
  static let streamSpan: UInt64 = 1_000_000_000

  let stream: Int
  let version: Int

  /// The key as one number, in the same order.
  var number: UInt64 { UInt64(stream) * Self.streamSpan + UInt64(version) }

  static func < (left: EventKey, right: EventKey) -> Bool { left.number < right.number }
}

extension EventKey: BinaryCodable, Visitable, SentenceSubject {
  init(number: UInt64) {
    self.init(stream: Int(number / Self.streamSpan), version: Int(number % Self.streamSpan))
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      stream: Int(truncatingIfNeeded: try reader.readNumber()),
      version: Int(truncatingIfNeeded: try reader.readNumber()))
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(stream, version)
  }

  var description: String { "\(Subject.stream(stream))@\(version)" }
  var subject: Subject { Subject("event", name: description) }
  /// The event as a row of the store: stories about audits leave out how it was relayed and projected.
  var stored: Subject { Subject("stored event", name: description) }
}

extension Subject {
  static func stream(_ number: Int) -> Subject {
    Subject("stream", name: number == EventKey.erasures ? "erasures" : "product-\(number)")
  }

  static func list(_ versions: StreamVersions) -> Subject { Subject("list", name: versions) }

  static func reconciler(_ node: NodeID) -> Subject { Subject("reconciler", name: node) }

  static func customer(_ number: Int) -> Subject { Subject("customer", name: "customer \(number)") }
}

/// The latest version of each stream: how far a view has come, or what a reader has seen.
struct StreamVersions: Hashable, Sendable {
  private(set) var values: [Int]

  subscript(stream: Int) -> Int { values[stream] }

  func contains(_ key: EventKey) -> Bool { values[key.stream] >= key.version }

  func covers(_ other: StreamVersions) -> Bool { zip(values, other.values).allSatisfy(>=) }

  mutating func include(_ key: EventKey) {
    values[key.stream] = max(values[key.stream], key.version)
  }

  mutating func include(_ other: StreamVersions) { values = zip(values, other.values).map(max) }
}

extension StreamVersions: BinaryCodable, Visitable, CustomStringConvertible {
  init(streams: Int) { self.init(values: Array(repeating: 0, count: streams)) }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(values: try reader.readList(of: UInt64.self).map { Int(truncatingIfNeeded: $0) })
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(values.count)
    for value in values { visitor.visit(value) }
  }

  var description: String {
    values.enumerated().map { "\(EventKey(stream: $0, version: $1))" }.joined(separator: ", ")
  }
}
