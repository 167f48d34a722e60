/// How one test of a test program ended in one run.
package struct TestResult: Codable, Hashable, Sendable {
  package enum Status: String, Codable, Hashable, Sendable {
    case passed, failed, skipped
  }

  /// JUnit's `classname`; empty if the runner gives none.
  package let group: String
  package let name: String
  package var status: Status
  package var message: String

  package init(_ name: String, in group: String = "", status: Status, message: String = "") {
    (self.name, self.group, self.status, self.message) = (name, group, status, message)
  }
}
