import OrreryBase
import OrreryImages
import OrreryPlatform
import OrreryServers
import Scenarios
import Terminal
import Text

/// Turns the services of a Compose file into servers for `orrery test --with`.
///
/// Each runs in its image if this machine has that, and otherwise from a locally installed executable such as
/// `redis-server`.
extension ServicesImport {
  /// Adds the Compose services named in `chosen`, and their dependencies, to the servers that are simulated for the
  /// user's tests.
  ///
  /// If `chosen` is empty, it adds all that have no profile, except the tests and the usual dashboards.
  mutating func add(_ project: ComposeProject, only chosen: [String], isOfWorkflow: Bool)
    throws(CommandFailure)
  {
    if !isOfWorkflow { try chooseHost(among: project.servicesInStartOrder(for: caller)) }
    let all: [ComposeService] = try services(of: project, only: chosen)
    var kept: [ComposeService] = wanted(among: all, chosen: chosen)
    (services, isChoosable) = (kept, choice.isTried && chosen.isEmpty)
    if project.folder != FileManager.default.currentDirectoryPath {
      options = options.setting("folder", to: .text(project.folder))
    }
    for index in kept.indices {
      let image: ContainerImage? = try? kept[index].localImage.get()
      (kept[index].imageVolumes, kept[index].hasImageCheck) = (
        image?.volumes, image?.settings.health?.command != nil
      )
    }
    for var service in kept {
      subject = service.role
      defer { subject = nil }
      service.convert(from: service.image, among: kept, isTest: false)
      guard !service.hasImage, service.kind == nil, let builder = service.builder else {
        do throws(CommandFailure) {
          try add(service, besides: kept, inventingVariables: isOfWorkflow)
        } catch {
          // Whether the tests need it shows when they run.
          guard isChoosable, kept.count > 1 else { throw error }
          let lack: String = "its image \(service.image) is not on this machine"
          let other: String = "no installed server can replace it; name it in --with to see why"
          unstarted.append((service.name, service.kind == nil ? lack : other))
        }
        continue
      }
      if let obstacle = add(unbuilt: service, builtBy: builder, among: kept) {
        unstarted.append((service.name, "no image of it is built, and \(obstacle.words)"))
      }
    }
    guard unstarted.isEmpty else { return startableServices = independent(among: kept, in: all) }
    guard !kept.isEmpty else { throw caller.failure("the file has no server to start") }
  }

  /// The names of the services that need none of the unstarted ones; `all` is in the order of their starts.
  private func independent(among kept: [ComposeService], in all: [ComposeService]) -> [String] {
    var lost: [String] = unstarted.map(\.name)
    for service in all where service.dependencies.contains(where: { lost.contains($0.name) }) {
      lost.append(service.name)
    }
    return kept.map(\.name).filter { !lost.contains($0) }
  }

  /// Leaves out the tests, the dashboards and a needless ZooKeeper, and puts the servers first that wait for no other
  /// service.
  private func wanted(among all: [ComposeService], chosen: [String]) -> [ComposeService] {
    let needed: [String] = chosen + all.flatMap(\.dependencies).map(\.name)
    let tests: [String] = all.map(\.name).filter {
      ComposeService.usualTestNames.contains($0) && !chosen.contains($0)
    }
    let dashboards: [String] = all.filter {
      $0.isDashboard && !needed.contains($0.name) && !$0.hasImage
    }.map(\.name)
    let rest: [ComposeService] = all.filter { !(tests + dashboards).contains($0.name) }
    let keepers: [String] = Self.needlessZooKeepers(among: rest).filter { !chosen.contains($0) }
    for (names, reason) in [
      (tests, "being the project's tests"), (dashboards, "being only for people"),
      (keepers, "since the installed Kafka needs no ZooKeeper"),
    ] where !names.isEmpty {
      caller.note("not started, \(reason): \(names.joined(separator: ", "))")
    }
    let kept: [ComposeService] = rest.filter { !keepers.contains($0.name) }
    let isFirst = { (service: ComposeService) in
      service.builder == nil && !service.usesKafkaTools
        && service.dependencies.allSatisfy { keepers.contains($0.name) }
    }
    return kept.filter(isFirst) + kept.filter { !isFirst($0) }
  }

