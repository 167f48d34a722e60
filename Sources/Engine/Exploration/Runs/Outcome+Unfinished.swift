extension Outcome {
  /// The outcome of a run whose process ended for a reason that says nothing about the system.
  package init(unfinishedIn scenario: String, seed: UInt64, because reason: String) {
    self.init(trapIn: scenario, seed: seed, death: Death(signal: 0))
    withdrawFinding(because: reason)
  }
}
