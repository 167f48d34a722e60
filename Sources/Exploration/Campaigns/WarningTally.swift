import Determinism
package import ProtocolKit

/// The runs with one kind of warning, with the first of them; it does not depend on their order.
package struct WarningTally: Codable, Hashable, Sendable {
  package let first: RunWarning
  package let seed: UInt64
  let ordinal: UInt64
  package var runs: Int = 1

  /// One for each kind, in alphabetical order; nil for none.
  static func merged(_ tallies: [WarningTally]) -> [WarningTally]? {
    var byKind: SortedMap<String, WarningTally> = SortedMap()
    for tally in tallies {
      let known: WarningTally? = byKind[tally.first.kind]
      var both: WarningTally = known.flatMap { $0.ordinal < tally.ordinal ? $0 : nil } ?? tally
      both.runs = tally.runs.saturatingSum(with: known?.runs ?? 0)
      byKind[tally.first.kind] = both
    }
    return byKind.isEmpty ? nil : Array(byKind.values)
  }
}

extension Outcome {
  /// At most one of each kind.
  package var runWarnings: [RunWarning] { warnings ?? [] }
}
