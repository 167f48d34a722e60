import Exploration
import OrreryImages
import OrreryImport
import OrreryServers
import ProtocolKit
import Reporting
import Simulation
import Terminal
import Text

/// The servers that `orrery test --with` starts around the user's test command.
struct TestServices {
  let all: ServicesImport

  /// Imports the value of `--with`, which is a list of servers or the path of a file.
  init(_ text: String, for command: [String], in context: CommandContext) throws(CommandFailure) {
    let choice: ServiceChoice = ServiceChoice(
      host: context.arguments[.host], setup: context.arguments[.setup],
      isTried: context.arguments[.faults] != nil)
    if let secret = CommandSecrets.current.held(in: [choice.setup].compactMap(\.self)).first {
      throw ImportCaller(verb: "test", in: context).failure(
        "--setup has the value of \(secret.name), which no scenario may hold",
        "write $\(secret.name) in single quotes")
    }
    all = try ServicesImport(
      text, around: command, choosing: choice, for: ImportCaller(verb: "test", in: context)
    ) { (path) throws(CommandFailure) in
      let file: ScenarioFile = try context.product.scenarioToInspect(path)
      return (file.path, file.experiment.programs?.folder)
    }
    if let text = all.lackOfServices {
      throw CommandFailure(text, verdict: CommandVerdict(lacking: .serviceLeftOut, text))
    }
  }
}
