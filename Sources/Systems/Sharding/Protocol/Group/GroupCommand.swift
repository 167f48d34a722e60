import Determinism

/// A client's write, or its compare-and-set if it expects a value; zero stands for no row.
struct Write: Hashable, Sendable {
  let client: Int
  let sequence: Int
  let key: Int
  let value: Int
  let expected: Int?
}

/// Where a group stands in the sequence of maps and in its migrations.
struct Ownership: Hashable, Sendable {
  var map: ShardMap = ShardMap()
  var serving: SlotSet = SlotSet()
  /// Slots that the map gives to the group, whose data has not arrived.
  var incoming: [Migration] = []
  /// Frozen data that its destination has not acknowledged.
  var outgoing: [Transfer] = []
}

/// An entry of a shard group's log.
enum GroupCommand: Hashable, Sendable {
  case write(Write)
  /// Take the next map: freeze the slots that leave, and await those that come.
  case adopt(ShardMap)
  /// At the destination: take the data and serve it.
  indirect case install(Transfer)
  /// At the source: delete the frozen data.
  indirect case release(Migration)
  /// At the owner of a term: update the global index.
  case index(Posting)
  /// At the owner of a row: the global index has the update.
  case indexed(Posting)
  /// The whole state, in a snapshot.
  indirect case restore(Ownership, SlotData)
}

extension GroupCommand: Visitable, BinaryCodable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .write(let write): visitor.visit(case: 1, write)
    case .adopt(let map): visitor.visit(case: 2, map)
    case .install(let transfer): visitor.visit(case: 3, transfer)
    case .release(let migration): visitor.visit(case: 4, migration)
    case .index(let posting): visitor.visit(case: 5, posting)
    case .indexed(let posting): visitor.visit(case: 6, posting)
    case .restore(let ownership, let data): visitor.visit(case: 7, ownership, data)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .write(try Write(from: &reader))
    case 2: self = .adopt(try ShardMap(from: &reader))
    case 3: self = .install(try Transfer(from: &reader))
    case 4: self = .release(try Migration(from: &reader))
    case 5: self = .index(try Posting(from: &reader))
    case 6: self = .indexed(try Posting(from: &reader))
    case 7: self = .restore(try Ownership(from: &reader), try SlotData(from: &reader))
    default: throw reader.failure("a command of a shard group")
    }
  }

  var description: String {
    switch self {
    case .write(let write):
      write.expected.map { "cas k\(write.key) \($0 == 0 ? "nil" : "\($0)") -> \(write.value)" }
        ?? "write k\(write.key) = \(write.value)"
    case .adopt(let map): "adopt \(map)"
    case .install(let transfer): "install \(transfer.migration.words)"
    case .release(let migration): "release \(migration.words)"
    case .index(let posting): "index the \(posting)"
    case .indexed(let posting): "dequeue the \(posting)"
    case .restore(let ownership, _): "restore the state at map \(ownership.map.epoch)"
    }
  }
}

extension Write: Visitable, BinaryCodable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(client, sequence)
    visitor.visit(key, value)
    visitor.visit(expected != nil)
    if let expected { visitor.visit(expected) }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    (client, sequence) = (try reader.readInt(), try reader.readInt())
    (key, value) = (try reader.readInt(), try reader.readInt())
    expected = try reader.readFlag() ? try reader.readInt() : nil
  }
}

extension Ownership: Visitable, BinaryCodable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(map, serving, incoming)
    visitor.visit(outgoing)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    try self.init(
      map: ShardMap(from: &reader), serving: SlotSet(from: &reader), incoming: reader.readList(),
      outgoing: reader.readList())
  }
}
