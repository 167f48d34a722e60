package import Scenarios
package import SystemKit
package import Text

/// A scenario in which the settings of real products, such as Kafka's `acks`, have been translated into Orrery's own
/// keys.
///
/// Runs see only the result, so a capsule, the file that replays a run, needs none of the product's files.
package struct ProductScenario: Sendable {
  /// Reads a configuration file by its path; the second argument is where the path was written, for an error to
  /// underline.
  package typealias FileReader = (String, ProductValue) throws(ScenarioError) -> SourceText

  /// The scenario's top-level key that holds one section for each product.
  package static let key: String = "settings"
  /// The key within a product's section that lists its configuration files.
  package static let filesKey: String = "files"

  /// Each product that has a section in the scenario's `settings`, with the translation of its settings.
  package private(set) var sections: [(product: RealProduct, translation: Translation)] = []
  /// The translated scenario, which has only Orrery's own keys.
  private(set) var document: JSON5Value
  /// The overrides from the command line that are yet to be applied to `document`.
  private(set) var overrides: [ScenarioSetting] = []
  /// The command-line overrides that use a product's names for its settings, and that the translation has already
  /// applied.
  private var applied: [ScenarioSetting] = []
  /// A note for each value that another setting has replaced.
  private(set) var replacements: [String] = []
  /// For each product's section, the deployment files that it lists, and the warnings about settings in them that do
  /// not apply.
  private(set) var deployments: [(files: DeploymentFiles, warnings: [String])] = []
  let source: SourceText
  private let protocolName: String

  /// Translates the products' settings in a parsed scenario into Orrery's own keys.
  ///
  /// The order of precedence is: overrides, the product's section, its configuration files, its defaults.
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

  /// Decodes the translated document, with the remaining overrides, into a scenario.
  package func scenario() throws(ScenarioError) -> Scenario {
    try Scenario(document, in: source, settings: overrides, applied: applied)
  }

  /// Returns an error that suggests a product's setting if an unknown override resembles one; otherwise nil.
  private func misspelling(among products: [RealProduct], behind error: ScenarioError)
    -> ScenarioError?
  {
    guard let override = overrides.first(where: { $0.source == error.span.origin }),
      let hint = Suggestion.hint(
        for: override.name, among: products.flatMap { $0.names(for: protocolName) })
    else { return nil }
    return override.failure("\(override.name) is not a modelled setting", hint: hint)
  }

  /// Applies the integer overrides below `system` early, since translations read such counts, for example to size a
  /// quorum.
  private mutating func pinOverrides() {
    for override in overrides where override.name.hasPrefix("system.") {
      guard let count = Int64(override.text) else { continue }
      let value: JSON5Value = JSON5Value.integer(count).placed(at: override.failure("").span)
      document = Self.inserting(
        value, at: override.name.split(separator: ".").map(String.init)[...], into: document)
    }
  }

  /// Checks the object `settings`, and returns the products that it names in the order in which they are translated.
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

  /// Collects the settings of a product's section, its files and its overrides, so that later ones replace earlier
  /// ones.
  ///
  /// Environment variables and arguments follow the product's own files, as they do when it starts.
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
      files, profiles: own.last { $0.name == SpringProfiles.key })
    let reading: DeploymentFiles.Reading = deployment.reading(for: product, in: protocolName)
    deployments.append((deployment, reading.warnings))
    var given: [ProductValue] = reading.implied
    for file in deployment.others { given += try product.values(in: file) }
    return given + reading.values + own.filter { $0.name != SpringProfiles.key }
      + changes.filter { $0.name != Self.filesKey }
  }

  /// Writes the keys that a translation has produced into the document.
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

  /// Sets a key of the document from a product's setting, and adds a note if that replaces a value in the scenario.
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

  /// Adds a key to the scenario's `extremes.except`, so that no run replaces the user's value with a randomly chosen
  /// extreme one.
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
