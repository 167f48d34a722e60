import Determinism
import Scenarios
import Simulation

/// What the faults of a scenario need before a run begins.
extension Scenario {
  /// The commands of the faults `command`, scripted or random; they need permission like any other.
  var operatorCommands: [[String]] {
    faultValues(named: "command").compactMap {
      if case .names(let words) = $0 { words } else { nil }
    }
  }

  /// By how much a graceful stop can outlast the heal.
  var longestGrace: Nanoseconds {
    faultValues(named: "grace").compactMap {
      if case .duration(let span) = $0 { span } else { nil }
    }
    .max() ?? .zero
  }

  private func faultValues(named name: String) -> [ParameterValue] {
    (profile.entries.flatMap(\.parameters.values.said) + script.entries.flatMap(\.scripted))
      .filter { $0.name == name }.map(\.value)
  }
}
