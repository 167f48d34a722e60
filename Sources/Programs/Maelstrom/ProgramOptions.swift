import Determinism
import OrreryServers
import ProtocolKit
import Scenarios
import Supervisor
import SystemKit
import Text

/// The section `system.options`: which program the nodes run, and how.
struct ProgramOptions: SupervisorOptions {
  enum Mode: String, CaseIterable {
    /// On virtual time if the machine allows it.
    case auto
    case realTime = "real-time"
  }

  var command: [String] = []
  var mode: Mode = .auto
  var switching: Ratio = Self.usualSwitching
  var limits: ProgramLimits = ProgramLimits()
  /// Within what time after its node a program starts; unless zero, the seed also sets the wall clock.
  var startSpread: Nanoseconds = .milliseconds(100)
  /// The text of the line on stderr by which a node becomes leader.
  var leaderLine: String?

  /// Why the programs run in real time; nil if they are supervised.
  var realTimeReason: String? {
    mode == .realTime ? "the scenario asks for real time" : Supervision.obstacle
  }

  var complaint: ConfigurationComplaint? {
    guard command.first?.isEmpty ?? true || command.contains(where: { $0.utf8.contains(0) }) else {
      return nil
    }
    return ConfigurationComplaint(
      "command", text: "must name a program", hint: #"such as command: ["./node", "an-argument"]"#)
  }

  static let all: [ConfigurationOption<ProgramOptions>] =
    [
      ConfigurationOption("command") { (value, options) throws(ScenarioError) in
        options.command = try value.list { (word) throws(ScenarioError) in try word.string() }
      },
      .choice("mode", \.mode),
      ConfigurationOption("leader") { (value, options) throws(ScenarioError) in
        options.leaderLine = try value.string()
      },
      switchingOption,
      .duration("start_spread", \.startSpread, atLeast: .zero),
    ] + limitOptions
}
