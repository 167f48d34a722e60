import Determinism
import Supervisor
import Text

extension [ProcessSummary] {
  /// The process that a kill hits among those whose command line has a text; nil if there is none.
  ///
  /// A pick of zero takes the likeliest, and of equals the one that has had input last.
  func victim(matching text: String?, pick: UInt64) -> ProcessSummary? {
    let candidates: [ProcessSummary] = filter { text.map($0.commandLine.has) ?? true }
    guard pick != 0, !candidates.isEmpty else {
      return candidates.max { ($0.weight, $1.idleTime) < ($1.weight, $0.idleTime) }
    }
    let total: UInt64 = candidates.reduce(0) { $0 + $1.weight }
    var rest: UInt64 = Randomness(seed: pick).draw(.nodeChoice).below(total)
    for candidate in candidates {
      guard rest >= candidate.weight else { return candidate }
      rest -= candidate.weight
    }
    preconditionFailure("the draw is below the sum of the weights")
  }
}

extension ProcessSummary {
  private static let second: Int64 = 1_000_000_000

  var isAtWork: Bool { !isMain && isOccupied && idleTime < Self.second }

  /// A crash covers the death of the main process, and that of an idle child seldom loses anything.
  ///
  /// A helper that only sleeps in a loop is occupied too, but has had no input for long.
  fileprivate var weight: UInt64 {
    let recency: UInt64 =
      idleTime < Self.second ? 4 : idleTime < 60 * Self.second && isOccupied ? 2 : 1
    return isMain ? recency : 6 * recency * (isOccupied ? 6 : 1)
  }
}
