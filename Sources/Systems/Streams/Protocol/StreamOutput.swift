public import Determinism
public import LogBroker
import ProtocolKit

/// An event time below which no more events are expected, in milliseconds.
struct Watermark: Hashable, Comparable, Sendable, Visitable, CustomStringConvertible {
  static let none: Watermark = Watermark(.min)
  /// The end of the input.
  static let final: Watermark = Watermark(.max)

  let time: Int64

  init(_ time: Int64) { self.time = time }

  static func < (left: Watermark, right: Watermark) -> Bool { left.time < right.time }

  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(signed: time) }

  var description: String {
    self == .none ? "no watermark" : self == .final ? "the final watermark" : "watermark \(time)"
  }
}

/// What an output is about; a later revision of it replaces the earlier ones.
enum OutputSlot: Hashable, Comparable, Sendable {
  /// The events of a key from `start` until before `end`.
  case window(start: Int64, end: Int64)
  /// Two events of a stream-stream join.
  case pair(EventRecord.ID, EventRecord.ID)
  /// An event with the version of the table that was valid at its time.
  case enrichment(EventRecord.ID)
  /// The joined rows of two tables.
  case row
  /// An event that came too late; a hopping window names its start, all others zero.
  case late(EventRecord.ID, start: Int64)

  var isLate: Bool { if case .late = self { true } else { false } }
}

/// A result or a late event, as a sink writes it to the log.
public struct StreamOutput: Hashable, Sendable {
  /// The key of its events.
  public let key: UInt64
  let slot: OutputSlot
  /// Counts up with each update of one window or row.
  public let revision: Int
  /// The events that it was made of, in ascending order.
  public let events: [EventRecord.ID]
  /// The sum of their values.
  public let sum: Int64
  /// The execution attempt that wrote it.
  public internal(set) var attempt: Int = 0
  /// The sink that wrote it, and the checkpoint whose barrier followed it.
  var subtask: Int = 0
  var checkpoint: Int = 0

  init(_ slot: OutputSlot, key: UInt64, of events: [EventRecord], revision: Int? = nil) {
    (self.slot, self.key, self.revision) = (slot, key, revision ?? events.count)
    self.events = events.map(\.id).sorted()
    sum = events.reduce(0) { $0 + $1.value }
  }

  /// Decodes a record of a job's output partitions; nil for any other.
  public init?(_ record: TopicRecord) {
    var reader = ByteReader(record.value)
    guard let output = try? StreamOutput(from: &reader), reader.isAtEnd else { return nil }
    self = output
  }

  /// The event times of its window in milliseconds; nil if it is no window's result.
  public var window: Range<Int64>? {
    if case .window(let start, let end) = slot { start..<end } else { nil }
  }

  /// What it is about, in words.
  var name: Sentence { slot.name(of: key) }

  /// Its name and content.
  var words: Sentence {
    guard !slot.isLate else { return name }
    return "\(name) (\(events.inWords))"
  }
}

extension OutputSlot {
  func name(of key: UInt64) -> Sentence {
    switch self {
    case .window(let start, let end):
      "\(Subject("window", name: "window \(start)..<\(end) of key \(key)"))"
    case .pair(let left, let right): "the join of \(left) and \(right)"
    case .enrichment(let event): "the join of \(event) with the table"
    case .row: "\(Subject("row", name: "row \(key)"))"
    case .late(let event, _): "the late \(event)"
    }
  }
}

extension [EventRecord.ID] {
  /// The first few events; a story follows all.
  var inWords: Sentence {
    let names = prefix(6).map { "\($0.partition)@\($0.offset)" }
    let more = count > 6 ? ["\(count - 6) more"] : []
    let text = (count == 1 ? "event " : "events ") + Sentence.list(names + more)
    return Sentence(isEmpty ? "no events" : text, about: map(\.subject))
  }
}

extension OutputSlot: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .window(let start, let end): visitor.visit(case: 1, start, end)
    case .pair(let left, let right): visitor.visit(case: 2, left, right)
    case .enrichment(let event): visitor.visit(case: 3, event)
    case .row: visitor.visit(case: 4)
    case .late(let event, let start): visitor.visit(case: 5, event, start)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .window(start: try reader.readSigned(), end: try reader.readSigned())
    case 2: self = .pair(try .init(from: &reader), try .init(from: &reader))
    case 3: self = .enrichment(try .init(from: &reader))
    case 4: self = .row
    case 5: self = .late(try .init(from: &reader), start: try reader.readSigned())
    default: throw reader.failure("a kind of output")
    }
  }
}

extension StreamOutput: BinaryCodable, Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, slot, events)
    visitor.visit(signed: sum)
    for count in [revision, attempt, subtask, checkpoint] { visitor.visit(count) }
  }

  /// Reads an output.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    (key, slot) = (try reader.readNumber(), try OutputSlot(from: &reader))
    (events, sum) = (try reader.readList(), try reader.readSigned())
    (revision, attempt) = (try reader.readInt(), try reader.readInt())
    (subtask, checkpoint) = (try reader.readInt(), try reader.readInt())
  }
}

extension ByteReader {
  mutating func readInt() throws(DecodingFailure) -> Int {
    guard let count = Int(exactly: try readNumber()) else { throw failure("a count") }
    return count
  }
}

extension Subject {
  /// The deployment of an attempt, which the story of a duplicate shows.
  static func attempt(_ number: Int) -> Subject { Subject("deployment", name: number) }
}
