import Determinism

/// One fault at one of a suite's distinct requests, which is tested once all of its trials have been made.
///
/// A campaign sums what its runs have reached by names, so a trial is stored as one.
package struct RequestTrial: Equatable, Sendable {
  package struct Coverage: Equatable, Sendable {
    package var writes: Int = 0
    package var testedWrites: Int = 0
    package var reads: Int = 0
    package var testedReads: Int = 0
  }

  private static let prefix: String = "trial "

  package let name: String

  package init(of request: Int, isWrite: Bool, by fault: String) {
    name = "\(Self.prefix)\(isWrite ? "write" : "read") \(request) \(fault)"
  }

  package static func isName(_ name: String) -> Bool { name.hasPrefix(prefix) }

  /// Nil if the counts have no trial.
  package static func coverage(by counts: [Outcome.NamedCount]) -> Coverage? {
    var requests: SortedMap<Substring, (isWrite: Bool, isTested: Bool)> = SortedMap()
    for entry in counts where isName(entry.name) {
      guard case let words = entry.name.split(separator: " "), words.count == 4 else { continue }
      requests[words[2]] = (
        words[1] == "write", entry.count > 0 && requests[words[2]]?.isTested != false
      )
    }
    let (writes, reads) = (
      requests.values.filter(\.isWrite), requests.values.filter { !$0.isWrite }
    )
    return requests.isEmpty
      ? nil
      : Coverage(
        writes: writes.count, testedWrites: writes.count(where: \.isTested), reads: reads.count,
        testedReads: reads.count(where: \.isTested))
  }
}
