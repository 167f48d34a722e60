import OrreryBase
import OrreryImages
import OrreryPlatform
import OrreryUserFiles
import Supervisor
import Terminal
import Text

/// One service of a Compose file, and its conversion into an entry of Orrery's scenario file, which runs each replica
/// on a simulated machine.
struct ComposeService {
  /// The names that mark a Compose service as the one that runs the project's tests; `sut` is the convention of Docker
  /// Hub.
  static let usualTestNames: [String] = ["test", "tests", "sut"]

  let name: String
  let project: ComposeProject
  /// The service's definition in the Compose file as JSON, with references such as `${NAME}` replaced by their values.
  let resolved: JSON5Value
  /// The service's definition in the Compose file as JSON, with references such as `${NAME}` left in.
  let written: JSON5Value
  /// The result of `convert`: the JSON object that describes this service (image, command, mounts and so on) under
  /// `programs` in Orrery's scenario file.
  var keys: JSON5Value = .object(of: [])
  /// Descriptions, for a warning, of the service's Compose settings that the simulation does not reproduce although the
  /// project may need them.
  var omissions: [String] = []
  /// Descriptions of the service's Compose settings that the simulation does not reproduce and the project can do
  /// without, such as `logging`.
  var harmlessOmissions: [String] = []
  /// What the Compose service asks for and no simulated machine can have, such as a host device; any entry is an error
  /// if the service is to run in its image.
  var refusals: [String] = []
  /// Whether the service's image or mounts contain test templates, the folders of test commands that the Antithesis
  /// testing platform runs.
  var hasTemplates: Bool = false
  /// The paths that the service's image declares with `VOLUME`; nil if the image is not on this machine.
  var imageVolumes: [String]?
  /// Whether the service's image is on this machine and has a `HEALTHCHECK`.
  var hasImageCheck: Bool = false

  init(_ name: String, of project: ComposeProject) {
    (self.name, self.project) = (name, project)
    resolved = project.resolved[["services", name]] ?? .object(of: [])
    written = project.written[["services", name]] ?? resolved
  }

