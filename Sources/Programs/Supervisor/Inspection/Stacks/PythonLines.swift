/// The source lines of the instructions of one code object of CPython.
///
/// CPython's table gives stretches of instructions, each with the distance of its line from the one before, in one
/// of three encodings. Columns are of no use to a story and are skipped.
struct PythonLines {
  /// The kinds of entry, from 3.11 on, that have the distance in their kind, and those that have it behind them.
  private static let nearKinds: ClosedRange<Int> = 10...12
  private static let farKinds: ClosedRange<Int> = 13...14
  private static let kindWithoutLine: Int = 15
  /// Enough digits of six bits for any distance.
  private static let mostDigits: Int = 6

  /// Where each stretch ends, in bytes, and how far its line is behind the code's first, if it has a line.
  private var stretches: [(end: Int, line: Int?)] = []

  init(_ table: [UInt8], minor: Int) {
    if minor >= 11 { readEntries(table) } else { readPairs(table, minor: minor) }
  }

  /// How far the line of the instruction at an offset is behind the code's first line.
  func line(at offset: Int) -> Int? {
    stretches.first { offset < $0.end }?.line
  }

  private mutating func add(_ length: Int, line: Int?) {
    let end: Int = (stretches.last?.end ?? 0) &+ length
    if stretches.last?.line == line { _ = stretches.popLast() }
    stretches.append((end, line))
  }

  /// Reads pairs of a length and a distance, which counts after the stretch until 3.9 and before it in 3.10.
  private mutating func readPairs(_ table: [UInt8], minor: Int) {
    var line: Int = 0
    for index: Int in stride(from: 1, to: table.count, by: 2) {
      let distance: Int8 = Int8(bitPattern: table[index])
      let next: Int? = minor == 10 && distance == .min ? nil : line &+ Int(distance)
      add(Int(table[index - 1]), line: minor == 10 ? next : line)
      line = next ?? line
    }
    if minor < 10 { stretches.append((.max, line)) }
  }

  /// Reads entries whose first byte alone has the top bit, then four bits of kind and three of length.
  private mutating func readEntries(_ table: [UInt8]) {
    var line: Int = 0
    for index: Int in table.indices where table[index] & 0x80 != 0 {
      let kind: Int = Int(table[index] >> 3 & 0xF)
      if Self.nearKinds.contains(kind) { line &+= kind - Self.nearKinds.lowerBound }
      if Self.farKinds.contains(kind) { line &+= Self.distance(in: table[(index + 1)...]) }
      let length: Int = (Int(table[index] & 0x7) + 1) * PythonLayout.instructionSize
      add(length, line: kind == Self.kindWithoutLine ? nil : line)
    }
  }

  /// Reads digits of six bits, the lowest first, while a seventh bit announces more; the lowest bit is the sign.
  private static func distance(in digits: ArraySlice<UInt8>) -> Int {
    var value: Int = 0
    for (place, digit): (Int, UInt8) in digits.prefix(mostDigits).enumerated() {
      value |= Int(digit & 0x3F) << (6 * place)
      if digit & 0x40 == 0 { break }
    }
    return value & 1 == 0 ? value >> 1 : -(value >> 1)
  }
}
