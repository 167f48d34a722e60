package import Scenarios
package import SystemKit
package import Text

/// A scenario file (the description of a simulation) with the settings of real software rewritten as Orrery's own
/// options.
///
/// Under `settings`, the file has a section for each product, such as `"kafka-producer": { acks: 1 }`, which becomes
/// `clients.acks: "leader"`. A section may also list configuration files, such as `postgresql.conf`.
///
/// Runs see only the result, so a capsule, the file that replays a run, needs none of those configuration files.
package struct ProductScenario: Sendable {
  /// Reads a configuration file, such as `postgresql.conf`, by its path; the second argument is where the user wrote
  /// that path, for an error to underline.
  package typealias FileReader = (String, ProductValue) throws(ScenarioError) -> SourceText

  /// The top-level key of a scenario file under which real software is configured, as in `settings: { kafka: { … } }`.
  package static let key: String = "settings"
  /// The key by which a scenario file lists real configuration files, as in
  /// `settings: { postgresql: { files: ["postgresql.conf"] } }`.
  package static let filesKey: String = "files"

  /// Each piece of software, such as Kafka, that the scenario file configures under `settings`, with the simulator
  /// options derived for it.
  package private(set) var sections: [(product: RealProduct, translation: Translation)] = []
  /// The scenario file's JSON, with its `settings` object (of Kafka, PostgreSQL and so on) replaced by the equivalent
  /// simulator options.
  private(set) var document: JSON5Value
  /// The command line's `name=value` arguments, in Orrery's own option names, that are yet to be applied to the
  /// scenario file's JSON.
  private(set) var overrides: [ScenarioSetting] = []
  /// The command-line arguments in real software's own terms, such as Kafka's `acks=1`, that have already been
  /// converted and written into the scenario file's JSON.
  private var applied: [ScenarioSetting] = []
  /// A message for each value that the user gave in two places, such as `postgresql.conf` and the scenario file, saying
  /// which one won.
  private(set) var replacements: [String] = []
  /// For each entry of `sections`, the Compose, Kubernetes, Spring and `.env` files listed for it, with warnings about
  /// their settings that take no effect.
  private(set) var deployments: [(files: DeploymentFiles, warnings: [String])] = []
  let source: SourceText
  private let protocolName: String

  /// Rewrites the `settings` of a parsed scenario file, such as Kafka's `acks`, as the equivalent simulator options.
  ///
  /// A command-line argument wins over a value in the scenario file's `settings`, that over a listed configuration file
  /// such as `postgresql.conf`, and that over the software's default.
  package init(
    _ written: JSON5Value, of source: SourceText, overrides all: [ScenarioSetting],
    resolving resolve: ScenarioReader.Resolve, reading read: FileReader
  ) throws(ScenarioError) {
    (self.source, document) = (source, written.removing([Self.key]))
    protocolName =
      if case .string(let name) = written[["system", "protocol"]]?.kind { name } else { "" }
    if written[[Self.key]] != nil { try ScenarioFormat.refuseLaterVersion(of: written, in: source) }
    let stated: [(product: RealProduct, member: JSON5Member)] = try stated(in: written[[Self.key]])
    var changes: [ProductOverride] = []
    for override in all {
      let change: ProductOverride? = try ProductOverride(
        override, of: written, for: protocolName, preferring: stated.map(\.product.name))
      guard let change else {
        overrides.append(override)
        continue
      }
      if stated.contains(where: { $0.product.name == change.product.name }) {
        changes.append(change)
        applied.append(override)
      } else {
        overrides += try change.inOwnKeys(of: document, for: protocolName)
      }
    }
    do throws(ScenarioError) {
      overrides = try resolve(overrides)
    } catch {
      throw misspelling(among: stated.map(\.product), behind: error)
        ?? (stated.isEmpty
          ? error : error.noting(["orrery list settings shows the modelled settings of products"]))
    }
    if !stated.isEmpty { pinOverrides() }
    for (product, member) in stated {
      let own: [ProductValue] = changes.filter { $0.product.name == product.name }.map(\.value)
      try translate(member, of: product, changedBy: own, reading: read)
    }
  }

  /// Returns the runnable `Scenario`, decoded from the rewritten scenario file and the remaining command-line
  /// arguments.
  package func scenario() throws(ScenarioError) -> Scenario {
    try Scenario(document, in: source, settings: overrides, applied: applied)
  }

  /// Returns a "did you mean" error if the command-line argument that caused `error` resembles a setting of Kafka or
  /// another of `products`; otherwise nil.
  private func misspelling(among products: [RealProduct], behind error: ScenarioError)
    -> ScenarioError?
  {
    guard let override = overrides.first(where: { $0.source == error.span.origin }),
      let hint = Suggestion.hint(
        for: override.name, among: products.flatMap { $0.names(for: protocolName) })
    else { return nil }
    return override.failure("\(override.name) is not a modelled setting", hint: hint)
  }

  /// Writes integer command-line arguments, such as `system.roles.server=5` for five servers, into the scenario file's
  /// JSON before the other arguments are applied.
  ///
  /// Converting real software's settings needs such counts, for example to size a quorum.
  private mutating func pinOverrides() {
    for override in overrides where override.name.hasPrefix("system.") {
      guard let count = Int64(override.text) else { continue }
      let value: JSON5Value = JSON5Value.integer(count).placed(at: override.failure("").span)
      document = Self.inserting(
        value, at: override.name.split(separator: ".").map(String.init)[...], into: document)
    }
  }

  /// Validates the scenario file's `settings` object, and returns each piece of software that it names, such as Kafka,
  /// with its JSON member.
  ///
  /// The order is that of `RealProduct.all`, in which they are converted.
  private func stated(in section: JSON5Value?) throws(ScenarioError)
    -> [(product: RealProduct, member: JSON5Member)]
  {
    guard let section else { return [] }
    let fitting: [RealProduct] = RealProduct.all.filter { $0.protocols.contains(protocolName) }
    let names: [String] = fitting.map(\.name)
    let choices: String =
      names.isEmpty
      ? "orrery list settings shows the products and their protocols"
      : "one of \(names.joined(separator: ", "))"
    guard case .object(let members) = section.kind else {
      throw ScenarioError(
        in: source, at: section.span, "settings must be an object with a key for each product",
        hint: choices)
    }
    for member in members {
      guard names.contains(member.key) else {
        throw ScenarioError(
          in: source, at: member.keySpan,
          "the protocol \"\(protocolName)\" models no product \"\(member.key)\"",
          hint: Suggestion.hint(for: member.key, among: names) ?? choices)
      }
      guard case .object = member.value.kind else {
        throw ScenarioError(in: source, at: member.value.span, "\(member.key) must be an object")
      }
      if let needed = fitting.first(where: { $0.name == member.key })?.needs,
        section[[needed]] == nil
      {
        throw ScenarioError(
          in: source, at: member.keySpan, "\(member.key) needs a section \(needed) beside it",
          hint: "add \(needed): {} for its defaults")
      }
    }
    return fitting.compactMap { product in
      members.first { $0.key == product.name }.map { (product, $0) }
    }
  }

  private mutating func translate(
    _ section: JSON5Member, of product: RealProduct, changedBy changes: [ProductValue],
    reading read: FileReader
  ) throws(ScenarioError) {
    let given: [ProductValue] = try values(
      in: section.value, of: product, changedBy: changes, reading: read)
    var translation: Translation = Translation(
      of: given, for: protocolName, in: document, source: source, at: section.keySpan)
    translation.earlier = sections.flatMap(\.translation.entries)
    try product.translate(&translation)
    translation.yield(to: overrides)
    if let refusal = translation.refusal { throw refusal }
    for (winner, loser) in translation.replaced where !winner.isOverride {
      replacements.append(
        "\(winner.location): note: \(winner.name) replaces the value of \(loser.location)")
    }
    try adopt(translation)
    sections.append((product, translation))
  }

  /// Gathers all that the user has set for one piece of software: in files such as `postgresql.conf`, in the scenario
  /// file, and on the command line.
  ///
  /// Later values replace earlier ones. A container's environment variables and arguments follow the software's own
  /// files, as they do when it really starts.
  private mutating func values(
    in section: JSON5Value, of product: RealProduct, changedBy changes: [ProductValue],
    reading read: FileReader
  ) throws(ScenarioError) -> [ProductValue] {
    let listed: JSON5Value = section[[Self.filesKey]] ?? .list([])
    let paths: [JSON5Value] = if case .array(let paths) = listed.kind { paths } else { [listed] }
    let names: [ProductValue] = paths.flatMap {
      FileSyntax.values(of: .object(of: [(Self.filesKey, $0)]), in: source)
    }
    var files: [SourceText] = []
    for name in names + changes.filter({ $0.name == Self.filesKey }) {
      files.append(try read(name.text, name))
    }
    let own: [ProductValue] = FileSyntax.values(of: section.removing([Self.filesKey]), in: source)
    let deployment: DeploymentFiles = try DeploymentFiles(
      files, profiles: own.last { $0.name == SpringProfiles.key }, reading: read)
    if let refusal = deployment.refusal { throw refusal }
    let reading: DeploymentFiles.Reading = deployment.reading(for: product, in: protocolName)
    var includes: Includes = Includes(among: files)
    let given: [ProductValue] =
      try reading.implied + includes.values(in: deployment.others, of: product, reading: read)
    let skipped: [String] = includes.skipped.map { $0.unreadWarning(for: product.name) }
    deployments.append((deployment, reading.warnings + skipped))
    return given + reading.values + own.filter { $0.name != SpringProfiles.key }
      + changes.filter { $0.name != Self.filesKey }
  }

  /// Writes the simulator options derived from one piece of software's settings, such as `clients.acks`, into the
  /// scenario's JSON.
  private mutating func adopt(_ translation: Translation) throws(ScenarioError) {
    for (path, native) in translation.assumed {
      let steps: [String] = path.split(separator: ".").map(String.init)
      if document[steps] == nil {
        document = Self.inserting(native, at: steps[...], into: document)
      }
    }
    for entry in translation.entries {
      guard let value = entry.value else { continue }
      for key in entry.keys { try set(key.path, to: key.value, from: value) }
    }
  }

  /// Writes `native` at a dotted `path` of the scenario's JSON, as the equivalent of the real setting `value`, such as
  /// Kafka's `acks`.
  ///
  /// It adds a note for the user if the scenario file had another value there.
  private mutating func set(_ path: String, to native: JSON5Value, from value: ProductValue)
    throws(ScenarioError)
  {
    let steps: [String] = path.split(separator: ".").map(String.init)
    if !value.isDefault { excludeFromExtremes(path) }
    if let varied = document[["varies", path]], !value.isDefault {
      throw value.failure(
        "sets \(path), which line \(varied.span.start.line) of \(source.file) varies",
        hint: "remove one of them")
    }
    if let own = document[steps], !value.isOverride,
      JSON5Writer.line(own) != JSON5Writer.line(native)
    {
      replacements.append(
        "\(value.location): note: \(value.name) replaces \(path) of \(source.file):\(own.span.start.line)"
      )
    }
    document = Self.inserting(native, at: steps[...], into: document)
  }

  /// Keeps a simulator option at the value that the user configured, by listing its path in the scenario file's
  /// `extremes.except`.
  ///
  /// Otherwise some runs would replace it with a random extreme value.
  private mutating func excludeFromExtremes(_ path: String) {
    guard let extremes = document[["extremes"]], extremes.kind != .boolean(false),
      path.hasPrefix("system.options.") || path.hasPrefix("clients.")
    else { return }
    let spared: [JSON5Value] = (extremes[["except"]]?.children.map(\.value) ?? []) + [.text(path)]
    let section: JSON5Value = extremes.kind == .boolean(true) ? .object(of: []) : extremes
    document = document.setting("extremes", to: section.setting("except", to: .list(spared)))
  }

  /// Returns `parent` with a value set at a path of keys; missing objects on the way are created.
  private static func inserting(
    _ value: JSON5Value, at steps: ArraySlice<String>, into parent: JSON5Value
  ) -> JSON5Value {
    guard let step = steps.first else { return value }
    let child: JSON5Value = parent[[step]] ?? JSON5Value(.object([]), at: value.span)
    return parent.setting(step, to: inserting(value, at: steps.dropFirst(), into: child))
  }
}
