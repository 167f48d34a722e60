import Exploration
import OrreryImport
import OrreryServers
import Simulation
import Terminal
import Text

/// The servers that `orrery test --with` starts around the user's test command.
struct TestServices {
  /// The part of a scenario that describes the servers, their network and the tests' variables.
  let scenario: JSON5Value
  /// What a campaign with faults cannot say about the project, since some of its services do not run.
  let omissions: [String]

  /// Imports the value of `--with`, which is a list of servers or the path of a file.
  init(_ text: String, for command: [String], in context: CommandContext) throws(CommandFailure) {
    let services: ServicesImport = try ServicesImport(
      text, around: command, for: ImportCaller(verb: "test", in: context)
    ) { (path) throws(CommandFailure) in
      let file: ScenarioFile = try context.product.scenarioToInspect(path)
      return (file.path, file.experiment.programs?.folder)
    }
    scenario = services.scenarioWithoutSecrets
    omissions = services.unstartedServices.map {
      "the service \($0) was not started, so no fault has tested it; build its image, or name the services to "
        + "test, as in --with compose.yaml:db,cache"
    }
  }
}
