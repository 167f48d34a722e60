import OrreryImport
import Terminal

extension ImportCaller {
  /// Lets an import read files and print hints as the running command does.
  init(verb: String, in context: CommandContext) {
    self.init(
      verb: verb, read: { (path) throws(CommandFailure) in try ScenarioFile.read(path) },
      hint: { context.hint($0) })
  }
}
