import OrreryImages
import OrreryPlatform
import OrreryServers
import Supervisor
import Terminal
import Text

/// `orrery new cluster compose.yaml`: writes a scenario beside a Compose file.
struct ComposeImport {
  /// Where a service's image is, and the image itself if it is there yet.
  private typealias Source = (reference: String, image: ContainerImage?)

  let context: CommandContext

  func run(_ words: [String]) throws(CommandFailure) -> ExitCode {
    let path: String = words[0].replacing(/\.\w+$/, with: ".json5")
    guard !FileManager.default.fileExists(atPath: path) else {
      throw CommandFailure(
        "\(Program.name) new: \(path) is there already\n  rename it, or remove it\n", code: .usage)
    }
    let project = try ComposeProject(
      words.filter(ComposeProject.isFile), testing: context.arguments[.exitCodeFrom])
    let all: [ComposeService] = try ordered(servicesOf: project)
    let sources: [Source] = try sources(of: all, in: words.filter { !ComposeProject.isFile($0) })
    let prepared: [String] = zip(all, sources).filter {
      AntithesisFiles(of: $1.image, mounting: $0.placements).hasTestCommands
    }.map(\.0.name)
    let test: String? = try test(among: all, withTemplates: prepared)
    var services: [ComposeService] = all
    for place in all.indices {
      let isTest: Bool = all[place].name == test
      services[place].convert(from: sources[place].reference, among: all, isTest: isTest)
      if isTest, all[place].replicas > 1 {
        services[place].set("count", .integer(all[place].replicas))
      }
      services[place].hasTemplates = prepared.contains(all[place].name)
      if isTest, services[place].hasTemplates {
        services[place].set("templates", .flag(true))
      }
    }
    try refuse(
      services.flatMap { service in service.refusals.map { "\(service.name): \($0)" } },
      because: "nodes cannot have what these services ask for")
    let scenario = ComposeScenario(
      project: project, servers: services.filter { $0.name != test },
      test: services.first { $0.name == test })
    try OutputFile.write(scenario.text, to: path)
    // What Compose allows and a scenario does not is told at its place in the file.
    _ = try context.product.scenarioToInspect(path)

    tell(scenario, at: path, lacksImages: sources.contains { $0.image == nil })
    return .clean
  }

  private func refuse(_ lines: [String], because reason: String) throws(CommandFailure) {
    guard !lines.isEmpty else { return }
    throw CommandFailure(
      badInput: "\(Program.name) new: \(reason)\n"
        + lines.map { "\(PrintableText($0))" }.indentedLines
        + "Change them, or give them a profile, in a second Compose file after the first.\n")
  }

  func ordered(servicesOf project: ComposeProject) throws(CommandFailure)
    -> [ComposeService]
  {
    let names: [String] = project.resolved[["services"]]?.children.map(\.step) ?? []
    guard (1...250).contains(names.count) else {
      throw CommandFailure(
        badInput: "\(Program.name) new: the project must have 1 to 250 services\n")
    }
    var rest: [ComposeService] = names.map { ComposeService($0, of: project) }.filter {
      $0.replicas > 0
    }
    var done: [ComposeService] = []
    while let next = rest.firstIndex(where: {
      Set($0.dependencies.map(\.name)).isDisjoint(with: rest.lazy.map(\.name))
    }) {
      done.append(rest.remove(at: next))
    }
    try refuse(rest.map(\.name), because: "these services depend on each other")
    return done
  }

  /// Looks in the archives that are named, and then asks the user's engine; nothing is pulled.
  private func sources(of all: [ComposeService], in archives: [String]) throws(CommandFailure)
    -> [Source]
  {
    var sources: [Source] = []
    for service in all {
      let folder: String = service.project.folder
      let paths: [String] = archives.map {
        service.project.relative(URL(fileURLWithPath: $0).standardizedFileURL.path)
      }
      let references: [String] = paths.map {
        "\($0.first.map("./".contains) == true ? "" : "./")\($0):\(service.image)"
      }
      var (found, reasons): (Source?, [String]) = (nil, [])
      for reference in references + [service.image] where found == nil {
        do throws(ImageError) {
          let image: ContainerImage = try .named(reference, from: folder) {
            context.hint("\(PrintableText($0))")
          }
          found = (reference, image)
        } catch {
          reasons += TextLayout.wrap("\(PrintableText("\(reference): \(error)"))", width: 78)
          if !error.isAbsence { break }
        }
      }
      guard found != nil || archives.isEmpty else {
        throw CommandFailure(
          badInput: "\(Program.name) new: there is no image for \(PrintableText(service.name))\n"
            + reasons.indentedLines)
      }
      sources.append(found ?? (service.image, nil))
    }
    return sources
  }

  private func test(among all: [ComposeService], withTemplates prepared: [String])
    throws(CommandFailure) -> String?
  {
    let needed: [String] = all.flatMap(\.dependencies).map(\.name)
    let leaves: [String] = all.count > 1 ? all.map(\.name).filter { !needed.contains($0) } : []
    guard let named = context.arguments[.exitCodeFrom] else {
      let likely: [String] = leaves.filter(prepared.contains)
      let usual: String? = leaves.first(where: ["test", "tests", "sut"].contains)
      // Several services with templates all stay roles, since clients share one image and one command.
      return likely.count == 1 && (prepared.count == 1 || usual != nil) ? likely[0] : usual
    }
    guard !leaves.contains(named) else { return named }
    throw CommandFailure(
      "\(Program.name) new: --exit-code-from needs a service on which no other depends\n"
        + TextLayout.wrap("\(PrintableText("one of " + leaves.joined(separator: ", ")))", width: 78)
        .indentedLines,
      code: .usage)
  }

  private func tell(_ scenario: ComposeScenario, at path: String, lacksImages: Bool) {
    let test: String =
      scenario.test.map { "\(PrintableText($0.name)) as the test" }
      ?? (scenario.runsTemplatesOfRoles ? "their templates as the test" : "no test")
    context.print(
      "wrote \(path): \(TextLayout.counted(scenario.servers.count, noun: "role")), and \(test)")
    if !scenario.omissions.isEmpty { context.print("\nNot carried over:") }
    for omission in scenario.omissions {
      context.print("  " + TextLayout.wrap(omission, width: 76).joined(separator: "\n    "))
    }
    if context.arguments.words[1].hasSuffix(".json") {
      context.hint(
        "warning: values from your shell, or from env files elsewhere, are in the scenario")
    }
    var steps: [String] =
      lacksImages ? ["docker compose pull --ignore-buildable; docker compose build"] : []
    if scenario.test == nil, !scenario.runsTemplatesOfRoles {
      steps.append("put your test into clients, or convert again with --exit-code-from")
    }
    steps.append(
      "\(Program.name) fuzz \(ShellWord(path)) --allow-scenario --for 10m --max-failures 1")
    context.hint("\nNext: " + steps.joined(separator: "\n      "))
  }
}