  /// Returns the Compose services named in `chosen`, or if that is empty all whose profile is on or that have none,
  /// together with the services that they depend on.
  private func services(
    of project: ComposeProject, only chosen: [String]
  ) throws(CommandFailure) -> [ComposeService] {
    let all: [ComposeService] = try project.servicesInStartOrder(for: caller)
    if let name = chosen.first(where: { !all.map(\.name).contains($0) }) {
      throw caller.failure(
        "the file has no service \"\(name)\"", "it has \(all.map(\.name).joined(separator: ", "))")
    }
    let active: [String] = project.profilesOfVariables
    let usual: [ComposeService] = all.filter { service in
      service.name == choice.host || active.contains("*")
        || service.resolved[["profiles"]]?.scalars.contains(where: active.contains) != false
    }
    var wanted: [String] = chosen.isEmpty ? usual.map(\.name) : chosen
    for service in all.reversed() where wanted.contains(service.name) {
      wanted += service.dependencies.map(\.name)
    }
    return all.filter { wanted.contains($0.name) }
  }

  /// Adds one Compose service to the simulated servers, and points the server's own clients to it.
  ///
  /// Any other variable, such as `DATABASE_URL`, could override a default of the project, which a Compose file relies
  /// on.
  ///
  /// `convert` must have been called on the service.
  private mutating func add(
    _ service: ComposeService, besides all: [ComposeService], inventingVariables: Bool
  )
    throws(CommandFailure)
  {
    var settings: ServerSettings? = service.kind.map { ServerSettings(of: $0, in: service) }
    var keys: JSON5Value = service.keys
    if service.hasImage {
      try prepareImage(of: service)
      if service.builder != nil {
        caller.note("running \(service.name) in its built image \(service.image)")
      }
      keys = keys.filled(with: [("memory_mib", .integer(ComposeService.usualMemory))])
      if settings != nil { keys = keys.setting("preemption", to: .flag(false)) }
    } else if var own = settings {
      keys =
        try own.kind == .kafka
        ? kafkaKeys(for: service, with: own, among: all) : installedKeys(for: service, with: &own)
      settings = own
      allowForStart(of: own.kind)
    } else if let own = nginxKeys(for: service) {
      keys = own
    } else if let own = try kafkaJobKeys(for: service, among: all) {
      keys = own
    } else {
      throw failure(forImageOf: service, besides: all)
    }
    if let settings, settings.broker.servesClients {
      let usual: String = "\(settings.port):\(settings.port)"
      if keys[["publish"]] == nil, !publishedPorts.contains(settings.port) {
        keys = keys.setting("publish", to: .list([.text(usual)]))
      }
      let mapping: String? = keys[["publish"]]?.scalars.first { $0.hasSuffix(":" + settings.port) }
      let variables: [Variable] =
        mapping.map { settings.variablesOfClients(at: String($0.prefix { $0 != ":" })) } ?? []
      add(variables.filter { inventingVariables || ServerSettings.suitsComposeFile($0.name) })
    }
    add(role: service.role, count: .integer(service.replicas), keys: keys)
  }

  /// Says that a service can run only in its image, which is missing or built for another platform.
  private func failure(forImageOf service: ComposeService, besides all: [ComposeService])
    -> CommandFailure
  {
    if let error = service.platformError {
      return caller.failure("cannot use the image \(service.image)", error.description)
    }
    let others: [String] = all.filter { $0.kind != nil }.map(\.name)
    return caller.failure(
      "\(service.name) needs the image \(service.image), which is not on this machine",
      "run docker pull \(service.image)",
      others.isEmpty ? "" : "or choose services, as in --with FILE:\(others.joined(separator: ","))"
    )
  }

