/// A test that failed, and what its runner said about it.
package struct FailedTestRecord {
  package let name: String
  package let node: Int
  /// The kind of its finding, without the role.
  package var kind: String = ""
  package var assertion: String?
  package var place: String?
  /// `setup` or `teardown`, if it was a fixture that failed.
  package var fixturePhase: String?
  /// When it ran, with its fixtures; nil if the runner's output does not tell.
  package var span: ClosedRange<Moment>?

  package init(name: String, node: Int) { (self.name, self.node) = (name, node) }
}
