import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryPlatform
import Scenarios
import Terminal
import Text

/// A Compose service with `build` whose image is missing, as a server that runs from the working folder.
///
/// Its command comes from the Compose file or the Dockerfile. The paths of the image become those of the files from
/// which they are copied or mounted, and programs are the user's own.
struct UnbuiltService {
  /// Why a service cannot run in this way, as a clause.
  struct Obstacle: Error { let words: String }

  /// The programs that only reap children, and run the rest of their command.
  private static let reapers: [String] = ["tini", "dumb-init", "tini-static"]
  /// The folders of an image's `PATH` into which Dockerfiles copy their scripts.
  private static let programFolders: [String] = ["/usr/local/bin", "/usr/bin", "/bin"]
  /// The variables of a Dockerfile that describe the image's own installation.
  private static let installationNames: [String] = [
    "HOME", "VIRTUAL_ENV", "GEM_HOME", "GOPATH", "JAVA_HOME",
  ]
  private static let installationPrefixes: [String] = [
    "UV_", "POETRY_", "PIP_", "BUNDLE_", "PYTHONDONT", "PYTHONUSER",
  ]
  /// The keys of the converted service that mean the same without an image.
  private static let keptKeys: [String] = [
    "env_file", "publish", "aliases", "hostname", "network_of", "extra_hosts", "restart",
    "restart_after_success",
    "restart_policy", "stop_grace", "stop_signal", "processors", "descriptors",
  ]

  private let service: ComposeService
  private let context: String
  private let dockerfile: Dockerfile?
  private let dockerfileRefusal: FileText.Refusal?
  private let copies: [Dockerfile.Copy]
  private let workdir: String

  /// `service` has been converted, and `builder` is the service whose `build` makes its image.
  init(_ service: ComposeService, builtBy builder: ComposeService, among all: [ComposeService]) {
    (self.service, context) = (service, builder.buildContext)
    do throws(FileText.Refusal) {
      (dockerfile, dockerfileRefusal) = (try builder.dockerfile(), nil)
    } catch {
      (dockerfile, dockerfileRefusal) = (nil, error)
    }
    let mounts: [Dockerfile.Copy] = service.mounts(among: all).filter(\.isCopied).map {
      ($0.store, $0.target)
    }
    copies = (dockerfile?.copies ?? []) + mounts.sorted { $0.target.count < $1.target.count }
    workdir = service.keys[["workdir"]]?.scalar ?? dockerfile?.workdir ?? "/"
  }

  /// The folder of this machine in which the command starts.
  ///
  /// If the image's is put together from several copies, it is the one in which most of them have the same path.
  var folder: String {
    if let source = copies.source(of: workdir), UserPath.isFolder(source) { return source }
    let prefix: String = workdir == "/" ? "" : workdir
    let parents: [String] = copies.compactMap { source, target in
      let rest: Substring = target.dropFirst(prefix.count)
      return target.hasPrefix(prefix + "/") && source.hasSuffix(rest)
        ? String(source.dropLast(rest.count)) : nil
    }
    return parents.max { one, other in parents.count { $0 == one } < parents.count { $0 == other } }
      ?? context
  }

  /// The command as the container would run it, with `$` doubled where Compose must not replace it.
  var written: [String] {
    let escaped = { (words: [String]?) -> [String] in
      (words ?? []).map { $0.replacing("$", with: "$$") }
    }
    let (entrypoint, command): ([String]?, [String]?) = (
      service.keys[["entrypoint"]]?.scalars.filter { !$0.isEmpty },
      service.keys[["command"]]?.scalars
    )
    // As in Docker, another entrypoint also drops the image's command.
    let words: [String] =
      (entrypoint ?? escaped(dockerfile?.entrypoint))
      + (command ?? (entrypoint == nil ? escaped(dockerfile?.command) : []))
    guard let first = words.first, Self.reapers.contains(first.fileName) else { return words }
    return Array(words.dropFirst().drop { $0.hasPrefix("-") })
  }

  /// The command, and the build that makes its program; an executable that lies in the project may be stale.
  private var start: (words: [String], build: GoProgram?) {
    let builds: [GoProgram] = dockerfile?.goBuilds ?? []
    let isPlainShell: Bool =
      written.count == 3 && written[1] == "-c" && !written[2].contains(where: "$&|;<>`*".contains)
    let words: [String] = (isPlainShell ? ShellWord.split(written[2]) : nil) ?? written
    guard let first = words.first else { return (written, nil) }
    // A single build may have been renamed on its way into the image.
    let build: GoProgram? =
      builds.last { $0.name == first.fileName }
      ?? (builds.count == 1 && program(first) == nil ? builds.first : nil)
    return (build == nil ? written : words, build)
  }

