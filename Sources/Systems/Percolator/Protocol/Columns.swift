import Determinism
import ProtocolKit

/// A value that was committed, or the deletion of one.
struct Version: Hashable, Sendable {
  /// From when on readers see it.
  let time: Timestamp
  let value: Int64?
}

/// What bars a key until a transaction has ended, with the value that it brings.
struct Lock: Hashable, Sendable {
  /// The transaction.
  let start: Timestamp
  /// The key that decides for all keys of the transaction.
  let primary: Key
  let value: Int64?
  /// If the transaction is committed as soon as all its keys are locked: the lowest timestamp for that.
  var earliest: Timestamp?
  /// The other keys of such a transaction; only at its primary.
  var others: [Key] = []

  /// Whether a reader may see what it brings, so that it has to wait.
  func bars(_ reader: Timestamp) -> Bool { (earliest ?? start) <= reader }
}

/// How a transaction ended.
enum Fate: Hashable, Sendable {
  /// Readers see it from then on.
  case committed(at: Timestamp)
  case rolledBack
}

/// What a shard has on its disk: locks, versions, and how transactions ended.
///
/// The columns of Percolator; a lock carries its value along, as TiKV does with short ones.
struct Columns: Sendable {
  enum Record: Sendable {
    case locked(Key, Lock)
    case ended(Key, Timestamp, Fate)
    /// No transaction from before gets a lock any more.
    case closed(Timestamp)
    /// Everything that counts, from the beginning: what was written before is superfluous.
    case rewritten([Record])
    /// A version, and how far back the others are gone; only in what was written again.
    case version(Key, Version)
    case collected(Timestamp)
  }

  private(set) var locks = SortedMap<Key, Lock>()
  private var versions = SortedMap<Key, [Version]>()
  private var fates = SortedMap<Key, SortedMap<Timestamp, Fate>>()
  /// From when on transactions get locks and see everything.
  private(set) var horizon = Timestamp(0)
  /// From when on it is remembered how transactions ended.
  private(set) var memory = Timestamp(0)
  /// Known bugs that are switched on.
  let defects: PercolatorDefects

  init(defects: PercolatorDefects) { self.defects = defects }

  /// What readers see of a key at a time; nil if nothing was ever written before.
  func version(of key: Key, at time: Timestamp) -> Version? {
    versions[key]?.last { $0.time <= time }
  }

  /// How a transaction ended at a key, if it did.
  func fate(of transaction: Timestamp, at key: Key) -> Fate? { fates[key]?[transaction] }

  /// Whether something was committed that a transaction cannot see.
  func hasVersion(of key: Key, after start: Timestamp) -> Bool {
    versions[key]?.last.map { $0.time > start } ?? false
  }

  /// Records that make these columns.
  var records: [Record] {
    let versions = versions.flatMap { key, versions in versions.map { Record.version(key, $0) } }
    let ends = fates.flatMap { key, fates in fates.map { Record.ended(key, $0.key, $0.value) } }
    return [.closed(horizon), .collected(memory)] + versions + ends
      + locks.map { .locked($0.key, $0.value) }
  }

  /// The name of a part in which they differ from others; nil if there is none.
  func difference(from other: Columns) -> String? {
    if locks != other.locks { return "locks" }
    if versions != other.versions { return "versions" }
    let ends = [self, other].map { $0.fates.filter { !$0.value.isEmpty } }
    guard ends[0].elementsEqual(ends[1], by: { $0.key == $1.key && $0.value == $1.value }) else {
      return "transaction records"
    }
    return horizon == other.horizon && memory == other.memory ? nil : "safe points"
  }

  /// Forgets the versions that no transaction sees from a time on, and how older transactions ended.
  private mutating func collect(before time: Timestamp) {
    memory = time
    for key in versions.keys {
      let first = versions[key]?.lastIndex { $0.time <= time } ?? 0
      versions[key]?.removeFirst(first)
    }
    for key in fates.keys {
      while let oldest = fates[key]?.keys.first, oldest < time { fates[key]?[oldest] = nil }
    }
  }

  mutating func apply(_ record: Record) {
    switch record {
    case .closed(let time): horizon = time
    case .collected(let time): collect(before: time)
    case .version(let key, let version): versions[key, default: []].append(version)
    case .rewritten(let records):
      self = Columns(defects: defects)
      for record in records { apply(record) }
    case .locked(let key, let lock): locks[key] = lock
    case .ended(let key, let transaction, let fate):
      if let lock = locks[key], lock.start == transaction {
        if case .committed(let time) = fate {
          versions[key, default: []].append(Version(time: time, value: lock.value))
        }
        locks[key] = nil
      }
      if fate == .rolledBack, defects.contains(.noRollbackRecord) { return }
      fates[key, default: SortedMap()][transaction] = fate
    }
  }
}

extension Columns.Record: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .locked(let key, let lock): visitor.visit(case: 1, key, lock)
    case .ended(let key, let transaction, let fate): visitor.visit(case: 2, key, transaction, fate)
    case .closed(let time): visitor.visit(case: 3, time)
    case .collected(let time): visitor.visit(case: 4, time)
    case .version(let key, let version): visitor.visit(case: 5, key, version)
    case .rewritten(let records): visitor.visit(case: 6, records)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .locked(try Key(from: &reader), try Lock(from: &reader))
    case 2:
      self = .ended(
        try Key(from: &reader), try Timestamp(from: &reader), try Fate(from: &reader))
    case 3: self = .closed(try Timestamp(from: &reader))
    case 4: self = .collected(try Timestamp(from: &reader))
    case 5: self = .version(try Key(from: &reader), try Version(from: &reader))
    case 6: self = .rewritten(try reader.readList())
    default: throw reader.failure("a record of a shard")
    }
  }
}

extension Version: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(time, value)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(time: try Timestamp(from: &reader), value: try reader.readOptional(Int64.self))
  }
}

extension Lock: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(start, primary, value)
    visitor.visit(earliest, others)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      start: try Timestamp(from: &reader), primary: try Key(from: &reader),
      value: try reader.readOptional(Int64.self),
      earliest: try reader.readOptional(Timestamp.self), others: try reader.readList())
  }
}

extension Fate: BinaryCodable, Visitable, CustomStringConvertible {
  private var time: Timestamp? {
    if case .committed(let time) = self { time } else { nil }
  }

  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(time) }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self = try reader.readOptional(Timestamp.self).map { .committed(at: $0) } ?? .rolledBack
  }

  var description: String { time.map { "committed at \($0)" } ?? "rolled back" }
}
