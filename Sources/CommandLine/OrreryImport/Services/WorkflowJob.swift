import OrreryPlatform
import OrreryUserFiles
import Terminal
import Text

/// A job of a GitHub Actions workflow, read for its service containers and its tests' environment variables.
///
/// If the job has a `strategy.matrix`, this is one combination of that matrix's values.
struct WorkflowJob {
  typealias Variable = ServicesImport.Variable
  private typealias Job = (key: String, value: YAMLNode)

  /// The dummy text that replaces a `${{ secrets.NAME }}` of a workflow's service container, both there and in the
  /// tests' environment, so that the two agree.
  static let placeholder: String = "placeholder"

  private let caller: ImportCaller
  private let root: YAMLNode
  private let job: YAMLNode
  private let name: String
  /// The names of the job's service containers that the user asked to simulate; empty means all of them.
  private let chosenServices: [String]
  /// The names that can be resolved in the workflow's `${{ … }}` expressions, such as `matrix.version`, with their
  /// values; if a name occurs twice, the first entry counts.
  private var known: [Variable] = []

  /// Selects, from a parsed GitHub Actions workflow, the job whose service containers are to be simulated.
  ///
  /// Each of `choices` is the name of a job or of a service, or `KEY=VALUE` for the job's matrix.
  init(in root: YAMLNode, at path: String, choosing choices: [String], for caller: ImportCaller)
    throws(CommandFailure)
  {
    let jobs: [Job] = (root["jobs"]?.members ?? []).filter {
      $0.value["services"]?.members.isEmpty == false
    }
    var names: [String] = choices.filter { !$0.contains("=") }
    let named: String? = names.firstIndex(where: jobs.map(\.key).contains).map {
      names.remove(at: $0)
    }
    let found: Job = try Self.job(named: named, having: names, among: jobs, at: path, for: caller)
    self.caller = caller
    (self.root, job, name, chosenServices) = (root, found.value, found.key, names)
    try chooseCombination(with: choices.filter { $0.contains("=") })
    for (service, keys) in job["services"]?.members ?? [] { addFacts(of: keys, named: service) }
    known.append(("github.workspace", FileManager.default.currentDirectoryPath))
    for (key, value) in (root["env"]?.members ?? []) + (job["env"]?.members ?? []) {
      if let text = expanding(value.text ?? "") { known.insert(("env." + key, text), at: 0) }
    }
    if jobs.count > 1, named == nil {
      caller.note("using the job \(name); --with FILE:JOB chooses another")
    }
  }

  /// Returns the workflow job called `name`, or without a name the one that looks like the test job, such as
  /// `unit-tests`.
  ///
  /// Only jobs that have all the service containers in `services` count. It throws if none fits or the choice is
  /// ambiguous.
  private static func job(
    named name: String?, having services: [String], among jobs: [Job], at path: String,
    for caller: ImportCaller
  ) throws(CommandFailure) -> Job {
    guard !jobs.isEmpty else {
      throw caller.failure(
        "no job of \(path) has services", "name the servers instead, as in --with postgres,redis")
    }
    let servicesOf = { (job: Job) -> [String] in (job.value["services"]?.members ?? []).map(\.key) }
    let allowed: [Job] = jobs.filter { $0.key == name ?? $0.key }
    let fitting: [Job] = allowed.filter { services.allSatisfy(servicesOf($0).contains) }
    guard let example = fitting.first else {
      let unknown: String? = services.first { !allowed.flatMap(servicesOf).contains($0) }
      let offers: [String] = allowed.map {
        "\($0.key) has \(servicesOf($0).joined(separator: ", "))"
      }
      let lack: String =
        name.map { "the job \($0) has no service" }
        ?? "\(path) has no job with services, and no service,"
      throw caller.failure(
        unknown.map { "\(lack) named \"\($0)\"" } ?? "no job of \(path) has all of these services",
        offers.joined(separator: "; "))
    }
    let ofTests: [Job] = fitting.filter { $0.key.contains("test") || fitting.count == 1 }
    let likely: [Job] =
      ofTests.count == 1 ? ofTests : fitting.filter { ["test", "tests"].contains($0.key) }
    guard let found = likely.first else {
      throw caller.failure(
        "several jobs of \(path) have services",
        "choose one of \(fitting.map(\.key).joined(separator: ", "))",
        "as in --with \(path):" + ([example.key] + services).joined(separator: ","))
    }
    return found
  }