  /// The keys of its role; `compile` returns the path of the program that it has built.
  func keys(
    after roles: [String],
    compilingBy compile: (GoProgram) throws(Obstacle) -> String
  ) throws(Obstacle) -> JSON5Value {
    if let cause = dockerfileRefusal?.cause {
      throw Obstacle(words: "its Dockerfile \(cause) (\(FileText.Refusal.cure))")
    }
    let (words, build): ([String], GoProgram?) = start
    guard let first = words.first else {
      throw Obstacle(
        words: dockerfile == nil
          ? "it has no command, and no Dockerfile that Orrery can read"
          : "it has no command of its own")
    }
    var head: [String]? = program(first)
    if let build { head = [try compile(build)] }
    guard let head else { throw Obstacle(words: "there is no program \(first) here") }
    let here: String = FileManager.default.currentDirectoryPath
    let own: [(key: String, value: JSON5Value)] = [
      ("command", command(head + words.dropFirst().map(translating))),
      (
        "workspace",
        .text(
          [here, service.project.folder].first { (folder + "/").hasPrefix($0 + "/") } ?? folder)
      ),
      ("env", variables),
      ("after", .list(roles.map(JSON5Value.text))),
    ]
    return .object(
      of: own + keys(named: Self.keptKeys) + placedFiles + (readiness.map { [("ready", $0)] } ?? [])
    )
  }

  /// The keys that give a test program the service's variables and host names.
  var keysOfTests: [(key: String, value: JSON5Value)] {
    [("env", variables)] + keys(named: ["env_file", "extra_hosts"]) + placedFiles
  }

  private var variables: JSON5Value {
    .object(of: environment.map { ($0.name, .text(translating($0.text))) })
  }

  private func keys(named names: [String]) -> [(key: String, value: JSON5Value)] {
    service.keys.children.filter { names.contains($0.step) }.map { ($0.step, $0.value) }
  }

  /// The keys for its secrets and configs, and for the Dockerfile's here-documents; mounts are translated instead.
  private var placedFiles: [(key: String, value: JSON5Value)] {
    let own: [(String, JSON5Value)] = (service.keys[["files"]]?.children ?? []).filter { path, _ in
      !copies.contains { $0.target == path }
    }.map { ($0.step, $0.value) }
    let inline: [(String, JSON5Value)] = (dockerfile?.inlineFiles ?? []).reversed().map {
      ($0.target, .object(of: [("content", .text($0.text.replacing("$", with: "$$")))]))
    }
    let files: JSON5Value = JSON5Value.object(of: own).filled(with: inline)
    return files.children.isEmpty
      ? []
      : [("files", files)] + ServicesImport.disk(holding: files) + keys(named: ["secret_files"])
  }

  /// A health check whose program this machine lacks is left out, and the service's port then shows its readiness.
  private var readiness: JSON5Value? {
    guard let ready = service.keys[["ready"]] else { return nil }
    guard let check = ready[["command"]]?.scalars, let first = check.first else { return ready }
    let isShell: Bool = check.count == 3 && check[1] == "-c"
    guard let head = program(first),
      !isShell || program(String(check[2].prefix { !$0.isWhitespace })) != nil
    else {
      return nil
    }
    return ready.setting("command", to: command(head + check.dropFirst().map(translating)))
  }

  private func command(_ words: [String]) -> JSON5Value {
    .list(
      (["/usr/bin/env", "-u", "PWD", "-C", folder.replacing("$", with: "$$")] + words).map(
        JSON5Value.text))
  }

  /// The Dockerfile's variables, and then those of Compose; one that an `env_file` sets is left to that file.
  private var environment: [(name: String, text: String)] {
    let own: [(name: String, text: String)] = (service.keys[["env"]]?.children ?? []).map {
      ($0.step, $0.value.scalar ?? "")
    }
    let resolved: [String] = own.map(\.name) + service.namesInEnvironmentFiles
    let inherited: [(name: String, text: String)] = (dockerfile?.environment ?? []).filter {
      name, _ in
      !resolved.contains(name) && !Self.installationNames.contains(name)
        && !Self.installationPrefixes.contains(where: name.hasPrefix)
    }.map { ($0.name, $0.text.replacing("$", with: "$$")) }
    var known: Set<String> = []
    return (inherited + own).reversed().filter {
      ServicesImport.isSettable($0.name) && known.insert($0.name).inserted
    }.reversed()
  }

