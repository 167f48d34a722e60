import Scenarios
import Text

/// The paths of the values that a scenario of one system and workload can set.
struct ScenarioKeys {
  /// Sections whose keys nobody means unless the file has them.
  private static let rareSections: [String] = ["assumes", "expect", "capsule"]

  private let paths: [[String]]

  /// Asks the decoders, which takes some tens of milliseconds.
  init(of system: System, workload: String?, in document: JSON5Value) {
    let all: [System.WorkloadReference] = system.reference()
    let named: [System.WorkloadReference] = all.filter { $0.name == workload }
    let references: [System.WorkloadReference] = named.isEmpty ? all : named
    let shared: [[String]] = Self.paths(in: ScenarioFormat.form(), below: []).filter { path in
      let isCommon: Bool = path.count <= 2 && !Self.rareSections.contains(path[0])
      return path.count > 1 && path[0] != "clients"
        && (isCommon || document[path.dropLast()] != nil)
    }
    let options: ValueForm? = ValueForm.union(of: references.compactMap(\.options))
    let clients: ValueForm? = ValueForm.union(of: references.compactMap(\.clients))
    paths =
      Self.paths(in: options, below: ["system", "options"])
      + Self.paths(in: clients, below: ["clients"])
      + system.roles.map { ["system", "roles", $0.name] } + shared
  }

  /// Lists and objects with free keys are not entered.
  private static func paths(in form: ValueForm?, below path: [String]) -> [[String]] {
    (form?.alternatives ?? []).flatMap { form -> [[String]] in
      guard case .object(let keys) = form else { return [] }
      return keys.flatMap { [path + [$0.name]] + paths(in: $0.form, below: path + [$0.name]) }
    }
  }

  /// The paths that end in a name of one or more keys.
  func paths(endingIn name: String) -> [String] {
    paths.map { $0.joined(separator: ".") }.filter { $0.hasSuffix("." + name) }
  }

  /// An override under its whole path; an error with the candidates unless exactly one path ends in its name.
  func resolved(_ override: ScenarioSetting, besides others: [String], of system: System)
    throws(ScenarioError) -> ScenarioSetting
  {
    let name: String = override.name
    let fitting: [String] = paths(endingIn: name)
    if fitting.count == 1 { return override.resolved(to: fitting[0]) }
    guard fitting.isEmpty else {
      throw override.failure("several keys are called \"\(name)\"", hint: "write one of these:")
        .noting([fitting.joined(separator: ", ")])
    }
    let endings: [String] = paths.flatMap { path in
      path.indices.map { path[$0...].joined(separator: ".") }
    }
    let nearest: String? = Suggestion.nearest(to: name, among: others + endings)
    let failure = { (hint: String) in override.failure("unknown key \"\(name)\"", hint: hint) }
    if name == "seed" {
      throw failure("a seed follows the scenario, as in SCENARIO@\(override.text)")
    }
    if let nearest, Suggestion.isTypo(name, of: nearest) {
      throw failure("did you mean \"\(nearest)\"?")
    }
    let candidates: [String] = paths.filter {
      "_\($0.last ?? "")_".firstRange(of: "_\(name)_") != nil
    }
    .map { $0.joined(separator: ".") }
    throw candidates.isEmpty
      ? failure("see list protocols \(system.name)")
      : failure("did you mean one of these?").noting([candidates.joined(separator: ", ")])
  }
}