  /// Prepares to run a Compose service in its container image, or fails if it needs what a simulated machine lacks,
  /// such as a host device.
  ///
  /// It records the ignored Compose settings, allows more time for starting, and names the `.env` files if the service
  /// uses variables.
  private mutating func prepareImage(of service: ComposeService) throws(CommandFailure) {
    if let refusal = service.refusals.first {
      throw caller.failure("\(service.name) asks for \(refusal), which a simulated machine lacks")
    }
    add(omissions: service.omissions, of: service)
    allowForStart(of: nil)
    guard JSON5Writer.line(service.keys).contains("$") || service.keys[["env_file"]] != nil else {
      return
    }
    options = options.setting(
      "variables", to: .list(service.project.variableFiles.map(JSON5Value.text)))
  }

  /// Returns the JSON object that tells Orrery to run a locally installed server, such as `redis-server`, in place of a
  /// Compose service whose image is missing.
  private mutating func installedKeys(
    for service: ComposeService, with settings: inout ServerSettings
  )
    throws(CommandFailure) -> JSON5Value
  {
    let server: InstalledServer = try InstalledServer(
      settings.kind, standingFor: service.image, for: caller)
    if let obstacle = settings.adaptToInstalledServer(isMariaDB: server.isMariaDB) {
      throw refusal(of: service, by: server.title, since: obstacle)
    }
    noteSubstitute(
      server.title, for: service,
      isOfOtherProduct: server.isOfOtherProduct || service.isExtendedPostgres)
    var own: ComposeService = service
    let files: JSON5Value = (service.keys[["files"]] ?? .object(of: [])).filled(
      with: settings.copiedFiles)
    if !files.children.isEmpty { own.set("files", files) }
    return server.keys(with: settings).filled(
      with: carriedKeys(of: own, losing: settings.omissions))
  }

  /// Says why the installed server with that title cannot replace a service's image.
  func refusal(of service: ComposeService, by title: String, since obstacle: String)
    -> CommandFailure
  {
    caller.failure(
      "the installed \(title) cannot replace \(service.name): \(obstacle)",
      "change that, or run docker pull \(service.image)")
  }

  /// Records that the installed server with that title replaces a service's image.
  ///
  /// That limits the verdict, unless it has the version that the image's tag names.
  mutating func noteSubstitute(
    _ title: String, for service: ComposeService, isOfOtherProduct: Bool = false
  ) {
    let isBuilt: Bool = service.resolved[["build"]] != nil
    if isBuilt {
      add(omissions: ["its Dockerfile, apart from the files that it copies"], of: service)
    }
    let image: String = isBuilt ? service.plainBase ?? service.image : service.image
    let lack: String = service.platformError.map { "\(image): \($0)" } ?? "no image \(image) here"
    if !isOfOtherProduct, ComposeService.names(versionIn: title, by: image) {
      return caller.note("\(lack); using the installed \(title)")
    }
    add(standIn: "\(service.name) ran on the installed \(title) (\(lack))")
  }

  /// Returns the keys of a service that an installed server keeps, and names what it loses, beginning with `others`.
  mutating func carriedKeys(of service: ComposeService, losing others: [String]) -> [(
    String, JSON5Value
  )] {
    // Only a container's files are interpolated, and may lie inside one another.
    let files: [(step: String, value: JSON5Value)] = service.keys[["files"]]?.children ?? []
    let dropped: [String] = files.filter { path, source in
      source[["content"]]?.scalar?.contains("$") == true
        || files.contains { path.hasPrefix($0.step + "/") }
    }.map(\.step)
    add(omissions: others + dropped + service.lostVolumes, of: service)
    let own: JSON5Value = service.keys.changing(["files"]) { $0.removing(dropped) } ?? service.keys
    return Self.standInKeys(of: own)
  }

