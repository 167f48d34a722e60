import OrreryImport
import OrreryPlatform
import Terminal

/// `orrery new system NAME`: a package with a system of its own, to start from.
struct NewCommand {
  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    let name = context.arguments.words[1]
    if context.arguments.words[0] == "cluster", ComposeImport.isComposeFile(name) {
      return try writeScenario(ofCompose: Array(context.arguments.words.dropFirst()))
    }
    let stray: OptionName<String>? = [.profile, .envFile].first { context.arguments[$0] != nil }
    if let stray {
      throw CommandFailure(
        "\(Program.name) new: --\(stray.text) needs a Compose file\n"
          + "  as in \(Program.name) new cluster compose.yaml\n", code: .usage)
    }
    guard context.arguments.words[0] != "scenario" else { return try writeScenario(name) }
    if let extra = context.arguments.words.dropFirst(2).first {
      throw CommandFailure(
        "\(Program.name) new: unexpected argument \"\(extra)\"\n  only a scenario reads files\n",
        code: .usage)
    }
    guard context.arguments.words[0] == "system" else { return try writeCluster(name) }
    guard name.wholeMatch(of: /[a-z][a-z0-9-]*/) != nil, name != "orrery" else {
      throw CommandFailure(
        "\(Program.name) new: a package cannot be called \"\(name)\"\n"
          + "  small letters, digits and hyphens, such as my-queue; not orrery, which it depends on\n",
        code: .usage)
    }
    try requireAbsence(of: name)
    let template = SystemTemplate(name: name, dependency: try dependency())
    for file in template.files { try write(file, below: name) }
    context.print("wrote \(name)/: a primary-backup store with a known bug, to start from")
    context.hint(
      """

      Next: cd \(name) && swift test
            .build/debug/\(name) fuzz swarm --runs 200
            .build/debug/\(name) fuzz answers-before-sync --max-failures 1
      """)
    return .clean
  }

  private func requireAbsence(of name: String) throws(CommandFailure) {
    guard FileManager.default.fileExists(atPath: name) else { return }
    throw CommandFailure(
      "\(Program.name) new: \(name) is there already\n  choose another name, or remove it\n",
      code: .usage)
  }

  /// `orrery new cluster NAME`: the folder of `examples/servers` with that name.
  private func writeCluster(_ name: String) throws(CommandFailure) -> ExitCode {
    guard let files = ClusterTemplate.all.first(where: { $0.name == name })?.files else {
      let names: String = ClusterTemplate.all.map(\.name).joined(separator: ", ")
      throw CommandFailure(
        "\(Program.name) new: there is no cluster \"\(name)\"\n"
          + TextLayout.wrap("one of \(names)", width: 78).indentedLines
          + context.product.advice(about: name).indentedLines, code: .usage)
    }
    try requireAbsence(of: name)
    for file in files {
      try write(TemplateDate.renewed(in: file), below: name)
      if file.text.hasPrefix("#!") { chmod("\(name)/\(file.path)", 0o755) }
    }
    context.print("wrote \(name)/: a driver, scenarios and what starts the servers")
    let first: String = ClusterTemplate.firstScenario(among: files)
    context.hint(
      """

      Next: \(name)/README.md says which programs you need. Then run:
        cd \(name)
        \(Program.name) fuzz \(first) --allow-scenario --for 5m --max-failures 1
      """)
    return .clean
  }

  private func dependency() throws(CommandFailure) -> OrreryDependency {
    guard let place = context.arguments[.orrery] ?? Self.ownPackage else {
      throw CommandFailure(
        "\(Program.name) new: where is orrery's package?\n"
          + "  say so with --orrery FOLDER or --orrery URL@VERSION\n", code: .usage)
    }
    guard let dependency = OrreryDependency(place) else {
      throw CommandFailure(
        "\(Program.name) new: --orrery \(place) names no version\n"
          + "  add one, such as \(place)@1.2.0\n", code: .usage)
    }
    guard case .folder(let path) = dependency else { return dependency }
    let folder = URL(fileURLWithPath: path).standardizedFileURL
    guard FileManager.default.fileExists(atPath: folder.appending(path: "Package.swift").path)
    else {
      throw CommandFailure(
        badInput: "\(Program.name) new: there is no package in \(folder.path)\n")
    }
    return .folder(folder.path)
  }

  /// The package that this program was built from, if it is still there.
  private static var ownPackage: String? {
    var folder = URL(fileURLWithPath: #filePath)
    // This file, NewSystem, OrreryCommands, CommandLine and Sources.
    for _ in 0..<5 { folder.deleteLastPathComponent() }
    let manifest = folder.appending(path: "Package.swift").path
    return FileManager.default.fileExists(atPath: manifest) ? folder.path : nil
  }

  func write(
    _ file: SystemTemplate.File, below folder: String
  ) throws(CommandFailure) {
    let place = URL(fileURLWithPath: folder).appending(path: file.path)
    do {
      try FileManager.default.createDirectory(
        at: place.deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(file.text.utf8).write(to: place, options: .atomic)
    } catch {
      throw CommandFailure(
        "\(Program.name) new: cannot write \(place.path): \(SystemMessage.text(of: error))\n",
        code: .outputFailure)
    }
  }
}
