/// The version of what seeds mean, which is stored with capsules, golden traces and results.
///
/// A seed repeats its run only within one revision; CONTRIBUTING.md says when to raise it.
package enum SimulatorRevision {
  package static let current: Int = 2
  /// The revision of a file that names none.
  package static let first: Int = 1
  /// Its key in a capsule.
  package static let key: String = "simulator_revision"
}
