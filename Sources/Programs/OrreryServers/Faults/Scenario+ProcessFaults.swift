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
    let said: [Nanoseconds] = faultValues(named: "grace").compactMap {
      if case .duration(let span) = $0 { span } else { nil }
    }
    // A test may inject a deployment with its default.
    return said.reduce(.seconds(30), max)
  }

  private func faultValues(named name: String) -> [ParameterValue] {
    (profile.entries.flatMap(\.parameters.values.said) + script.entries.flatMap(\.scripted))
      .filter { $0.name == name }.map(\.value)
  }
}
