import Determinism
import ProtocolKit

/// What the store should hold: a map, and an undo log to follow it back after a power loss.
struct StoreModel: Sendable {
  /// The last change of a key.
  struct Version: Sendable {
    var value: [UInt8]?
    var batch: UInt64 = 0
  }

  /// The last write of a client.
  struct Session: Sendable {
    var request: UInt64 = 0
    var batch: UInt64 = 0
  }

  private struct Undo: Sendable {
    let client: NodeID
    let session: Session
    let versions: [(key: UInt64, version: Version)]
  }

  private(set) var versions: SortedMap<UInt64, Version> = SortedMap()
  private(set) var sessions: SortedMap<NodeID, Session> = SortedMap()
  private var undo: ChunkedLog<Undo> = []

  var sequence: UInt64 { UInt64(undo.count) }

  /// The bytes of all keys that have values, and of those values.
  var liveBytes: Int { versions.values.reduce(0) { $0 + ($1.value.map { $0.count + 8 } ?? 0) } }

  mutating func apply(_ batch: [StorageMutation], id: RequestID, of client: NodeID) {
    let old = batch.map { (key: $0.key, version: versions[$0.key] ?? Version()) }
    undo.append(Undo(client: client, session: sessions[client] ?? Session(), versions: old))
    sessions[client] = Session(request: id.number, batch: sequence)
    for entry in batch { versions[entry.key] = Version(value: entry.value, batch: sequence) }
  }

  mutating func rollBack(to batch: UInt64) {
    for place in (Int(batch)..<undo.count).reversed() {
      sessions[undo[place].client] = undo[place].session
      for (key, version) in undo[place].versions { versions[key] = version }
    }
    undo.truncate(to: Int(batch))
  }

  /// The rows of a narrow range.
  func rows(in range: ClosedRange<UInt64>) -> [StorageRow] {
    range.compactMap { key in versions[key]?.value.map { StorageRow(key: key, value: $0) } }
  }

  /// All rows after a batch; O(keys + later batches).
  func rows(after batch: UInt64) -> [StorageRow] {
    var past = versions
    for place in (Int(batch)..<undo.count).reversed() {
      for (key, version) in undo[place].versions { past[key] = version }
    }
    return past.compactMap { key, version in version.value.map { StorageRow(key: key, value: $0) } }
  }

  /// The first difference between two lists of rows, in words.
  func difference(_ found: [StorageRow], from expected: [StorageRow]) -> Sentence {
    let value = { (key: UInt64, rows: [StorageRow]) in rows.first { $0.key == key }?.value }
    let keys = (found + expected).map(\.key).sorted()
    guard let key = keys.first(where: { value($0, found) != value($0, expected) }) else {
      return "the rows are out of order or repeated"
    }
    let (has, wants) = (value(key, found), value(key, expected))
    let text: Sentence =
      "key \(Subject.key(key)) is \(TaggedValue.words(has)) instead of \(TaggedValue.words(wants))"
    guard let last = versions[key], last.value == wants, last.batch > 0 else { return text }
    return text + " (\(wants == nil ? "deleted" : "written") in batch \(Subject.batch(last.batch)))"
  }
}
