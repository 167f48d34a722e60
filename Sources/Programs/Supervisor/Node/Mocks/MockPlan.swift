/// A group of nodes that mocks an outside service, with the host names and validity period of its TLS certificate.
package struct MockPlan: Hashable, Sendable {
  /// The host names in the mock's certificate.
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
  /// The folder in which a node finds the CA of a scenario's mocks, and a mock's node also its own certificate and key.
  package static let certificates: String = "/orrery/tls"
  /// The path of a copy of the machine's Python, which terminates TLS for a mock that runs in an image.
  static let python: String = "/orrery/python"
}
