import OrreryImport
import Reporting
import Text

extension ScenarioFile {
  /// Maps the scenario's keys to the products' settings that decide them, such as `clients.acks: leader` to `acks=1`.
  var productWords: [String: String] {
    var words: [String: String] = [:]
    for (product, translation) in products.sections {
      let usual: [String] = product.defaults(for: translation.protocolName).flatMap(\.decisions)
      for entry in translation.entries {
        guard let value = entry.value else { continue }
        for decision in entry.decisions {
          // Another setting can override a default, as `acks=1` does `enable.idempotence=true`.
          words[decision] =
            !value.isDefault
            ? "\(value.name)=\(value.text.isEmpty ? "''" : value.text)"
            : usual.contains(decision)
              ? value.defaultInWords : "\(value.name), set by other settings"
        }
      }
    }
    return words
  }
}

extension Translation.Entry {
  fileprivate var decisions: [String] {
    keys.map { ProductNames.entry($0.path, value: JSON5Writer.line($0.value)) }
  }
}

extension ProductValue {
  /// Describes a default for a story; the largest integer and an empty text both mean that the setting is unset.
  fileprivate var defaultInWords: String {
    text.isEmpty || text == String(Int64.max) ? "\(name) is unset" : "\(name)=\(text) by default"
  }
}
