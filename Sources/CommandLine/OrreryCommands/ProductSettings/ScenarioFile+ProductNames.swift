import Reporting
import Text

extension ScenarioFile {
  /// What its products call the keys that their settings decide, such as `acks=1` for `clients.acks: leader`.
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
  /// Products write "never" as the largest integer, and "none" as an empty text.
  fileprivate var defaultInWords: String {
    text.isEmpty || text == String(Int64.max) ? "\(name) is unset" : "\(name)=\(text) by default"
  }
}