  /// Returns the name that a Compose service gets in Orrery's scenario file, such as `my-db` for `My.DB`.
  ///
  /// It is in lower case, and gets the prefix `service-` if it would not begin with a letter or would be a reserved
  /// name, such as `all`, `client` or `localhost`.
  static func role(of name: String) -> String {
    let plain: String = String(
      name.lowercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) || $0 == "_" ? $0 : "-" })
    let isFree: Bool =
      plain.first?.isLetter == true && !["all", "client"].contains(plain) && !isTaken(plain)
    return isFree ? plain : "service-" + plain
  }

  /// Whether a host name is reserved in the simulation: `localhost`, or `n1`, `n2` and so on, which name the simulated
  /// machines.
  static func isTaken(_ name: String) -> Bool {
    name == "localhost" || name.first == "n" && Int(name.dropFirst()) != nil
  }

  var role: String { Self.role(of: name) }
  /// The name of the service's image; Compose names one that it builds after the project and the service.
  var image: String { resolved[["image"]]?.scalar ?? "\(project.name)-\(name)" }
  var replicas: Int {
    (resolved[["deploy", "replicas"]] ?? resolved[["scale"]])?.scalar.flatMap { Int($0) } ?? 1
  }

  /// The services that this one waits for: those of `depends_on`, and those whose network or volumes it uses.
  var dependencies: [(name: String, condition: String)] {
    let stated: [(name: String, condition: String)] = (resolved[["depends_on"]]?.children ?? []).map
    {
      ($0.value.scalar ?? $0.step, $0.value[["condition"]]?.scalar ?? "service_started")
    }
    let implied: [String] = volumeSources.map(\.name) + [networkOwner].compactMap(\.self)
    return stated
      + implied.filter { !stated.map(\.name).contains($0) }.map { ($0, "service_started") }
  }

  /// Sets a key, such as `image`, in the JSON object that describes this service in the generated scenario file; does
  /// nothing if `value` is nil.
  mutating func set(_ key: String, _ value: JSON5Value?) {
    if let value { keys = keys.setting(key, to: value) }
  }

  /// Sets a key, such as `aliases`, in this service's JSON object in the generated scenario file to `texts` without
  /// duplicates; does nothing if there are none.
  mutating func set(_ key: String, all texts: [String]) {
    let unique: [String] = texts.withoutRepeats
    set(key, texts.isEmpty ? nil : .list(unique.map(JSON5Value.text)))
  }

  /// Converts the Compose service into `keys`, its description in Orrery's scenario file, and records the Compose
  /// settings that cannot be simulated.
  ///
  /// `reference` is the image name to write there, such as `redis:7` or `./images.tar:redis:7`.
  mutating func convert(from reference: String, among all: [ComposeService], isTest: Bool) {
    set("image", .text(reference))
    if reference == image { set("pull_policy", pullPolicy.map(JSON5Value.text)) }
    for key in ["entrypoint", "command"] {
      set(key, words(of: key).map { .list($0.map(JSON5Value.text)) })
    }
    for (key, own) in [("user", "user"), ("working_dir", "workdir")] {
      set(own, resolved[[key]]?.scalar.flatMap { $0.isEmpty ? nil : .text($0) })
    }
    convertEnvironment()
    convertMounts(among: all)
    convertMachine()
    convertNetwork(among: all, isTest: isTest)
    if isTest {
      harmlessOmissions += ["healthcheck", "restart", "stop_grace_period", "ports"].filter {
        resolved[[$0]] != nil
      }
      if resolved[["deploy", "restart_policy"]] != nil {
        harmlessOmissions.append("deploy.restart_policy")
      }
      if replicas > 1, !containerNames(ofReplica: 1).isEmpty {
        harmlessOmissions.append("the names of its containers")
      }
    } else {
      convertReadiness(among: all)
      convertRestarts()
      convertRunning()
    }
    if let text = resolved[["stop_signal"]]?.scalar {
      set("stop_signal", StopSignal(named: text).map { .text($0.rawValue) })
      if keys[["stop_signal"]] == nil { omissions.append("stop_signal") }
    }
    set("inherit", all: ComposeVariables.names(in: JSON5Writer.line(keys)).sorted())
    compareEnvironment()
    listTheRest()
  }

  /// The `pull_policy` to write into Orrery's scenario file for this Compose service; nil for the default.
  ///
  /// An image that any service builds is pulled only if the Compose file demands that.
  private var pullPolicy: String? {
    var own: String? = resolved[["pull_policy"]]?.scalar.flatMap { $0.isEmpty ? nil : $0 }
    if own == "refresh", let age = resolved[["pull_refresh_after"]]?.scalar { own = "every_" + age }
    let policy: PullPolicy? = PullPolicy(named: own ?? "missing")
    guard policy == .missing || resolved[["image"]] == nil else { return own }
    // The service that builds it may have no replica, or another profile.
    let isBuilt: Bool = (project.written[["services"]]?.children ?? []).contains { name, keys in
      let built: String =
        (project.resolved[["services", name]] ?? keys)[["image"]]?.scalar
        ?? "\(project.name)-\(name)"
      return keys[["build"]] != nil
        && ContainerImage.shortName(of: built) == ContainerImage.shortName(of: image)
    }
    return isBuilt ? "build" : own
  }

  /// Warns of each environment variable that would have another value in a simulated run than under Compose.
  private mutating func compareEnvironment() {
    var shared: ComposeVariables = ComposeVariables(inheriting: keys[["inherit"]]?.scalars ?? [])
    for path in project.variableFiles { _ = shared.read(project.absolute(path)) }
    var own: ComposeVariables = shared
    let read: [(name: String, text: String)] = (keys[["env_file"]]?.scalars ?? []).flatMap {
      own.read(project.absolute($0)) ?? []
    }
    for (name, value) in resolved[["environment"]]?.children ?? [] where Int(name) == nil {
      let ours: String? =
        keys[["env", name]]?.scalar.map { shared.expanding($0[...]) }
        ?? read.last { $0.name == name }?.text
      if let theirs = value.scalar, ours != shared.expanding(theirs[...]) {
        omissions.append("the value of \(name)")
      }
    }
  }

  /// Returns the Compose service's `command` or `entrypoint`, as `key` says, as a list of arguments; nil if it is not
  /// set.
  ///
  /// Compose's own splitting is used if the command has no variables. Otherwise it is split here, so that each
  /// `${NAME}` stays unexpanded.
  private mutating func words(of key: String) -> [String]? {
    guard let own = written[[key]], own.kind != .null else { return nil }
    guard let line = own.scalar else { return own.scalars.map { project.concealing($0) } }
    let split: [String]? = resolved[[key]].flatMap { $0.scalar == nil ? $0.scalars : nil }
    if let split, ComposeVariables.names(in: line).isEmpty { return split }
    let pattern = /(?:\$\{[^}]*\}|"(?:\\[\s\S]|[^"\\])*"|'[^']*'|\\[\s\S]|\S)+/
    var variables: ComposeVariables = ComposeVariables(inheriting: ComposeVariables.names(in: line))
    for path in project.variableFiles { _ = variables.read(project.absolute(path)) }
    var (words, isExact): ([String], Bool) = ([], true)
    for raw in line.matches(of: pattern).map({ String($0.output) }) {
      let word: String = ShellWord.split(raw)?.joined(separator: " ") ?? raw
      let names: [String] = ComposeVariables.names(in: raw)
      // Compose replaces the variables before it splits.
      let theirs: [String]? = ShellWord.split(variables.expanding(raw[...]))
      if names.isEmpty || theirs == [variables.expanding(word[...])] {
        words.append(word)
      } else if let theirs, names.allSatisfy({ variables[$0] ?? "" == "" }) {
        // They come from defaults, which the Compose file spells out too.
        words += theirs.map { $0.replacing("$", with: "$$") }
        harmlessOmissions.append("a later value of \(names.joined(separator: ", ")) in \(key)")
      } else {
        words.append(word)
        isExact = false
      }
    }
    let expanded = { (all: [String]) -> [String] in all.map { variables.expanding($0[...]) } }
    if !isExact || split.map({ expanded($0) != expanded(words) }) == true {
      omissions.append("the splitting of \(key) after its variables are replaced")
    }
    return words
  }

  /// Converts Compose's `environment` and `env_file` into `env` and `env_file` in Orrery's scenario file, leaving
  /// references such as `${NAME}` unexpanded.
  private mutating func convertEnvironment() {
    let isList: Bool = if case .array = written[["environment"]]?.kind { true } else { false }
    var environment: JSON5Value = .object(of: [])
    for (step, value) in written[["environment"]]?.children ?? [] {
      let parts: [String] =
        isList
        ? (value.scalar ?? "").split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
          .map(String.init)
        : [step] + [value.scalar].compactMap(\.self)
      let text: String =
        parts.count > 1 ? project.concealing(parts[1], named: parts[0]) : "${\(parts[0])-}"
      environment = environment.setting(parts[0], to: .text(text))
    }
    var (files, variables): ([String], ComposeVariables) = ([], ComposeVariables())
    for path in project.variableFiles { _ = variables.read(project.absolute(path)) }
    for (_, entry) in written[["env_file"]]?.children ?? [] {
      let path: String = variables.expanding(((entry[["path"]] ?? entry).scalar ?? "")[...])
      if entry[["format"]] != nil { omissions.append("the format of an env_file") }
      if let cause = ComposeVariables.complaint(aboutFileAt: project.absolute(path)) {
        omissions.append(
          "the env_file \(project.relative(path)), which \(cause) (\(FileText.Refusal.cure))")
      }
      if UserPath.isFile(project.absolute(path)) {
        files.append(project.relative(path))
      } else {
        omissions.append("the env_file \(project.relative(path)), which is missing")
      }
    }
    set("env_file", all: files)
    set("env", environment.children.isEmpty ? nil : environment)
  }
}
