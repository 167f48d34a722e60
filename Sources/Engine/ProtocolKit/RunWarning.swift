/// Harmful behaviour of a real program that does not fail its run.
package struct RunWarning: Codable, Hashable, Sendable {
  package enum Name: String, Codable, CaseIterable, Sendable {
    case retryStorm = "retry-storm"
    case leak
    case staleTerm = "stale-term"
  }

  package let name: Name
  /// What its role does, in the same words in every run.
  package let kind: String
  package let node: String
  /// What it retries, or the peers of what it leaks.
  package let targets: [String]
  package let detail: String
  /// The rate of a retry storm.
  package var perSecond: Int?
  /// The rising counts of a leak.
  package var counts: [Int]?

  package init(_ name: Name, kind: String, node: String, targets: [String], detail: String) {
    (self.name, self.kind, self.node) = (name, kind, node)
    (self.targets, self.detail) = (targets, detail)
  }

  private enum CodingKeys: String, CodingKey {
    case name, kind, node, targets, detail, counts
    case perSecond = "per_second"
  }
}
