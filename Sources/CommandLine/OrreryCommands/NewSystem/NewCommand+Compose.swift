import OrreryImport
import OrreryPlatform
import Terminal

extension NewCommand {
  /// `orrery new cluster compose.yaml`: writes a scenario beside the first of the files that the user names.
  func writeScenario(ofCompose paths: [String]) throws(CommandFailure) -> ExitCode {
    let path: String = paths[0].replacing(/\.\w+$/, with: ".json5")
    guard !FileManager.default.fileExists(atPath: path) else {
      throw CommandFailure(
        "\(Program.name) new: \(path) is there already\n  rename it, or remove it\n", code: .usage)
    }
    let list = { (text: String?) -> [String] in text?.split(separator: ",").map(String.init) ?? [] }
    let selection: ComposeSelection = ComposeSelection(
      test: context.arguments[.exitCodeFrom], profiles: list(context.arguments[.profile]),
      variableFiles: list(context.arguments[.envFile]))
    let scenario: ComposeScenario = try ComposeImport(
      selection, for: ImportCaller(verb: "new", in: context)
    ).scenario(from: paths)
    try OutputFile.write(scenario.text(dated: TemplateDate.day), to: path)
    // What Compose allows and a scenario does not is reported at its line in the new file.
    _ = try context.product.scenarioToInspect(path)
    tell(about: scenario, at: path)
    return .clean
  }

  /// Prints what was written, what was left out, and the commands to run next.
  private func tell(about scenario: ComposeScenario, at path: String) {
    let test: String =
      scenario.testName.map { "\(PrintableText($0)) as the test" }
      ?? (scenario.runsTemplatesOfRoles ? "their templates as the test" : "no test")
    context.print(
      "wrote \(path): \(TextLayout.counted(scenario.roleCount, noun: "role")), and \(test)")
    for (heading, lines) in scenario.omissions {
      context.print("\n" + heading)
      for line in lines {
        context.print("  " + TextLayout.wrap(line, width: 76).joined(separator: "\n    "))
      }
    }
    if context.arguments.words[1].hasSuffix(".json") {
      context.hint(
        "warning: values from your shell, or from env files elsewhere, are in the scenario")
    }
    var steps: [String] =
      scenario.lacksImages ? ["docker compose pull --ignore-buildable; docker compose build"] : []
    if scenario.testName == nil, !scenario.runsTemplatesOfRoles {
      steps.append("put your test into clients, or convert again with --exit-code-from")
    }
    steps.append(
      "\(Program.name) fuzz \(ShellWord(path)) --allow-scenario --for 10m --max-failures 1")
    context.hint("\nNext: " + steps.joined(separator: "\n      "))
  }
}
