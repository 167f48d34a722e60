import OrreryImages
import OrreryPlatform
import OrreryServers
import Supervisor
import Terminal
import Text

/// `orrery new cluster compose.yaml`: writes a scenario beside a Compose file.
struct ComposeImport {
  /// Where a service's image is, and the image itself if it is there yet.
  private struct Source {
    let reference: String
    var image: ContainerImage?
    /// Whether it was found by its tag alone, although its name has a digest.
    var isUnpinned: Bool = false

    func inform(_ service: inout ComposeService) {
      service.imageVolumes = image?.volumes
      guard isUnpinned else { return }
      service.omissions.append("the digest of its image, which the archive does not record")
    }
  }

  let context: CommandContext

  func run(_ words: [String]) throws(CommandFailure) -> ExitCode {
    let path: String = words[0].replacing(/\.\w+$/, with: ".json5")
    guard !FileManager.default.fileExists(atPath: path) else {
      throw CommandFailure(
        "\(Program.name) new: \(path) is there already\n  rename it, or remove it\n", code: .usage)
    }
    let project = try ComposeProject(words.filter(ComposeProject.isFile), selecting: selection)
    var all: [ComposeService] = try ordered(servicesOf: project)
    let sources: [Source] = try sources(of: all, in: words.filter { !ComposeProject.isFile($0) })
    for place in all.indices { sources[place].inform(&all[place]) }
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

  private var selection: ComposeProject.Selection {
    let list = { (text: String?) -> [String] in text?.split(separator: ",").map(String.init) ?? [] }
    return ComposeProject.Selection(
      test: context.arguments[.exitCodeFrom], profiles: list(context.arguments[.profile]),
      variableFiles: list(context.arguments[.envFile]))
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
      let places: [String] = archives.map {
        let path: String = service.project.relative(
          URL(fileURLWithPath: $0).standardizedFileURL.path)
        return "\(path.first.map("./".contains) == true ? "" : "./")\(path):"
      }
      sources.append(try source(of: service, in: places))
    }
    return sources
  }

  /// Each place is what stands before an image's name in a reference.
  private func source(of service: ComposeService, in places: [String]) throws(CommandFailure)
    -> Source
  {
    var untried: [Source] = (places + [""]).map { Source(reference: $0 + service.image) }
    var (reasons, isAbsent): ([String], Bool) = ([], true)
    while isAbsent, !untried.isEmpty {
      var source: Source = untried.removeFirst()
      do throws(ImageError) {
        source.image = try .named(source.reference, from: service.project.folder) {
          context.hint("\(PrintableText($0))")
        }
        return source
      } catch {
        reasons += TextLayout.wrap("\(PrintableText("\(source.reference): \(error)"))", width: 78)
        isAbsent = error.isAbsence
        if error.lacksDigests {
          let place: Substring = source.reference.dropLast(service.image.count)
          let tagged: String = place + ImageName(service.image).unpinned
          untried.insert(Source(reference: tagged, isUnpinned: true), at: 0)
        }
        if error.isOfOtherPlatform, places.isEmpty {
          context.hint("warning: " + reasons.joined(separator: "\n  "))
        }
      }
    }
    guard !places.isEmpty else { return Source(reference: service.image) }
    throw CommandFailure(
      badInput: "\(Program.name) new: there is no image for \(PrintableText(service.name))\n"
        + reasons.indentedLines)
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
      lacksImages ? ["docker compose pull --ignore-buildable; docker compose build"] : []
    if scenario.test == nil, !scenario.runsTemplatesOfRoles {
      steps.append("put your test into clients, or convert again with --exit-code-from")
    }
    steps.append(
      "\(Program.name) fuzz \(ShellWord(path)) --allow-scenario --for 10m --max-failures 1")
    context.hint("\nNext: " + steps.joined(separator: "\n      "))
  }
}

extension ContainerImage {
  var volumes: [String] { (settings.volumes ?? [:]).keys.sorted() }
}
