import OrreryServers
import OrreryUserFiles
import Text

extension SettingsLine {
  /// Makes a setting with the given name and the text `meaning`; error messages about it will underline `part`, a
  /// substring of this line.
  func value(_ part: Substring, named name: String, meaning: String) -> ProductValue {
    ProductValue(name: name, text: meaning, span: span(of: part))
  }
}

extension YAMLNode {
  /// The node's text and its position in the file, as a setting without a name.
  var value: ProductValue {
    ProductValue(name: "", text: written.text, span: written.span, lines: written.lines)
  }

  /// Flattens the node into settings: nested keys are joined by dots, and the scalars of a list by commas.
  func values(named name: String = "") -> [ProductValue] {
    switch kind {
    case .null: return []
    case .scalar: return [value.renamed(name)]
    case .list(let items):
      let texts: [String] = items.compactMap(\.text)
      let text: String = texts.count == items.count ? texts.joined(separator: ",") : value.text
      return name.isEmpty ? [] : [value.renamed(name, meaning: text)]
    case .mapping(let members):
      return members.flatMap { $0.value.values(named: name.isEmpty ? $0.key : "\(name).\($0.key)") }
    }
  }
}
