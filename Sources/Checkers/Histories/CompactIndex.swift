/// Finds numbered entries by 64-bit keys that the entries themselves hold.
///
/// Open addressing without removal. A slot has half of its key's hash, so that a search hardly ever
/// looks at another entry than the one it finds; `isMeant` tells whether an entry has the key.
@usableFromInline
package struct CompactIndex: Sendable {
  /// Below the hash the number of an entry plus one; zero where the slot is vacant.
  @usableFromInline var slots: ContiguousArray<UInt64>
  private var count: Int = 0

  /// Creates an index that takes so many entries before it grows.
  package init(entries: Int = 0) {
    slots = ContiguousArray(repeating: 0, count: 16 + entries + entries / 2)
  }

  /// The entry with a key.
  @inlinable
  package func entry(for key: UInt64, isMeant: (Int) -> Bool) -> Int? {
    let content = slots[slot(for: Self.hash(key), isMeant: isMeant)]
    return content == 0 ? nil : Int(content & 0xffff_ffff) - 1
  }

  /// Enters an entry, in place of the one that has its key so far.
  package mutating func enter(_ entry: Int, for key: UInt64, replacing earlier: Int? = nil) {
    if 4 * count >= 3 * slots.count {
      let old = slots
      slots = ContiguousArray(repeating: 0, count: 2 * old.count)
      for content in old where content != 0 {
        slots[slot(for: content >> 32) { _ in false }] = content
      }
    }
    let hash = Self.hash(key)
    slots[slot(for: hash) { $0 == earlier }] = hash << 32 | UInt64(UInt32(entry + 1))
    if earlier == nil { count += 1 }
  }

  /// The upper half of MurmurHash3's finaliser.
  @inlinable
  static func hash(_ key: UInt64) -> UInt64 {
    let bits = (key ^ key >> 33) &* 0xff51_afd7_ed55_8ccd
    return ((bits ^ bits >> 33) &* 0xc4ce_b9fe_1a85_ec53) >> 32
  }

  /// Where an entry is, or else belongs.
  @inlinable
  func slot(for hash: UInt64, isMeant: (Int) -> Bool) -> Int {
    var slot = Int((hash &* UInt64(slots.count)) >> 32)
    while slots[slot] != 0 {
      if slots[slot] >> 32 == hash, isMeant(Int(slots[slot] & 0xffff_ffff) - 1) { break }
      slot = slot + 1 == slots.count ? 0 : slot + 1
    }
    return slot
  }
}

/// Distinct whole numbers, numbered in order of arrival; smaller and quicker than `Numbering<Value>`.
struct IntegerNumbering: Sendable {
  private(set) var integers: ContiguousArray<Int64> = []
  private var index: CompactIndex = CompactIndex()

  /// The number of an integer, the next free one if it is new.
  mutating func number(of integer: Int64) -> Int {
    let key = UInt64(bitPattern: integer)
    if let known = index.entry(for: key, isMeant: { integers[$0] == integer }) { return known }
    index.enter(integers.count, for: key)
    integers.append(integer)
    return integers.count - 1
  }
}
