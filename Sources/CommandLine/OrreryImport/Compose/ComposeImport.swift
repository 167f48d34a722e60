import OrreryBase
import OrreryImages
import OrreryPlatform
import OrreryServers
import OrreryUserFiles
import Supervisor
package import Terminal
import Text

/// Converts a Docker Compose project into a scenario file, Orrery's description of a cluster to simulate, as
/// `orrery new cluster compose.yaml` does.
package struct ComposeImport {
  /// The result of looking for a Compose service's container image on this machine.
  ///
  /// `reference` is the name to write into the generated scenario file, such as `./images.tar:redis:7`. `image` is nil
  /// if it was not found.
  private struct Source {
    let reference: String
    var image: ContainerImage?
    /// Whether the Compose file pins the image with `@sha256:…`, but it was matched by its tag alone because the image
    /// archive records no digests.
    var isUnpinned: Bool = false

    /// Copies the `VOLUME` paths of the container image that was found into the Compose service that uses it, and adds
    /// a warning if the `@sha256:…` in the Compose file could not be verified.
    func apply(to service: inout ComposeService) {
      service.imageVolumes = image?.volumes
      service.hasImageCheck = image?.settings.health?.command != nil
      guard isUnpinned else { return }
      service.omissions.append("the digest of its image, which the archive does not record")
    }
  }

  private let selection: ComposeSelection
  private let caller: ImportCaller

  package init(_ selection: ComposeSelection, for caller: ImportCaller) {
    self.selection = selection
    self.caller = caller
  }

  /// Whether a path has the extension of a Compose file, or of the JSON that `docker compose config` prints.
  package static func isComposeFile(_ path: String) -> Bool {
    [".yaml", ".yml", ".json"].contains(where: path.hasSuffix)
  }

  /// Converts the Compose files among `paths` into the contents of an Orrery scenario file; the other paths are image
  /// archives or OCI layouts.
  package func scenario(from paths: [String]) throws(CommandFailure) -> ComposeScenario {
    let project: ComposeProject = try ComposeProject(
      paths.filter(Self.isComposeFile), selecting: selection, for: caller)
    var all: [ComposeService] = try project.servicesInStartOrder(for: caller)
    let sources: [Source] = try sources(of: all, in: paths.filter { !Self.isComposeFile($0) })
    for index in all.indices { sources[index].apply(to: &all[index]) }
    let templated: [String] = zip(all, sources).filter {
      AntithesisFiles(of: $1.image, mounting: $0.placements).hasTestCommands
    }.map(\.0.name)
    let test: String? = try test(among: all, withTemplates: templated)
    var services: [ComposeService] = all
    for index in all.indices {
      let isTest: Bool = all[index].name == test
      services[index].convert(from: sources[index].reference, among: all, isTest: isTest)
      if isTest, all[index].replicas > 1 {
        services[index].set("count", .integer(all[index].replicas))
      }
      services[index].hasTemplates = templated.contains(all[index].name)
      if isTest, services[index].hasTemplates {
        services[index].set("templates", .flag(true))
      }
    }
    try caller.refuse(
      services.flatMap { service in service.refusals.map { "\(service.name): \($0)" } },
      because: "nodes cannot have what these services ask for")
    // The output of `docker compose config` is no file to keep, and its values have been turned back into references.
    let file: String = paths.first(where: Self.isComposeFile) ?? ""
    let written: [String] = services.map { JSON5Writer.line($0.keys) }
    if !file.hasSuffix(".json"), let secrets = FileSecrets(at: file) {
      for index in services.indices {
        services[index].keys = try secrets.concealing(
          in: services[index].keys, of: file, for: caller)
      }
    }
    let hasSecrets: Bool = written != services.map { JSON5Writer.line($0.keys) }
    return ComposeScenario(
      project: project, servers: services.filter { $0.name != test },
      test: services.first { $0.name == test }, lacksImages: sources.contains { $0.image == nil },
      secretSource: hasSecrets ? file.fileName : nil)
  }

  /// Looks for each Compose service's image in the given archives, or else in the user's container engine, such as
  /// Docker; nothing is pulled.
  private func sources(of all: [ComposeService], in archives: [String]) throws(CommandFailure)
    -> [Source]
  {
    var sources: [Source] = []
    for service in all {
      let prefixes: [String] = archives.map {
        let path: String = service.project.relative(
          URL(fileURLWithPath: $0).standardizedFileURL.path)
        return "\(path.first.map("./".contains) == true ? "" : "./")\(path):"
      }
      sources.append(try source(of: service, in: prefixes))
    }
    return sources
  }

  /// Looks for a Compose service's image in each archive, and then in the user's container engine.
  ///
  /// Each of `prefixes`, such as `./images.tar:`, names an archive. A missing image is an error only if there are
  /// archives.
  private func source(of service: ComposeService, in prefixes: [String]) throws(CommandFailure)
    -> Source
  {
    var untried: [Source] = (prefixes + [""]).map { Source(reference: $0 + service.image) }
    var (reasons, isAbsent): ([String], Bool) = ([], true)
    while isAbsent, !untried.isEmpty {
      var source: Source = untried.removeFirst()
      do throws(ImageError) {
        source.image = try .named(source.reference, from: service.project.folder) {
          caller.hint("\(PrintableText($0))")
        }
        return source
      } catch {
        reasons += TextLayout.wrap(
          "\(PrintableText("\(source.reference): \(error)"))", width: ImportCaller.lineWidth)
        isAbsent = error.isAbsence
        if error.lacksDigests {
          let prefix: Substring = source.reference.dropLast(service.image.count)
          let tagged: String = prefix + ImageName(service.image).unpinned
          untried.insert(Source(reference: tagged, isUnpinned: true), at: 0)
        }
        if error.isOfOtherPlatform, prefixes.isEmpty {
          caller.hint("warning: " + reasons.joined(separator: "\n  "))
        }
      }
    }
    guard !prefixes.isEmpty else { return Source(reference: service.image) }
    throw CommandFailure(
      badInput: "\(caller.name): there is no image for \(PrintableText(service.name))\n"
        + reasons.indentedLines)
  }

  /// Returns the name of the Compose service that runs the project's tests, or nil if none does.
  ///
  /// That is the one that the user names, or else one on which no other depends and that has Antithesis test templates
  /// or a name such as `test`.
  private func test(among all: [ComposeService], withTemplates templated: [String])
    throws(CommandFailure) -> String?
  {
    let needed: [String] = all.flatMap(\.dependencies).map(\.name)
    let leaves: [String] = all.count > 1 ? all.map(\.name).filter { !needed.contains($0) } : []
    guard let named = selection.test else {
      let likely: [String] = leaves.filter(templated.contains)
      let usual: String? = leaves.first(where: ComposeService.usualTestNames.contains)
      // Several services with templates all stay roles, since clients share one image and one command.
      return likely.count == 1 && (templated.count == 1 || usual != nil) ? likely[0] : usual
    }
    guard !leaves.contains(named) else { return named }
    throw CommandFailure(
      "\(caller.name): --exit-code-from needs a service on which no other depends\n"
        + TextLayout.wrap(
          "\(PrintableText("one of " + leaves.joined(separator: ", ")))",
          width: ImportCaller.lineWidth
        )
        .indentedLines,
      code: .usage)
  }
}

extension ImportCaller {
  /// Throws an error that gives `reason` and lists the Compose services which cannot be simulated, one per line; does
  /// nothing if `lines` is empty.
  func refuse(_ lines: [String], because reason: String) throws(CommandFailure) {
    guard !lines.isEmpty else { return }
    throw CommandFailure(
      badInput: "\(name): \(reason)\n" + lines.map { "\(PrintableText($0))" }.indentedLines
        + "Change them, or give them a profile, in a second Compose file after the first.\n")
  }
}

extension ContainerImage {
  /// The paths that the image declares with `VOLUME`, in sorted order.
  var volumes: [String] { (settings.volumes ?? [:]).keys.sorted() }
}
