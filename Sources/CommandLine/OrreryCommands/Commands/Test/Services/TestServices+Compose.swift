import OrreryImages
import OrreryPlatform
import OrreryServers
import Scenarios
import Terminal
import Text

/// A service runs in its image if this machine has that, and otherwise as the installed server of its kind.
extension TestServices {
  mutating func add(_ project: ComposeProject, only chosen: [String], in context: CommandContext)
    throws(CommandFailure)
  {
    let all: [ComposeService] = try Self.services(of: project, only: chosen, in: context)
    var kept: [ComposeService] = all.filter { service in
      let isOfProject: Bool =
        ["test", "tests", "sut"].contains(service.name)
        || service.resolved[["build"]] != nil && !service.hasImage && service.kind == nil
      return chosen.contains(service.name) || !isOfProject
    }
    let omitted: [String] = all.map(\.name).filter { !kept.map(\.name).contains($0) }
    if !omitted.isEmpty {
      Self.note("not started, being the project's own code: \(omitted.joined(separator: ", "))")
    }
    guard !kept.isEmpty else { throw Self.failure("the file has no server to start") }
    if project.folder != FileManager.default.currentDirectoryPath {
      options = options.setting("folder", to: .text(project.folder))
    }
    for place in kept.indices {
      kept[place].imageVolumes = try? kept[place].localImage.get().volumes
    }
    var containers: [ComposeService] = []
    for var service in kept {
      service.convert(from: service.image, among: kept, isTest: false)
      try add(service, besides: kept)
      if service.hasImage { containers.append(service) }
    }
    let further: [(String, JSON5Value)] = [
      ("not_carried_over", .list(ComposeScenario.reminders(of: containers))),
      ("hostnames", ComposeScenario.replicaNames(of: kept)),
    ]
    options = options.filled(with: further.filter { !$1.children.isEmpty })
  }

  /// Those that are chosen and those that they need; without a choice, all that have no profile.
  private static func services(
    of project: ComposeProject, only chosen: [String], in context: CommandContext
  ) throws(CommandFailure) -> [ComposeService] {
    let all: [ComposeService] = try ComposeImport(context: context).ordered(servicesOf: project)
    if let name = chosen.first(where: { !all.map(\.name).contains($0) }) {
      throw failure(
        "the file has no service \"\(name)\"", "it has \(all.map(\.name).joined(separator: ", "))")
    }
    var wanted: [String] =
      chosen.isEmpty ? all.filter { $0.resolved[["profiles"]] == nil }.map(\.name) : chosen
    for service in all.reversed() where wanted.contains(service.name) {
      wanted += service.dependencies.map(\.name)
    }
    return all.filter { wanted.contains($0.name) }
  }

  private mutating func add(_ service: ComposeService, besides all: [ComposeService])
    throws(CommandFailure)
  {
    var settings: ServerSettings? = service.kind.map { ServerSettings(of: $0, in: service) }
    var keys: JSON5Value = service.keys
    if service.hasImage {
      try prepareImage(of: service)
      keys = keys.filled(with: [("memory_mib", .integer(ComposeService.usualMemory))])
      if settings != nil { keys = keys.setting("preemption", to: .flag(false)) }
    } else if var own = settings {
      keys = try Self.installedKeys(for: service, with: &own)
      settings = own
      allowForStart(of: own.kind)
    } else if let error = service.platformError {
      throw Self.failure("cannot use the image \(service.image)", error.description)
    } else {
      let others: [String] = all.filter { $0.kind != nil }.map(\.name)
      throw Self.failure(
        "\(service.name) needs the image \(service.image), which is not on this machine",
        "run docker pull \(service.image)",
        others.isEmpty || service.project.isOfWorkflow
          ? "" : "or choose services, as in --with FILE:\(others.joined(separator: ","))")
    }
    if let settings {
      let usual: String = "\(settings.port):\(settings.port)"
      if keys[["publish"]] == nil, !publishedPorts.contains(settings.port) {
        keys = keys.setting("publish", to: .list([.text(usual)]))
      }
      let mapping: String? = keys[["publish"]]?.scalars.first { $0.hasSuffix(":" + settings.port) }
      if let mapping { add(settings.variablesOfClients(at: String(mapping.prefix { $0 != ":" }))) }
    }
    add(role: service.role, count: .integer(service.replicas), keys: keys)
  }

  private mutating func prepareImage(of service: ComposeService) throws(CommandFailure) {
    if let refusal = service.refusals.first {
      throw Self.failure("\(service.name) asks for \(refusal), which a simulated machine lacks")
    }
    if !service.omissions.isEmpty {
      Self.note("not carried over of \(service.name): \(service.omissions.joined(separator: "; "))")
    }
    allowForStart(of: nil)
    guard JSON5Writer.line(service.keys).contains("$") || service.keys[["env_file"]] != nil else {
      return
    }
    options = options.setting(
      "variables", to: .list(service.project.variableFiles.map(JSON5Value.text)))
  }

  private static func installedKeys(
    for service: ComposeService, with settings: inout ServerSettings
  )
    throws(CommandFailure) -> JSON5Value
  {
    let server: InstalledServer = try InstalledServer(settings.kind, standingFor: service.image)
    if let obstacle = settings.adaptToInstalledServer() {
      throw failure(
        "the installed \(server.title) cannot stand in for \(service.name): \(obstacle)",
        "change that, or run docker pull \(service.image)")
    }
    note(
      service.platformError.map { "\(service.image): \($0); using the installed \(server.title)" }
        ?? "no image \(service.image) here; using the installed \(server.title)")
    // Only a container's files are interpolated.
    let inline: [String] = (service.keys[["files"]]?.children ?? []).filter {
      $0.value[["content"]]?.scalar?.contains("$") == true
    }.map(\.step)
    let lost: [String] = inline + (service.keys[["volumes"]]?.scalars ?? [])
    if !lost.isEmpty {
      note("not carried over of \(service.name): \(lost.joined(separator: "; "))")
    }
    let own: JSON5Value = service.keys.changing(["files"]) { $0.removing(inline) } ?? service.keys
    let kept: [String] = [
      "publish", "files", "aliases", "hostname", "after", "after_start", "network_of",
      "extra_hosts",
    ]
    return server.keys(with: settings).filled(
      with: own.children.filter { kept.contains($0.step) }.map { ($0.step, $0.value) })
  }
}

extension ComposeService {
  /// By the last part of its image's name.
  fileprivate var kind: UsualServer? {
    let name: Substring = image.prefix { $0 != "@" }.split(separator: "/").last ?? ""
    return UsualServer(named: String(name.prefix { $0 != ":" }))
  }

  /// An engine that does not answer has none.
  fileprivate var hasImage: Bool { (try? localImage.get()) != nil }

  fileprivate var platformError: ImageError? {
    if case .failure(let error) = localImage, error.isOfOtherPlatform { error } else { nil }
  }

  fileprivate var localImage: Result<ContainerImage, ImageError> {
    Result { () throws(ImageError) in
      try ContainerImage.named(image, from: project.folder, pulling: .never) {
        StandardError.write("\(PrintableText($0))\n")
      }
    }
  }
}
