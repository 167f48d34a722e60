import Determinism
import ProtocolKit

/// What a change does to what is kept under one key; it means the same at every replica.
enum Update: Hashable, Sendable {
  /// Write the whole contents, unless a later write is there.
  case write([Int64])
  /// Put something, or nothing, in the place of what was seen.
  case replace([Dot], by: [Int64]?)
  /// Count.
  case count(Int64)
  /// Hang a letter into a text.
  case insert(Int64, at: SharedText.Place)
  /// Take a letter out of sight.
  case erase(Dot)
}

/// An update and the key that it is about.
struct KeyedUpdate: Hashable, Sendable {
  let key: UInt64
  let update: Update
}

/// What a leader made of a request: it travels to all others under its name.
struct Change: Equatable, Sendable {
  /// Its name and its time.
  let stamp: Stamp
  /// All that its maker knew: what must be applied before.
  let causes: VersionVector
  /// What it does, all at once.
  let updates: [KeyedUpdate]

  /// Its name.
  var dot: Dot { stamp.dot }
}

extension Update: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .write(try reader.readList())
    case 2:
      let seen: [Dot] = try reader.readList()
      self = .replace(seen, by: try reader.readFlag() ? try reader.readList() : nil)
    case 3: self = .count(try reader.readSigned())
    case 4: self = .insert(try reader.readSigned(), at: try SharedText.Place(from: &reader))
    case 5: self = .erase(try Dot(from: &reader))
    default: throw reader.failure("an update of a key")
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .write(let contents): visitor.visit(case: 1, contents)
    case .replace(let seen, let contents):
      visitor.visit(case: 2, seen)
      visitor.visit(contents != nil)
      if let contents { visitor.visit(contents) }
    case .count(let amount): visitor.visit(case: 3, amount)
    case .insert(let element, let place): visitor.visit(case: 4, element, place)
    case .erase(let dot): visitor.visit(case: 5, dot)
    }
  }
}

extension KeyedUpdate: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    key = try reader.readNumber()
    update = try Update(from: &reader)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, update)
  }
}

extension Change: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    stamp = try Stamp(from: &reader)
    causes = try VersionVector(from: &reader)
    updates = try reader.readList()
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(stamp, causes, updates)
  }
}

/// Changes in words.
extension Change: CustomStringConvertible {
  /// The name, and what it does to which key.
  var description: String { "\(dot) (\(summary))" }
}

extension Update: CustomStringConvertible {
  /// What it does, ending before the key.
  var description: String {
    switch self {
    case .write(let contents): "writes \(Self.words(contents)) to"
    case .replace(let seen, nil): "removes \(Self.words(tags: seen)) from"
    case .replace(let seen, let contents?):
      "puts \(Self.words(contents))\(seen.isEmpty ? "" : ", replacing \(Self.words(tags: seen)),") into"
    case .count(let amount): "adds \(amount) to"
    case .insert(let element, let place):
      """
      inserts \(element) as \(place.side) child of \
      \(place.parent == SharedText.start ? "the root" : "\(place.parent)") in
      """
    case .erase(let dot): "erases letter \(dot) of"
    }
  }

  /// The tags of siblings or set elements.
  static func words(tags: [Dot]) -> String {
    "tag\(tags.count == 1 ? "" : "s") \(Sentence.list(tags.map(\.description)))"
  }

  /// Contents; a long list is abbreviated to its end.
  static func words(_ contents: [Int64]) -> String {
    switch contents.count {
    case 0: "nothing"
    case 1: "\(contents[0])"
    case 2...6: "\(contents)"
    default:
      "[\(contents.count - 4) more, \(contents.suffix(4).map(\.description).joined(separator: ", "))]"
    }
  }
}
