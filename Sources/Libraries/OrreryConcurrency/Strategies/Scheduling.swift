import Determinism

/// How `explore` picks the next job.
public struct Scheduling: Sendable {
  enum Kind: Sendable {
    case mixed, random
    case priorities(depth: Int)
    case exhaustive(preemptions: Int?)
  }

  let kind: Kind
  /// Whether jobs also interleave between awaits, and timers overtake them.
  private(set) var isFine: Bool = true

  /// Odd seeds pick at random, and even ones by priorities with a depth from 1 to 3.
  public static let mixed: Scheduling = Scheduling(kind: .mixed)

  /// Every ready job is equally likely; good at races within a few steps.
  public static let random: Scheduling = Scheduling(kind: .random)

  /// Probabilistic concurrency testing (PCT); good at bugs in which one task gets far ahead of another.
  ///
  /// `depth` is the number of ordering constraints that a bug may need, from 1 to 100.
  public static func priorities(depth: Int = 3) -> Scheduling {
    Scheduling(kind: .priorities(depth: depth))
  }

  /// Every schedule, for small tests.
  public static let exhaustive: Scheduling = Scheduling(kind: .exhaustive(preemptions: nil))

  /// Every schedule that interrupts tasks which could run on at most so often; most bugs need two or fewer.
  public static func exhaustive(preemptions: Int) -> Scheduling {
    Scheduling(kind: .exhaustive(preemptions: preemptions))
  }

  /// The same with the schedules of Orrery 0.3.0, for a seed that was stored then.
  ///
  /// Tasks switch only at an `await`, and a timer fires only when no job is ready.
  public var atAwaitsOnly: Scheduling { Scheduling(kind: kind, isFine: false) }

  /// How long a loaded machine keeps ready jobs waiting under a seed; nil if not at all.
  func slack(for seed: UInt64) -> Nanoseconds? {
    guard isFine else { return nil }
    if case .exhaustive = kind { return .milliseconds(10) }
    return seed / 2 % 2 == 0 ? nil : .milliseconds(seed / 4 % 2 == 0 ? 1 : 10)
  }

  var complaint: String? {
    if case .priorities(let depth) = kind, !(1...100).contains(depth) {
      return "depth must be between 1 and 100, not \(depth)"
    }
    if case .exhaustive(let bound?) = kind, bound < 0 {
      return "preemptions must be at least 0, not \(bound)"
    }
    return nil
  }

  func strategy(for seed: UInt64) -> any Strategy {
    switch kind {
    case .mixed where seed % 2 == 0: PriorityStrategy(seed: seed, depth: 1 + Int(seed / 2 % 3))
    case .mixed, .random: RandomStrategy(seed: seed)
    case .priorities(let depth): PriorityStrategy(seed: seed, depth: depth)
    case .exhaustive(let bound): ScheduleTree(preemptionBound: bound)
    }
  }
}
