/// What a failure of a test needs, as reruns that change one thing at a time have shown.
package struct FailureCause: Codable, Hashable, Sendable {
  /// The names of the things that it needs, such as `order` or `stall`; empty if the reruns have not found any.
  package var kinds: [String]
  /// The cause as a clause, such as `it runs after TestTax`.
  package var text: String
  /// The seed of the run that shows the cause.
  package var seed: UInt64
  /// The name that reduces that run to what the failure needs, as `orrery test --as` takes it; nil for the whole run.
  package var runName: String?
  /// The nanoseconds of the shortest stall with which the test still fails; nil if it needs none, or was not measured.
  package var stall: Int64?
  /// Whether the test fails only if it is stalled for longer than the user tolerates.
  package var isBeyondTolerance: Bool = false
  /// True if the test fails only after a fault has interrupted another, which has left its data; otherwise nil.
  package var isOfLeftovers: Bool?
  /// True if it is open whether the test fails within the tolerance too; nil otherwise.
  package var isUndecided: Bool?
  /// The other test that the failure depends on.
  package var test: String?
  /// A shell command that sets up the cause without Orrery.
  package var nativeCommand: String?

  package init(_ text: String, kinds: [String], seed: UInt64) {
    (self.text, self.kinds, self.seed) = (text, kinds, seed)
  }
}
