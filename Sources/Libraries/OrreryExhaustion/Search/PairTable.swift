/// A map from pairs of numbers to numbers, by open addressing: the memo of a pure function.
struct PairTable {
  private struct Slot {
    var left: UInt32 = .max
    var right: UInt32 = 0
    var value: UInt32 = 0
  }

  private var slots: ContiguousArray<Slot> = ContiguousArray(repeating: Slot(), count: 64)
  private var count: Int = 0

  @inline(__always)
  subscript(left: UInt32, right: UInt32) -> UInt32? {
    let slot: Slot = slots[place(of: left, and: right)]
    return slot.left == .max ? nil : slot.value
  }

  /// Adds a pair that is not there yet.
  mutating func insert(_ value: UInt32, for left: UInt32, and right: UInt32) {
    slots[place(of: left, and: right)] = Slot(left: left, right: right, value: value)
    count += 1
    guard count * 4 > slots.count * 3 else { return }
    let old: ContiguousArray<Slot> = slots
    slots = ContiguousArray(repeating: Slot(), count: old.count * 2)
    for slot in old where slot.left != .max { slots[place(of: slot.left, and: slot.right)] = slot }
  }

  @inline(__always)
  private func place(of left: UInt32, and right: UInt32) -> Int {
    let mask: Int = slots.count - 1
    var place: Int = Int(truncatingIfNeeded: mixed(UInt64(left) << 32 | UInt64(right))) & mask
    while slots[place].left != .max, slots[place].left != left || slots[place].right != right {
      place = (place + 1) & mask
    }
    return place
  }
}

/// Spreads the bits of a word, by folding its product with the golden ratio.
@inline(__always)
func mixed(_ word: UInt64) -> UInt64 {
  let product = (word ^ 0x243F_6A88_85A3_08D3).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
  return product.high ^ product.low
}
