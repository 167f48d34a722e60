/// The choices of one handler in an exhaustive search, which calls it once for each combination of them.
///
/// A combination is a *path*: a mixed-radix number whose lowest digit is the first choice. The path travels as the seed
/// and the rest as the choice count, so `Effects` needs no field for them and passes them on to embedded machines.
package struct EnumeratedChoices {
  /// More combinations than this count as this many.
  private static let mostCombinations: UInt64 = 1 << 30
  private static let flag: UInt64 = 1 << 63

  /// The product of the numbers of alternatives so far.
  package private(set) var combinations: UInt64 = 1
  /// How often `choose()` was called, which adds one to the choice count.
  package private(set) var draws: UInt32 = 0

  /// No choice has been made yet.
  package init() {}

  /// Reads a choice count; nil for one of the simulator.
  package init?(choiceCount: UInt64) {
    guard choiceCount >= Self.flag else { return nil }
    combinations = (choiceCount - Self.flag) >> 32
    draws = UInt32(truncatingIfNeeded: choiceCount)
  }

  package var choiceCount: UInt64 { Self.flag | combinations << 32 | UInt64(draws) }

  /// Takes the next digit of a path.
  mutating func choose(among count: UInt64, on path: UInt64) -> UInt64 {
    let digit: UInt64 = path / combinations % count
    combinations = min(combinations * min(count, Self.mostCombinations), Self.mostCombinations)
    return digit
  }
}
