import OrreryImages
import Supervisor
import Text

/// One service of a Compose project as the keys of a role.
struct ComposeService {
  /// The keys that are carried over, or that mean nothing to a running container.
  private static let understood: [Substring] = """
    image build pull_policy profiles command entrypoint environment env_file user working_dir volumes secrets configs
    scale depends_on healthcheck restart stop_signal stop_grace_period ports expose hostname container_name networks
    links deploy privileged pull_refresh_after
    """.split(whereSeparator: \.isWhitespace)

  let name: String
  let project: ComposeProject
  let resolved: JSON5Value
  let written: JSON5Value
  /// An object.
  var keys: JSON5Value = .object(of: [])
  /// What is not carried over, and what keeps the project from being converted.
  var omissions: [String] = []
  var refusals: [String] = []
  var hasTemplates: Bool = false

  init(_ name: String, of project: ComposeProject) {
    (self.name, self.project) = (name, project)
    resolved = project.resolved[["services", name]] ?? .object(of: [])
    written = project.written[["services", name]] ?? resolved
  }

  /// Roles have stricter names than services.
  static func role(of name: String) -> String {
    let plain: String = String(
      name.lowercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) || $0 == "_" ? $0 : "-" })
    let isFree: Bool =
      plain.first?.isLetter == true && !["all", "client"].contains(plain) && !isTaken(plain)
    return isFree ? plain : "service-" + plain
  }

  private static func isTaken(_ name: String) -> Bool {
    name == "localhost" || name.first == "n" && Int(name.dropFirst()) != nil
  }

  var role: String { Self.role(of: name) }
  /// Compose names what it builds after the project and the service.
  var image: String { resolved[["image"]]?.scalar ?? "\(project.name)-\(name)" }
  var replicas: Int {
    (resolved[["deploy", "replicas"]] ?? resolved[["scale"]])?.scalar.flatMap { Int($0) } ?? 1
  }

  var dependencies: [(name: String, condition: String)] {
    (resolved[["depends_on"]]?.children ?? []).map {
      ($0.value.scalar ?? $0.step, $0.value[["condition"]]?.scalar ?? "service_started")
    }
  }

  mutating func set(_ key: String, _ value: JSON5Value?) {
    if let value { keys = keys.setting(key, to: value) }
  }

  /// Sets a list without repetitions, unless it is empty.
  mutating func set(_ key: String, all texts: [String]) {
    let unique: [String] = texts.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    set(key, texts.isEmpty ? nil : .list(unique.map(JSON5Value.text)))
  }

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
    convertNames(among: all, isTest: isTest)
    if isTest {
      omissions += ["healthcheck", "restart", "stop_grace_period", "ports"].filter {
        resolved[[$0]] != nil
      }
      if resolved[["deploy", "restart_policy"]] != nil {
        omissions.append("deploy.restart_policy")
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

  /// What any service builds is pulled only if the project demands a fresh pull of it.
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

  /// Lists the variables to which a run would give other values than Compose does, as in an included project.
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

  private mutating func listTheRest() {
    if resolved[["privileged"]]?.scalar == "true" { refusals.append("privileged") }
    if resolved[["use_api_socket"]]?.scalar == "true" { refusals.append("the Docker socket") }
    if resolved[["network_mode"]]?.scalar == "host" { refusals.append("network_mode: host") }
    let devices: [[String]] = [
      ["devices"], ["gpus"], ["deploy", "resources", "reservations", "devices"],
    ]
    if devices.contains(where: { resolved[$0]?.children.isEmpty == false }) {
      refusals.append("devices")
    }
    let stated = { (value: JSON5Value?) -> [String] in
      (value?.children ?? []).filter { $0.value.scalar != nil || !$0.value.children.isEmpty }.map(
        \.step)
    }
    omissions += stated(resolved).filter {
      !Self.understood.contains($0[...]) && !$0.hasPrefix("x-")
    }
    omissions += stated(resolved[["deploy"]]).filter {
      !["replicas", "restart_policy"].contains($0)
    }.map { "deploy.\($0)" }
    for (_, network) in resolved[["networks"]]?.children ?? [] {
      omissions += stated(network).filter { $0 != "aliases" }
    }
  }

  /// Compose has split a command that has no variables; the others are split here, with their references whole.
  private mutating func words(of key: String) -> [String]? {
    guard let own = written[[key]], own.kind != .null else { return nil }
    guard let line = own.scalar else { return own.scalars.map { project.concealing($0) } }
    let split: [String]? = resolved[[key]].flatMap { $0.scalar == nil ? $0.scalars : nil }
    if let split, ComposeVariables.names(in: line).isEmpty { return split }
    let pattern = /(?:\$\{[^}]*\}|"(?:\\[\s\S]|[^"\\])*"|'[^']*'|\\[\s\S]|\S)+/
    let words: [String] = line.matches(of: pattern).map {
      ProgramPermission.words(of: String($0.output))?.joined(separator: " ") ?? String($0.output)
    }
    if let split, split.count != words.count {
      omissions.append("the splitting of \(key), in which a variable is empty or several words")
    }
    return words
  }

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
      if ScenarioFile.isFile(project.absolute(path)) {
        files.append(project.relative(path))
      } else {
        omissions.append("the env_file \(project.relative(path)), which is missing")
      }
    }
    set("env_file", all: files)
    set("env", environment.children.isEmpty ? nil : environment)
  }

  private mutating func convertNames(among all: [ComposeService], isTest: Bool) {
    let links: [[Substring]] = all.flatMap { $0.resolved[["links"]]?.scalars ?? [] }.map {
      $0.split(separator: ":")
    }
    var names: [String] =
      [name] + links.filter { $0.count == 2 && $0[0] == name }.map { String($0[1]) }
    names += ["hostname", "container_name"].compactMap { resolved[[$0]]?.scalar }
    names += (resolved[["networks"]]?.children ?? []).flatMap {
      $0.value[["aliases"]]?.scalars ?? []
    }
    omissions += names.filter(Self.isTaken).map { "the name \($0), which nodes have already" }
    let own: String? = resolved[["hostname"]]?.scalar.flatMap { Self.isTaken($0) ? nil : $0 }
    set("hostname", own.map(JSON5Value.text))
    set("aliases", all: names.filter { (isTest || $0 != role) && $0 != own && !Self.isTaken($0) })
  }
}
