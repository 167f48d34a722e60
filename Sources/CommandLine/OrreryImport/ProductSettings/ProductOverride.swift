import Scenarios
import Text

/// A command-line argument that changes one setting of real software, such as Kafka, under that software's own name for
/// it.
///
/// Examples are `acks=1` and its long form `settings.kafka-producer.acks=1`.
struct ProductOverride {
  let product: RealProduct
  let value: ProductValue
  private let source: SourceText

  /// Finds the software that a command-line `name=value` configures, such as Kafka's producer for `acks=1`.
  ///
  /// If several have that setting, those in `stated` win: the ones listed under `settings` in the scenario file
  /// `document`. Returns nil if the name is one of Orrery's own options, or a parameter that the file declares under
  /// `axes`.
  init?(
    _ override: ScenarioSetting, of document: JSON5Value, for protocolName: String,
    preferring stated: [String]
  ) throws(ScenarioError) {
    guard document[["axes", override.name]] == nil else { return nil }
    var matches: [(product: RealProduct, name: String)] = []
    var known: [String] = []
    for product in RealProduct.all where product.protocols.contains(protocolName) {
      let names: [String] = product.names(for: protocolName)
      let prefix: String = "\(ProductScenario.key).\(product.name)."
      let files: [String] = stated.contains(product.name) ? [ProductScenario.filesKey] : []
      known += (names + files).map { prefix + $0 }
      let takesBare: Bool =
        stated.contains(product.name) || !product.hasNamesake(override.name, in: protocolName)
      matches += (names + files).filter {
        override.name == prefix + $0 || takesBare && override.name == $0
      }
      .map { (product, $0) }
    }
    if matches.contains(where: { stated.contains($0.product.name) }) {
      matches.removeAll { !stated.contains($0.product.name) }
    }
    guard let match = matches.first else {
      // An override that did nothing would answer another question than the one that was asked.
      guard override.name.hasPrefix(ProductScenario.key + ".") else { return nil }
      throw override.failure(
        "\(override.name) is not a modelled setting",
        hint: Suggestion.hint(for: override.name, among: known) ?? "orrery list settings shows them"
      )
    }
    guard matches.count == 1 else {
      let paths: [String] = matches.map { "\(ProductScenario.key).\($0.product.name).\($0.name)" }
      throw override.failure(
        "several products have \(override.name)", hint: "write \(paths.joined(separator: " or "))")
    }
    self.init(override, named: match.name, of: match.product)
  }

  private init(_ override: ScenarioSetting, named name: String, of product: RealProduct) {
    source = SourceText(override.description, file: "override")
    let start: SourcePosition = SourcePosition(line: 1, column: override.name.count + 2)
    let isQuoted: Bool = ["\"", "'"].contains { (quote: Character) in
      override.text.count > 1 && override.text.first == quote && override.text.last == quote
    }
    self.product = product
    value = ProductValue(
      name: name,
      text: isQuoted ? String(override.text.dropFirst().dropLast()) : override.text,
      span: SourceSpan(start: start, width: override.text.count).located(in: source),
      isOverride: true)
  }

  /// Rewrites this argument as arguments in Orrery's own option names, such as `acks=1` as `clients.acks=leader`.
  ///
  /// This is for a scenario file that does not list the software under `settings`, so none of the software's defaults
  /// apply.
  func inOwnKeys(of document: JSON5Value, for protocolName: String) throws(ScenarioError)
    -> [ScenarioSetting]
  {
    var translation: Translation = Translation(
      of: [value], for: protocolName, in: document, source: source, at: value.span)
    translation.bringsDefaults = false
    try product.translate(&translation)
    let entry: Translation.Entry? = translation.entries.first { $0.value?.isDefault == false }
    guard let entry, !entry.keys.isEmpty, entry.remark == nil else {
      throw value.failure(
        "needs the other settings of \(product.name) beside it",
        hint: "start from orrery new scenario")
    }
    return entry.keys.map { path, native in
      let word: String? = if case .string(let word) = native.kind { word } else { nil }
      return ScenarioSetting(name: path, text: word ?? JSON5Writer.line(native))
    }
  }
}
