/// A role that stands for an outside service.
package struct MockPlan: Hashable, Sendable {
  /// The host names in its certificate.
  let names: [String]
  let nodes: [Int]
  let notBefore: CalendarTime
  let notAfter: CalendarTime
  let hasImage: Bool

  package init(
    names: [String], nodes: [Int], notBefore: CalendarTime, notAfter: CalendarTime,
    hasImage: Bool
  ) {
    (self.names, self.nodes) = (names, nodes)
    (self.notBefore, self.notAfter, self.hasImage) = (notBefore, notAfter, hasImage)
  }
}

extension NodePaths {
  /// The CA of a scenario with mocks, and on a mock's node its key.
  package static let certificates: String = "/orrery/tls"
  /// A copy of the machine's Python, for the terminator of a mock that runs in an image.
  static let python: String = "/orrery/python"
}
