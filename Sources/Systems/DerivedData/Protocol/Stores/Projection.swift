import Determinism
import ProtocolKit

/// What a store serves: the rows, and the structure that it maintains incrementally beside them.
struct Projection: Equatable, Sendable {
  /// Values have a search term, and keys a group: their remainder by this.
  static let buckets: UInt64 = 3

  let kind: StoreKind
  private let defects: DerivedDataDefects
  /// Deleted rows stay, so that their versions keep replayed events out.
  private(set) var rows: SortedMap<UInt64, RowVersion> = SortedMap()
  /// An index has the keys of each term, in order; an aggregate the count and the sum of each group.
  private var derived: [[Int64]]

  init(_ kind: StoreKind, defects: DerivedDataDefects, rows: [RowVersion] = []) {
    (self.kind, self.defects) = (kind, defects)
    derived = Array(repeating: kind == .aggregate ? [0, 0] : [], count: Int(Self.buckets))
    for row in rows { set(row) }
  }

  subscript(key: UInt64) -> RowVersion { rows[key] ?? RowVersion(key, version: 0, value: nil) }

  /// The result of the query that goes with a key: a search for its bucket as a term, or its group's totals.
  func result(for key: UInt64) -> [Int64] { derived[Self.bucket(key)] }

  mutating func set(_ row: RowVersion) {
    let old = rows[row.key]?.value
    rows[row.key] = row
    guard old != row.value else { return }
    let key = Int64(row.key)
    switch kind {
    case .index:
      if let old, !defects.contains(.stalePosting) {
        derived[Self.bucket(UInt64(old))].removeAll { $0 == key }
      }
      guard let term = row.value.map({ Self.bucket(UInt64($0)) }), !derived[term].contains(key)
      else { return }
      derived[term].insert(key, at: derived[term].count { $0 < key })
    case .aggregate:
      let group = Self.bucket(row.key)
      derived[group][0] += (row.value == nil ? 0 : 1) - (old == nil ? 0 : 1)
      derived[group][1] += (row.value ?? 0) - (old ?? 0)
    case .cache: break
    }
  }

  /// What an index holds for a key after a change of its row from `old`; nothing for other stores.
  func postings(after old: RowVersion) -> Sentence {
    guard kind == .index else { return "" }
    let terms = derived.indices.filter { derived[$0].contains(Int64(old.key)) }
    let list = Sentence.list(terms.map(\.description))
    let own = rows[old.key]?.value.map {
      "its value has index term \(UInt64($0) % Self.buckets), and "
    }
    let left = old.value.map { [Subject.posting(of: old.key, under: UInt64($0) % Self.buckets)] }
    return Sentence(
      """
      ; \(own ?? "")the key is posted under \
      \(terms.isEmpty ? "no term" : terms.count == 1 ? "term \(list)" : "terms \(list)")
      """, about: left ?? [])
  }

  private static func bucket(_ number: UInt64) -> Int { Int(number % buckets) }
}
