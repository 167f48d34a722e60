import OrreryPlatform
import Terminal

/// Histories as other verbs take them.
extension CheckCommand {
  /// Judges a history for another verb, which understands some of the same options.
  static func judge(
    _ path: String, for context: CommandContext, options: [String], picture: String? = nil
  ) throws(CommandFailure) -> ExitCode {
    var words = ["check", path] + options
    for option in [OptionName<String>.model, .checker, .consistency] {
      if let value = context.arguments[option] { words += ["--\(option.text)", value] }
    }
    guard case .command(let arguments, _)? = try? ArgumentParser.parse(words) else {
      throw CommandFailure(
        "\(Program.name) \(context.arguments.command.name): \(path) cannot be checked\n",
        code: .usage
      ).inert(quoting: [path])
    }
    return try CheckCommand(
      context: CommandContext(arguments, options: context.options, product: context.product),
      picture: picture
    ).run()
  }
}

extension CommandContext {
  /// The file that the command line names, if it holds a history rather than a scenario or a capsule.
  var historyFile: String? {
    arguments.words.first {
      UserPath.isFile($0) && !$0.hasSuffix(".json5") && !$0.hasSuffix(CapsuleFile.suffix)
    }
  }
}