  /// Picks one value for each key of the job's `strategy.matrix`: the one that `choices` gives as `KEY=VALUE`, or else
  /// the first.
  ///
  /// The matrix's `include` entries supply further keys.
  private mutating func chooseCombination(with choices: [String]) throws(CommandFailure) {
    let matrix: YAMLNode? = job["strategy"]?["matrix"]
    let pairs = { (node: YAMLNode, name: String) -> [Variable] in
      node.values(named: name).map { ($0.name, $0.text) }
    }
    let used: [String] = job.scalars.flatMap { node in
      node.value.text.matches(of: /matrix\.[\w.-]+/).map { String($0.output) }
    }
    for choice in choices {
      let key: Substring = choice.prefix { $0 != "=" }
      guard used.contains("matrix.\(key)") else {
        throw caller.failure("the job \(name) does not use matrix.\(key)")
      }
      known.append(("matrix.\(key)", String(choice.dropFirst(key.count + 1))))
    }
    for (key, values) in matrix?.members ?? [] where !["include", "exclude"].contains(key) {
      known += values.items.prefix(1).flatMap { pairs($0, "matrix." + key) }
    }
    let entries: [[Variable]] = (matrix?["include"]?.items ?? []).map { pairs($0, "matrix") }
    for entry in entries where entry.allSatisfy({ value(of: $0.name) ?? $0.text == $0.text }) {
      known += entry
    }
    known += entries.first ?? []
    known.removeAll { $0.text.contains("${{") }
  }

  /// Records the values of the `${{ … }}` expressions that concern one of the job's service containers: a dummy text
  /// for each secret that it uses, and the host port for each port that it publishes.
  private mutating func addFacts(of service: YAMLNode, named name: String) {
    for value in service.values(named: name) {
      known += value.text.matches(of: /secrets\.[\w-]+/).map {
        (String($0.output), Self.placeholder)
      }
    }
    for port in (service["ports"]?.items ?? []).compactMap({ expanding($0.text ?? "") }) {
      let parts: [Substring] = port.prefix { $0 != "/" }.split(separator: ":").suffix(2)
      guard let local = parts.first, let target = parts.last else { continue }
      known.append(("job.services.\(name).ports.\(target)", String(local)))
    }
  }

  private func value(of name: String) -> String? { known.first { $0.name == name }?.text }

  /// Replaces each GitHub expression `${{ … }}` in a text by its value; returns nil if one cannot be evaluated.
  ///
  /// Only what `WorkflowExpression` evaluates is supported, over names with a known value such as `matrix.version`.
  private func expanding(_ text: String) -> String? {
    var isKnown: Bool = true
    let result: String = text.replacing(/\$\{\{(.*?)\}\}/) { match -> String in
      let own: String? = WorkflowExpression.value(of: match.1, lookingUp: value)
      isKnown = isKnown && own != nil
      return own ?? ""
    }
    return isKnown ? result : nil
  }

  /// Returns the environment variables that the workflow gives the user's test command: from the steps that run that
  /// command, then from the job, then from the workflow.
  ///
  /// The omissions name the variables that the tests get on GitHub and not here.
  func environment(of command: [String]) -> (variables: [Variable], omissions: [String]) {
    let steps: [WorkflowStep] = (job["steps"]?.items ?? []).map { step in
      let script: String = step["run"]?.text ?? ""
      return WorkflowStep(
        variables: step["env"]?.members ?? [], script: expanding(script) ?? script)
    }
    let places: [Int] = WorkflowStep.places(running: command, among: steps)
    let outer: [YAMLNode?] = [job, root, job["container"]]
    var (found, unknown): ([Variable], [String]) = ([], [])
    for (name, value) in places.flatMap({ steps[$0].variables })
      + outer.flatMap({ $0?["env"]?.members ?? [] })
    where !unknown.contains(name) && !found.contains(where: { $0.name == name }) {
      guard let text = expanding(value.text ?? "") else {
        unknown.append(name)
        continue
      }
      found.append((name, text))
    }
    let ofOthers: [String] = steps.flatMap(\.variables).filter { name, value in
      !unknown.contains(name) && !found.contains { $0 == (name, expanding(value.text ?? "")) }
    }.map(\.key)
    note("left to your shell, since only GitHub knows them", naming: unknown)
    note(
      "left out, since they belong to other steps than that of your command", naming: ofOthers,
      advice: "; to set one, put env NAME=value before your command")
    let lost: [(names: [String], reason: String)] = [
      (steps.flatMap(\.exportedNames), "a step writes to $GITHUB_ENV"),
      (found.map(\.name).filter { !ServicesImport.isSettable($0) }, "a file may not set"),
    ]
    let omissions: [String] = lost.filter { !$0.names.isEmpty }.map {
      "\(Set($0.names).sorted().joined(separator: ", ")), which \($0.reason)"
    }
    return (found, omissions)
  }

