import Scenarios
import Text

/// An override on the command line that uses a real product's name for a setting: `acks=1`, or
/// `settings.kafka-producer.acks=1`.
struct ProductOverride {
  let product: RealProduct
  let value: ProductValue
  private let source: SourceText

  /// Finds the product that an override is for, and prefers those in `stated`, which have a section in the scenario.
  ///
  /// Returns nil if the override is for one of the scenario's own keys, or for a parameter in its `axes`.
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

  /// Translates the override into overrides of the scenario's own keys, for a scenario that has no section for the
  /// product.
  ///
  /// None of the product's defaults apply then.
  func inOwnKeys(of document: JSON5Value, for protocolName: String) throws(ScenarioError)
    -> [ScenarioSetting]
  {
    var translation: Translation = Translation(
      of: [value], for: protocolName, in: document, source: source, at: value.span)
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
