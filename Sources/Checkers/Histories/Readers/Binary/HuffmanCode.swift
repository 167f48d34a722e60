/// A code that gives frequent symbols fewer bits, from the lengths of its words (RFC 1951, 3.2.2).
struct HuffmanCode {
  static var longestWord: Int { 15 }

  /// For all bits that may come next the symbol and, in the lowest four bits, the length of its word;
  /// zero where no word fits.
  private var table: ContiguousArray<UInt32>

  /// Creates the code in which each symbol has a word of this length, or none; nil if there are more
  /// words than fit.
  init?(lengths: ArraySlice<UInt8>) {
    table = ContiguousArray(repeating: 0, count: 1 << Self.longestWord)
    var word = 0
    for length in 1...Self.longestWord {
      for (symbol, own) in lengths.enumerated() where own == length {
        guard word < 1 << length else { return nil }
        // Words come with their highest bit first, everything else with the lowest.
        let reversed = Int(UInt16(word).reversed >> (16 - length))
        for place in stride(from: reversed, to: table.count, by: 1 << length) {
          table[place] = UInt32(symbol) << 4 | UInt32(length)
        }
        word += 1
      }
      word <<= 1
    }
  }

  /// The symbol whose word comes first in some bits, with the length of the word; nil if none does.
  func symbol(in bits: UInt64) -> (symbol: Int, length: Int)? {
    let entry = table[Int(bits) & (table.count - 1)]
    return entry == 0 ? nil : (Int(entry >> 4), Int(entry & 15))
  }
}

extension UInt16 {
  /// The bits in the opposite order.
  fileprivate var reversed: UInt16 {
    (0..<16).reduce(0) { $0 | (self >> UInt16($1) & 1) << UInt16(15 - $1) }
  }
}