  private func note(_ text: String, naming names: [String], advice: String = "") {
    guard !names.isEmpty else { return }
    caller.note("\(text): \(Set(names).sorted().joined(separator: ", "))\(advice)")
  }

  /// Converts the job's service containers, or those of them that the user named, into an equivalent Compose project.
  func project() throws(CommandFailure) -> ComposeProject {
    var services: JSON5Value = .object(of: [])
    for (name, node) in job["services"]?.members ?? []
    where chosenServices.isEmpty || chosenServices.contains(name) {
      guard let imageNode = node.text == nil ? node["image"] : node else {
        throw CommandFailure(badInput: node.value.renamed(name).failure("needs an image").render())
      }
      // GitHub starts no service with an empty image.
      let image: JSON5Value = try converting(imageNode)
      guard image.scalar?.isEmpty == false else { continue }
      var keys: JSON5Value = .object(of: [("image", image)])
      for key in ["env", "ports", "volumes", "command", "entrypoint"] {
        guard let value = node[key] else { continue }
        keys = keys.setting(key == "env" ? "environment" : key, to: try converting(value))
      }
      let options: String = try node["options"].map(converting)?.scalar ?? ""
      services = services.setting(name, to: Self.adding(options, to: keys))
    }
    let folder: String = FileManager.default.currentDirectoryPath
    let documents: ComposeProject.Documents = try ComposeReader(
      folder: folder, variableFiles: [], caller: caller
    ).documents(of: .object(of: [("services", services)]))
    return ComposeProject(
      resolved: documents.resolved, written: documents.written, folder: folder, variableFiles: [])
  }

  /// Converts a YAML value of the workflow to JSON for a Compose file, with each `${{ … }}` replaced by its value and
  /// each `$` escaped as `$$`.
  private func converting(_ node: YAMLNode) throws(CommandFailure) -> JSON5Value {
    let unknown: YAMLNode? = node.scalars.first { expanding($0.value.text) == nil }
    if let value = unknown?.value.renamed("this value") {
      let hint: String =
        value.text.contains("matrix.")
        ? "choose it, as in --with FILE:\(name),KEY=VALUE for matrix.KEY"
        : "only matrix, env and secrets are known; name the servers, as in --with postgres"
      throw CommandFailure(
        badInput: value.failure("has an expression that only GitHub knows", hint: hint).render())
    }
    return node.json { (expanding($0) ?? $0).replacing("$", with: "$$") }
  }

  /// Adds those options of `docker create` that change what a server does, such as `--env`, to a service's keys.
  private static func adding(_ options: String, to service: JSON5Value) -> JSON5Value {
    let words: [String] = (ShellWord.split(options.replacing("\n", with: " ")) ?? [])
      .flatMap {
        $0.hasPrefix("--") ? $0.split(separator: "=", maxSplits: 1).map(String.init) : [$0]
      }
    var keys: JSON5Value = service
    for (option, text) in zip(words, words.dropFirst()) {
      if option == "--health-cmd" {
        keys = keys.setting("healthcheck", to: .object(of: [("test", .text(text))]))
      } else if ["--entrypoint", "--hostname", "--user"].contains(option) {
        keys = keys.setting(String(option.dropFirst(2)), to: .text(text))
      } else if ["-e", "--env"].contains(option) {
        let name: String = String(text.prefix { $0 != "=" })
        let all: JSON5Value = keys[["environment"]] ?? .object(of: [])
        keys = keys.setting(
          "environment", to: all.setting(name, to: .text(String(text.dropFirst(name.count + 1)))))
      }
    }
    return keys
  }
}