  /// Those keys of a converted service that mean the same for an installed server.
  static func standInKeys(of keys: JSON5Value) -> [(String, JSON5Value)] {
    let kept: [String] = [
      "publish", "files", "aliases", "hostname", "after", "after_start", "network_of",
      "extra_hosts", "secret_files",
    ]
    return keys.children.filter { kept.contains($0.step) }.map { ($0.step, $0.value) }
      + disk(holding: keys[["files"]])
  }

  /// The key that puts `/run/secrets` on the disk for such files, since `/run` starts empty without an image.
  static func disk(holding files: JSON5Value?) -> [(key: String, value: JSON5Value)] {
    files?.children.contains { $0.step.hasPrefix("/run/secrets/") } == true
      ? [("disk", .list([.text("/run/secrets")]))] : []
  }
}

extension ComposeService {
  /// The well-known server, such as Redis, that the Compose service runs, judged by the last part of its image's name;
  /// nil if it is none of them.
  ///
  /// An image that is built on such a server, with no command of its own, counts as that server.
  var kind: UsualServer? {
    if kafkaImage != nil { return usesKafkaTools ? nil : .kafka }
    if isExtendedPostgres { return .postgres }
    // Other images with the name `kafka` take other variables.
    return [image, plainBase].compactMap { $0.flatMap { UsualServer(named: Self.product(of: $0)) } }
      .first { $0 != .kafka }
  }

  /// Whether its image is PostgreSQL with an extension, which the installed one may lack.
  var isExtendedPostgres: Bool {
    ["postgis", "pgvector", "timescaledb"].contains(Self.product(of: image))
  }

  /// The image on which its Dockerfile builds; nil if it has none, or one that sets a command.
  var plainBase: String? {
    (try? dockerfile()).flatMap { $0.command.isEmpty && $0.entrypoint.isEmpty ? $0.base : nil }
  }

  /// The volumes that it shares with other services, which only containers do.
  var lostVolumes: [String] {
    (keys[["volumes"]]?.scalars ?? []).map {
      "the sharing of \($0.after(":") ?? $0) with other services"
    }
  }

  /// Whether an image's tag, as in `redis:7.0-alpine`, names the version in a title such as `redis-server 7.0.15`.
  static func names(versionIn title: String, by image: String) -> Bool {
    let tag: Substring = image.prefix { $0 != "@" }.fileName.drop { $0 != ":" }.dropFirst()
    guard let named = tag.prefixMatch(of: /v?(\d+(?:\.\d+)*)/)?.1,
      let found = title.firstMatch(of: /\d+(?:\.\d+)+/)?.output
    else { return false }
    return found.split(separator: ".").starts(with: named.split(separator: "."))
  }

  static func product(of image: String) -> String {
    String(image.prefix { $0 != "@" }.fileName.prefix { $0 != ":" })
  }

  /// The service whose `build` makes this one's image, which is mostly itself; nil if the image is not the project's.
  var builder: ComposeService? {
    let all: [ComposeService] = (project.resolved[["services"]]?.children ?? []).map {
      ComposeService($0.step, of: project)
    }
    return ([self] + all).first { $0.resolved[["build"]] != nil && $0.image == image }
  }

  /// Whether the image is one of the usual web interfaces for administration or monitoring, which no test calls.
  fileprivate var isDashboard: Bool {
    let products: [String] = [
      "adminer", "pgadmin4", "pgweb", "phpmyadmin", "mongo-express", "redis-commander",
      "redisinsight", "flower",
      "grafana", "prometheus", "portainer", "portainer-ce", "kafka-ui", "kafdrop", "akhq",
      "kafka-manager", "cp-enterprise-control-center",
    ]
    return products.contains(Self.product(of: image))
  }

  /// Whether the service's image is on this machine; false also if the container engine does not answer.
  var hasImage: Bool { (try? localImage.get()) != nil }

  /// The error from loading the service's image if that is on this machine but built for another platform; otherwise
  /// nil.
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
