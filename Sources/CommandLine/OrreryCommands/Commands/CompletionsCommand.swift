import Terminal
import OrreryPlatform

/// `orrery completions`: what a shell needs to complete command lines.
struct CompletionsCommand {
  /// What can be printed.
  enum Kind: String, CaseIterable {
    case bash, zsh, fish
    /// The scenarios, for which the scripts ask while somebody types.
    case names
  }

  let context: CommandContext

  func run() -> ExitCode {
    let kind = context.arguments.words.first.flatMap(Kind.init(rawValue:)) ?? .bash
    switch kind {
    case .bash: StandardOutput.writeVerbatim(CompletionScript.bash())
    case .zsh: StandardOutput.writeVerbatim(CompletionScript.zsh())
    case .fish: StandardOutput.writeVerbatim(FishCompletions.text())
    case .names: for name in context.product.scenarioNames { context.print(name) }
    }
    return .clean
  }
}

/// `orrery manual`: the pages of all verbs for `man`, in a folder.
struct ManualCommand {
  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    let folder = context.arguments.words[0]
    let pages =
      [(Program.name, ManualPage.text())]
      + CommandTable.orrery.visibleCommands.map {
        ("\(Program.name)-\($0.name)", ManualPage.text(about: $0))
      }
    for (name, text) in pages { try OutputFile.write(text, to: "\(folder)/\(name).1") }
    context.hint("wrote \(pages.count) pages to \(folder)")
    return .clean
  }
}
