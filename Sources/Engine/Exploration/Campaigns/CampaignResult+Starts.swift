import Determinism

extension CampaignResult {
  /// Whether it has runs, and each is of real servers that did not start.
  ///
  /// The boot takes none of a run's time, unlike whatever comes before an upgrade that does not start.
  package var hasNeverStarted: Bool {
    let failed: Int = groups.filter(\.example.isFailedStart).map(\.count).reduce(0, +)
    return runs > 0 && failed == runs && virtualTime.count / Int64(runs) < 1_000
  }
}
