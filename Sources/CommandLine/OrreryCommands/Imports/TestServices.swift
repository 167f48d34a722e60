import Exploration
import OrreryImport
import OrreryServers
import ProtocolKit
import Reporting
import Simulation
import Terminal
import Text

/// The servers that `orrery test --with` starts around the user's test command.
struct TestServices {
  /// The part of a scenario that describes the servers, their network and the tests' variables.
  let scenario: JSON5Value

  /// Imports the value of `--with`, which is a list of servers or the path of a file.
  init(_ text: String, for command: [String], in context: CommandContext) throws(CommandFailure) {
    let services: ServicesImport = try ServicesImport(
      text, around: command, for: ImportCaller(verb: "test", in: context)
    ) { (path) throws(CommandFailure) in
      let file: ScenarioFile = try context.product.scenarioToInspect(path)
      return (file.path, file.experiment.programs?.folder)
    }
    if let text = services.lackOfServices {
      throw CommandFailure(text, verdict: CommandVerdict(lacking: .serviceLeftOut, text))
    }
    scenario = try services.scenarioWithoutSecrets()
  }
}
