/// Decodes the numbers of one to five bytes in which HotSpot keeps line tables and the scopes of compiled code.
struct HotSpotStream {
  private static let mostDigits: Int = 5
  private static let bitsPerDigit: Int = 6
  /// A byte below this is the last of its number.
  private static let firstContinuing: Int = 192
  /// From this release on no byte of a number is zero, so each is one more than its digit.
  private static let firstVersionWithoutZeros: Int = 20

  private var rest: ArraySlice<UInt8>
  private let bias: Int

  init(of bytes: ArraySlice<UInt8>, version: Int) {
    (rest, bias) = (bytes, version < Self.firstVersionWithoutZeros ? 0 : 1)
  }

  mutating func byte() throws -> Int { Int(try HotSpotTables.known(rest.popFirst())) }

  mutating func unsigned() throws -> Int {
    var sum: Int = 0
    for place: Int in 0..<Self.mostDigits {
      let next: Int = try byte()
      guard next >= bias else { throw HotSpotTables.Unreadable() }
      sum &+= (next &- bias) &<< (place &* Self.bitsPerDigit)
      if next < Self.firstContinuing { break }
    }
    return sum
  }

  /// A number whose lowest bit is its sign.
  mutating func signed() throws -> Int {
    let folded: Int = try unsigned()
    return folded.isMultiple(of: 2) ? folded &>> 1 : ~(folded &>> 1)
  }
}
