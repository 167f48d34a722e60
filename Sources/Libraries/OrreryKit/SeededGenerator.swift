import Determinism
public import ProtocolKit

/// A generator whose numbers follow from the seed of the run, for `Int.random(in:using:)` and its relatives.
public struct SeededGenerator: RandomNumberGenerator, Sendable {
  private let draw: Draw
  private var count: UInt64 = 0

  fileprivate init(_ draw: Draw) {
    self.draw = draw
  }

  /// The next 64 random bits.
  public mutating func next() -> UInt64 {
    count += 1
    return draw.purpose(count).bits
  }
}

extension Effects {
  /// A new generator, keyed like `choose()`; a machine may keep it for later events.
  public mutating func randomGenerator() -> SeededGenerator { SeededGenerator(choose()) }
}
