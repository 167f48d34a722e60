package import Determinism
import Simulation

/// Runs the same seeds here and in a worker whose surroundings must not matter, and finds the first
/// that differs.
package struct DeterminismComparison: Sendable {
  /// Two runs that should have been one.
  package struct Mismatch: Hashable, Sendable {
    /// The scenario's place.
    package let scenario: Int
    /// The seed.
    package let seed: UInt64
    /// The number of the first event that differs, counted from one.
    package let event: UInt64
    /// That event as it was here.
    package let here: EventFields
    /// That event as it was there.
    package let there: EventFields
  }

  /// What came of a comparison.
  package enum Result: Hashable, Sendable {
    /// All runs were equal; so many were compared.
    case identical(comparisons: UInt64)
    /// A run differed.
    case mismatch(Mismatch)
    /// The worker died of a signal in a run that lives here.
    case died(scenario: Int, seed: UInt64, Death)
  }

  private let experiments: [Experiment]
  private let seeds: ClosedRange<UInt64>

  /// Creates a comparison of the seeds from one to `runs` of some experiments.
  package init(_ experiments: [Experiment], runs: UInt64) {
    self.init(experiments, seeds: 1...max(1, runs))
  }

  package init(_ experiments: [Experiment], seeds: ClosedRange<UInt64>) {
    (self.experiments, self.seeds) = (experiments, seeds)
  }

  /// Compares an experiment's runs with those of a worker until one differs or `isEnough` says so.
  package func compare<Pool>(
    _ number: Int, with worker: inout SoleWorker<Pool>, isEnough: () -> Bool
  ) throws(Pool.Failure) -> Result {
    let experiment = experiments[number]
    var comparisons: UInt64 = 0
    // Backwards, so that whatever a process keeps from earlier runs differs as well.
    for seed in seeds.reversed() where !isEnough() {
      let own = experiment.run(seed: seed).outcome.digest
      switch try worker.outcome(of: number, seed: seed) {
      case .died(let death): return .died(scenario: number, seed: seed, death)
      case .answered(let outcome) where outcome.digest == own: comparisons += 1
      case .answered: return try locate(number, seed: seed, &worker)
      }
    }
    return .identical(comparisons: comparisons)
  }

  private func locate<Pool>(
    _ number: Int, seed: UInt64, _ worker: inout SoleWorker<Pool>
  ) throws(Pool.Failure) -> Result {
    let digests = experiments[number].run(seed: seed, recording: .digests).recorder.digests
    switch try worker.digests(of: number, seed: seed) {
    case .died(let death): return .died(scenario: number, seed: seed, death)
    case .answered(let others):
      let position = Self.firstDivergence(digests, others) ?? 1
      guard case .answered(let there) = try worker.event(position, of: number, seed: seed) else {
        preconditionFailure("a worker died of a run of which it had not died before")
      }
      return .mismatch(
        Mismatch(
          scenario: number, seed: seed, event: position,
          here: experiments[number].event(position, ofSeed: seed), there: there))
    }
  }

  /// The number of the first event at which two runs differ, or nil if they are equal.
  package static func firstDivergence(
    _ digests: ChunkedLog<UInt64>, _ others: [UInt64]
  ) -> UInt64? {
    if let position = Determinism.firstDivergence(digests, others) { return UInt64(position) + 1 }
    return others.count == digests.count ? nil : UInt64(min(others.count, digests.count)) + 1
  }
}
