extension [Value] {
  /// The bits that one pass over whole numbers looks at.
  private static var digitBits: UInt32 { 11 }

  /// Sorts values; whole numbers, of which a set may have millions, as such.
  mutating func sortValues() {
    guard let first = self.first, case .integer(var lowest) = first else {
      return sort { $0.precedes($1) }
    }
    var highest = lowest
    for value in self {
      guard case .integer(let number) = value else { return sort { $0.precedes($1) } }
      lowest = Swift.min(lowest, number)
      highest = Swift.max(highest, number)
    }
    let (range, isWide) = highest.subtractingReportingOverflow(lowest)
    guard count > 64, !isWide, range <= UInt32.max else { return sort { $0.precedes($1) } }
    var numbers = map { value -> UInt32 in
      if case .integer(let number) = value {
        UInt32(truncatingIfNeeded: number - lowest)
      } else {
        0
      }
    }
    for shift in stride(from: 0, to: UInt32.bitWidth, by: Int(Self.digitBits)) {
      if range >> Int64(shift) == 0 { break }
      numbers = Self.sorted(numbers, byDigitAt: UInt32(shift))
    }
    for (place, number) in numbers.enumerated() { self[place] = .integer(lowest + Int64(number)) }
  }

  /// Numbers in the order of some of their bits, otherwise as they were.
  private static func sorted(_ numbers: [UInt32], byDigitAt shift: UInt32) -> [UInt32] {
    let mask: UInt32 = 1 << digitBits - 1
    var places = [Int](repeating: 0, count: Int(mask) + 2)
    for number in numbers { places[Int(number >> shift & mask) + 1] += 1 }
    for digit in 1..<places.count { places[digit] += places[digit - 1] }
    return [UInt32](unsafeUninitializedCapacity: numbers.count) { buffer, filled in
      for number in numbers {
        let digit = Int(number >> shift & mask)
        buffer[places[digit]] = number
        places[digit] += 1
      }
      filled = numbers.count
    }
  }
}
