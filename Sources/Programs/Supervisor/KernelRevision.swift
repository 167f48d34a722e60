/// The revision of the simulated kernel, which capsules and results of external programs record.
///
/// A seed means one run only within a revision; CONTRIBUTING.md says when to raise it.
package enum KernelRevision {
  package static let current: Int = 3
  /// That of the files which name none.
  package static let first: Int = 1
}
