import Determinism

/// A key with its value; the version counts the writes to the key.
struct Row: Hashable, Sendable {
  let key: Int
  let value: Int
  let version: Int
}

/// A client's latest write to one slot; it moves with the slot, so that a retry is recognised anywhere.
struct Session: Hashable, Sendable {
  let slot: Int
  let client: Int
  let sequence: Int
  let outcome: Outcome

  static func id(slot: Int, client: Int) -> Int { slot << 16 | client }
  var id: Int { Self.id(slot: slot, client: client) }
}

/// An index entry, or its tombstone: whether this version of a row has the term.
struct Posting: Hashable, Sendable {
  let term: Int
  let row: Row
  let isLive: Bool

  static func id(term: Int, key: Int) -> Int { term << 32 | key }
  static func ids(of term: Int) -> Range<Int> {
    id(term: term, key: 0)..<id(term: term + 1, key: 0)
  }
  var id: Int { Self.id(term: term, key: row.key) }
}

/// All that belongs to some slots, each list in the order of its identifiers.
struct SlotData: Hashable, Sendable {
  var rows: [Row] = []
  var sessions: [Session] = []
  /// Entries of the global index, which belong to the slot of their term.
  var postings: [Posting] = []
  /// Updates that the global index has not acknowledged, which belong to the slot of their row.
  var outbox: [Posting] = []
}

/// The slots that one map moves from one group to another.
struct Migration: Hashable, Sendable {
  let epoch: Int
  let source: Int
  let destination: Int
  let slots: SlotSet

  var words: Sentence {
    """
    \(slots) from \(Subject.group(source)) to \(Subject.group(destination)) \
    (\(Subject.map(epoch)))
    """
  }
}

/// A migration with its frozen data.
struct Transfer: Hashable, Sendable {
  let migration: Migration
  let data: SlotData
}

extension Row: Visitable, BinaryCodable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, value)
    visitor.visit(version)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    try self.init(key: reader.readInt(), value: reader.readInt(), version: reader.readInt())
  }

  var description: String { "k\(key) = \(value) (version \(version))" }
}

extension Session: Visitable, BinaryCodable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(slot, client)
    visitor.visit(sequence)
    visitor.visit(outcome)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    try self.init(
      slot: reader.readInt(), client: reader.readInt(), sequence: reader.readInt(),
      outcome: Outcome(from: &reader))
  }

  var description: String { "session of client \(client) in slot \(slot) (sequence \(sequence))" }
}

extension Posting: Visitable, BinaryCodable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(term)
    visitor.visit(row, isLive)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    try self.init(term: reader.readInt(), row: Row(from: &reader), isLive: reader.readFlag())
  }

  var description: String { "\(isLive ? "entry" : "tombstone") of search term \(term) for \(row)" }
}

extension SlotData: Visitable, BinaryCodable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(rows, sessions)
    visitor.visit(postings, outbox)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    try self.init(
      rows: reader.readList(), sessions: reader.readList(), postings: reader.readList(),
      outbox: reader.readList())
  }
}

extension Migration: Visitable, BinaryCodable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, source)
    visitor.visit(destination)
    visitor.visit(slots)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    try self.init(
      epoch: reader.readInt(), source: reader.readInt(), destination: reader.readInt(),
      slots: SlotSet(from: &reader))
  }
}

extension Transfer: Visitable, BinaryCodable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(migration, data)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    try self.init(migration: Migration(from: &reader), data: SlotData(from: &reader))
  }
}
