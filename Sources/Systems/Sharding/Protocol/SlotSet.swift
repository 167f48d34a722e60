import Determinism

/// A set of slots; every key belongs to one slot, and no partition is smaller than one.
struct SlotSet: Hashable, Sendable {
  static let capacity: Int = 256
  static let all: SlotSet = SlotSet(0..<capacity)

  private var low: UInt128 = 0
  private var high: UInt128 = 0

  init() {}

  init(_ slot: Int) { self.init(slot..<slot + 1) }

  init(_ slots: Range<Int>) {
    func bits(below end: Int) -> UInt128 { end <= 0 ? 0 : ~(UInt128.max << end) }
    low = bits(below: slots.upperBound) & ~bits(below: slots.lowerBound)
    high = bits(below: slots.upperBound - 128) & ~bits(below: slots.lowerBound - 128)
  }

  private init(low: UInt128, high: UInt128) { (self.low, self.high) = (low, high) }

  var isEmpty: Bool { low == 0 && high == 0 }
  var count: Int { low.nonzeroBitCount + high.nonzeroBitCount }
  var slots: [Int] { (0..<Self.capacity).filter(contains) }

  func contains(_ slot: Int) -> Bool {
    let shifted: UInt128 = slot < 128 ? low &>> UInt128(slot) : high &>> UInt128(slot - 128)
    return shifted & 1 == 1
  }

  func covers(_ other: SlotSet) -> Bool { (other - self).isEmpty }

  static func | (left: Self, right: Self) -> Self {
    Self(low: left.low | right.low, high: left.high | right.high)
  }

  static func & (left: Self, right: Self) -> Self {
    Self(low: left.low & right.low, high: left.high & right.high)
  }

  static func - (left: Self, right: Self) -> Self {
    Self(low: left.low & ~right.low, high: left.high & ~right.high)
  }

  private var words: [UInt64] {
    [low, low >> 64, high, high >> 64].map { UInt64(truncatingIfNeeded: $0) }
  }
}

extension SlotSet: Visitable, BinaryCodable, CustomStringConvertible, CustomReflectable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(UInt64(truncatingIfNeeded: low), UInt64(low >> 64))
    visitor.visit(UInt64(truncatingIfNeeded: high), UInt64(high >> 64))
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    low = try UInt128(reader.readNumber()) | UInt128(reader.readNumber()) << 64
    high = try UInt128(reader.readNumber()) | UInt128(reader.readNumber()) << 64
  }

  var customMirror: Mirror { Mirror(self, unlabeledChildren: words) }

  var description: String {
    let starts = slots.filter { $0 == 0 || !contains($0 - 1) }
    let ends = slots.filter { $0 == Self.capacity - 1 || !contains($0 + 1) }
    let runs = zip(starts, ends).map { $0 == $1 ? "\($0)" : "\($0)-\($1)" }
    guard (1...3).contains(runs.count) else { return "\(count) slots" }
    return (count == 1 ? "slot " : "slots ") + runs.joined(separator: ", ")
  }
}

extension ByteReader {
  mutating func readInt() throws(DecodingFailure) -> Int {
    guard let number = Int(exactly: try readNumber()) else { throw failure("a smaller number") }
    return number
  }
}
