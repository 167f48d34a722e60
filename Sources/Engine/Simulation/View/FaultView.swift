public import Determinism

/// A fault of a plan as it stands at some instant.
public struct FaultView: Hashable, Sendable {
  /// Whether it has begun or ended.
  public enum Status: String, Hashable, Sendable {
    /// It has not begun.
    case toCome = "to come"
    /// It has begun and not ended.
    case active
    /// It has ended.
    case over
  }

  /// Its place in the plan.
  public let number: Int
  /// What happens.
  public let fault: Fault
  /// When it begins.
  public let begins: Instant
  /// How long it was to last.
  public let lasts: Nanoseconds
  /// Whether it has begun or ended.
  public let status: Status
}

extension Simulator {
  /// The faults of the run, in the order of the plan.
  public var faults: [FaultView] {
    plan.happening.map { number, entry in
      let isActive = activeFaults.contains(number)
      return FaultView(
        number: number, fault: aimedFaults[number] ?? entry.fault, begins: entry.begins,
        lasts: entry.lasts,
        status: isActive ? .active : entry.begins > now ? .toCome : .over)
    }
  }
}
