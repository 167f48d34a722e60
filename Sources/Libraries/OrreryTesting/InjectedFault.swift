import Determinism
import OrreryKit
import Scenarios
import Text

/// A fault that a simulation injects at random during its chaos phase.
///
/// `every` is the mean time between two faults of a kind, and `lasting` bounds the length of each.
public struct InjectedFault: Sendable {
  /// The values of a scenario that it stands for.
  let settings: [ScenarioSetting]
  /// The function that made it, if the arguments ask for no fault at all.
  private(set) var idleCall: String?

  /// A process is killed and restarts; its journal survives, synced or not.
  public static func crash(
    every: Duration = .seconds(1),
    lasting: ClosedRange<Duration> = .milliseconds(100) ... .seconds(1)
  ) -> InjectedFault {
    named("crash", every: every, lasting: lasting)
  }

  /// A machine loses power and restarts; journal records that were not synced are lost.
  public static func powerLoss(
    every: Duration = .seconds(1),
    lasting: ClosedRange<Duration> = .milliseconds(100) ... .seconds(1)
  ) -> InjectedFault {
    named("power-loss", every: every, lasting: lasting)
  }

  /// A process stops and resumes, as in a GC pause; its messages wait and its clocks run on.
  public static func pause(
    every: Duration = .seconds(1),
    lasting: ClosedRange<Duration> = .milliseconds(100) ... .seconds(1)
  ) -> InjectedFault {
    named("pause", every: every, lasting: lasting)
  }

  /// The network is partitioned.
  public static func partition(
    every: Duration = .seconds(1),
    lasting: ClosedRange<Duration> = .milliseconds(100) ... .seconds(1)
  ) -> InjectedFault {
    named("partition", every: every, lasting: lasting)
  }

  /// A fault of any kind by its name in scenarios, such as `clog` or `clock-step`.
  ///
  /// The values of `parameters` are written as in a scenario, such as `["shapes": "['bridge']"]`.
  public static func named(
    _ kind: String, every: Duration = .seconds(1),
    lasting: ClosedRange<Duration> = .milliseconds(100) ... .seconds(1),
    parameters: KeyValuePairs<String, String> = [:]
  ) -> InjectedFault {
    let bounds = "[\(text(lasting.lowerBound)), \(text(lasting.upperBound))]"
    return setting("faults.\(kind)", to: "{ every: \(text(every)), lasts: \(bounds) }")
      .and(parameters.map { ("faults.\(kind).\($0)", $1) })
  }

  /// Each message is lost with a probability.
  public static func messageLoss(_ probability: Double) -> InjectedFault {
    setting("network.loss", to: "\(probability)").idle(if: probability == 0)
  }

  /// Each message arrives twice with a probability.
  public static func duplication(_ probability: Double) -> InjectedFault {
    setting("network.duplication", to: "\(probability)").idle(if: probability == 0)
  }

  /// Each message is held back with a probability, so that later ones overtake it.
  public static func reordering(
    _ probability: Double, holdingBack longest: Duration = .milliseconds(50)
  ) -> InjectedFault {
    setting("network.reordering", to: "\(probability)").and([("network.hold_back", text(longest))])
      .idle(if: probability == 0)
  }

  /// Messages take a uniformly distributed time, in place of the default of about a millisecond.
  public static func delay(_ bounds: ClosedRange<Duration>) -> InjectedFault {
    let (shortest, longest) = (text(bounds.lowerBound), text(bounds.upperBound))
    return setting(
      "network.delay", to: "{ kind: 'uniform', shortest: \(shortest), longest: \(longest) }")
  }

  /// Wall clocks are off by up to `offset`, and all clocks run fast or slow by up to `drift`, such as 0.01.
  public static func clockSkew(offset: Duration = .zero, drift: Double = 0) -> InjectedFault {
    let parts = Int64(exactly: (drift * 1e9).rounded()).map(String.init) ?? "\(drift)"
    return setting("clocks.offset", to: text(offset)).and([("clocks.drift_ppb", parts)])
      .idle(if: offset == .zero && drift == 0)
  }

  /// Any value of a scenario by its path, such as `setting("faults.swarm", to: "true")`.
  public static func setting(_ path: String, to value: String) -> InjectedFault {
    InjectedFault(settings: [ScenarioSetting(name: path, text: value)])
  }

  private func and(_ others: [(String, String)]) -> InjectedFault {
    InjectedFault(settings: settings + others.map { ScenarioSetting(name: $0, text: $1) })
  }

  private func idle(if isIdle: Bool, call: String = #function) -> InjectedFault {
    InjectedFault(settings: settings, idleCall: isIdle ? call : nil)
  }

  /// A duration as a JSON5 string.
  static func text(_ duration: Duration) -> String {
    "'\(DurationText.format(Nanoseconds(duration: duration)))'"
  }
}