  /// The words that start a program of the image on this machine; nil if it is not here.
  private func program(_ word: String) -> [String]? {
    let places: [String] =
      word.contains("/")
      ? [word.hasPrefix("/") ? word : "\(workdir)/\(word)"]
      : Self.programFolders.map { "\($0)/\(word)" }
    if let (path, text) = dockerfile?.inlineFiles.last(where: {
      places.map(\.normalizedPath).contains($0.target)
    }) {
      return Self.interpreter(of: Data(text.utf8)) + [path]
    }
    if let path = places.compactMap({ copies.source(of: $0.normalizedPath) }).first(
      where: UserPath.isFile)
    {
      // A Dockerfile may make a script executable.
      return MachinePath.isProgram(path)
        ? [path]
        : Self.interpreter(of: FileManager.default.contents(atPath: path) ?? Data()) + [path]
    }
    let names: [String] = [word.fileName] + (word.fileName == "python" ? ["python3"] : [])
    let isOfProject: Bool = word.contains("/") && !word.contains("bin/")
    return isOfProject ? nil : names.first { MachinePath.path(ofProgram: $0) != nil }.map { [$0] }
  }

  private static func interpreter(of script: Data) -> [String] {
    let line: String = String(
      decoding: script.prefix { $0 != 10 },
      as: UTF8.self)
    return line.following("#!").flatMap(ShellWord.split) ?? ["/bin/sh"]
  }

  /// Replaces in a word or a line of a shell each absolute path of the image that leads to a file of the project.
  func translating(_ text: String) -> String {
    text.replacing(#/(^|:///|[\s=:'"])(/[\w.+-]+(?:/[\w.+-]+)*)/#) { match in
      let path: String = String(match.2)
      return match.1 + (copies.source(of: path) ?? (path == workdir ? folder : path))
    }
  }
}

extension ComposeService {
  /// The absolute path of the build context.
  var buildContext: String {
    let build: JSON5Value? = resolved[["build"]]
    return project.absolute(build?.scalar ?? build?[["context"]]?.scalar ?? ".").normalizedPath
  }

  /// The stage of the Dockerfile that the service builds; nil if it builds none, or the file is missing.
  func dockerfile() throws(FileText.Refusal) -> Dockerfile? {
    guard let build = resolved[["build"]] else { return nil }
    let name: String = build[["dockerfile"]]?.scalar ?? "Dockerfile"
    let data: Data? = FileManager.default.contents(
      atPath: name.hasPrefix("/") ? name : "\(buildContext)/\(name)")
    // The scenario must hold no value of the user's variables. So a text that refers to any is not read, and such
    // arguments keep their defaults.
    let inline: String? = build[["dockerfile_inline"]]?.scalar
    guard !hasInterpolatedDockerfile, let bytes = inline.map({ Data($0.utf8) }) ?? data else {
      return nil
    }
    let text: String = try FileText.decode(Array(bytes))
    return Dockerfile(
      text, stage: build[["target"]]?.scalar,
      arguments: buildArguments.compactMap { name, text in text.map { (name, $0) } },
      context: buildContext)
  }

  /// The arguments of its build; the text is nil for one that takes its value from the user's variables.
  var buildArguments: [(name: String, text: String?)] {
    var known: ComposeVariables = ComposeVariables(
      inheriting: ComposeVariables.names(in: JSON5Writer.line(written)))
    for path in project.variableFiles { _ = known.read(project.absolute(path)) }
    return (written[["build", "args"]]?.children ?? []).compactMap { step, value in
      guard let entry = value.scalar, let text = Int(step) == nil ? entry : entry.after("=") else {
        return nil
      }
      let plain: String = ComposeVariables().expanding(text[...])
      return (
        Int(step) == nil ? step : entry.before("=") ?? "",
        known.expanding(text[...]) == plain ? plain : nil
      )
    }
  }

  /// Whether Compose puts the value of a variable into the service's `dockerfile_inline`.
  var hasInterpolatedDockerfile: Bool {
    written[["build", "dockerfile_inline"]]?.scalar?.replacing("$$", with: "").contains("$") == true
  }

  fileprivate var namesInEnvironmentFiles: [String] {
    var variables: ComposeVariables = ComposeVariables()
    return (keys[["env_file"]]?.scalars ?? []).flatMap {
      variables.read(project.absolute($0)) ?? []
    }.map(\.name)
  }
}
