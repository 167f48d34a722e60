/// The version of the simulated kernel's behaviour, which is stored with results and capsules (recorded failing runs).
///
/// A seed reproduces a run of external programs only within one revision; CONTRIBUTING.md says when to raise it.
package enum KernelRevision {
  package static let current: Int = 5
  /// The revision that is assumed for a recorded run or a result that names none.
  package static let first: Int = 1
}
