/// The revision of the simulated kernel, which capsules and results of external programs record.
///
/// A seed means one run only within a revision; CONTRIBUTING.md says when to raise it.
package enum KernelRevision {
  package static let current: Int = 3
  /// The revision that is assumed for capsules and results which record none.
  package static let first: Int = 1
}
