import Determinism
import ProtocolKit

/// One log among those that follow each other; only who made it writes to it.
struct LedgerID: MemberwiseNumber {
  let number: UInt64
}

extension LedgerID: SentenceSubject {
  var subject: Subject { Subject("ledger", name: description) }
  var description: String { "ledger \(number)" }
}

extension LedgerID {
  /// `entry 5 of ledger 2`, about both.
  func words(_ entry: EntryNumber) -> Sentence {
    let subject = Subject("ledger entry", name: "\(number)/\(entry.number)")
    return "entry \(entry.number) of \(self)\(about: subject)"
  }

  /// The same, with the value by which clients know the entry.
  func words(_ entry: Entry) -> Sentence {
    "\(words(entry.number)) (value \(Subject("value", name: entry.value)))"
  }
}

/// The place of an entry in its ledger, from zero; as an end, how many entries there are.
struct EntryNumber: MemberwiseNumber {
  let number: UInt64

  static let zero = EntryNumber(0)
}

/// What somebody wants to be kept.
struct Entry: Hashable, Sendable {
  let number: EntryNumber
  let value: Int64
  /// All entries before this one were confirmed when it was sent.
  let confirmed: EntryNumber
}

/// What a ledger is made of, as the metadata say.
struct Ledger: Hashable, Sendable {
  enum State: Hashable, Sendable {
    /// Its author writes.
    case open
    /// Somebody else finds out where it ends.
    case inRecovery
    /// It has this many entries, for ever.
    case closed(EntryNumber)
  }

  /// Entries in a row that are kept by the same bookies.
  struct Fragment: Hashable, Sendable {
    let first: EntryNumber
    let bookies: [NodeID]
  }

  let id: LedgerID
  /// One life of one client: no other author may add entries, except to save them.
  let author: UInt64
  /// Grows with every change: who wants one must know the last.
  var version: UInt64 = 0
  var state = State.open
  /// In the order of their entries, at least one.
  var fragments: [Fragment]

  /// How many entries it has, if that is certain.
  var end: EntryNumber? { if case .closed(let end) = state { end } else { nil } }

  /// Who keeps the entries to come.
  var bookies: [NodeID] { fragments.last?.bookies ?? [] }

  /// Who keeps an entry.
  func bookies(of entry: EntryNumber) -> [NodeID] {
    fragments.last { $0.first <= entry }?.bookies ?? []
  }

  /// The same after the next change.
  func changed(_ change: (inout Ledger) -> Void) -> Ledger {
    var ledger = self
    change(&ledger)
    ledger.version += 1
    return ledger
  }
}

extension Entry: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(number, value, confirmed)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      number: try EntryNumber(from: &reader), value: try reader.readSigned(),
      confirmed: try EntryNumber(from: &reader))
  }
}

extension Ledger.Fragment: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(first, bookies)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(first: try EntryNumber(from: &reader), bookies: try reader.readList())
  }
}

extension Ledger: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, author, version)
    visitor.visit(fragments)
    switch state {
    case .open: visitor.visit(case: 1)
    case .inRecovery: visitor.visit(case: 2)
    case .closed(let end): visitor.visit(case: 3, end)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    id = try LedgerID(from: &reader)
    author = try reader.readNumber()
    version = try reader.readNumber()
    fragments = try reader.readList()
    switch try reader.readByte() {
    case 1: state = .open
    case 2: state = .inRecovery
    case 3: state = .closed(try EntryNumber(from: &reader))
    default: throw reader.failure("the state of a ledger")
    }
  }
}

extension Ledger: CustomStringConvertible {
  var description: String {
    let names = Sentence.list(bookies.map(\.description))
    return switch state {
    case .open: "\(id) has the ensemble \(names) from entry \(fragments.last?.first.number ?? 0)"
    case .inRecovery: "\(id) is in recovery"
    case .closed(let end): "\(id) is closed with \(end.number, of: "entry", plural: "entries")"
    }
  }
}
