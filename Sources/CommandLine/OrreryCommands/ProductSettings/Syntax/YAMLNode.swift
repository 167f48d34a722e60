import Text

/// A value of a YAML document, with its aliases and merge keys resolved.
struct YAMLNode: Sendable {
  enum Kind: Sendable {
    case null
    case scalar
    case list([YAMLNode])
    case mapping([(key: String, value: YAMLNode)])
  }

  let kind: Kind
  /// Its text and its place, without a name; the text of a collection is its first line.
  let value: ProductValue
  /// How many nodes it stands for and how deep they nest, which aliases can make huge in a small file.
  let extent: (count: Int, depth: Int)

  init(_ kind: Kind, at value: ProductValue) {
    (self.kind, self.value) = (kind, value)
    let children: [YAMLNode] =
      switch kind {
      case .null, .scalar: []
      case .list(let items): items
      case .mapping(let members): members.map(\.value)
      }
    extent = children.reduce((count: 1, depth: 1)) {
      ($0.count + $1.extent.count, max($0.depth, $1.extent.depth + 1))
    }
  }

  var text: String? { if case .scalar = kind { value.text } else { nil } }
  var members: [(key: String, value: YAMLNode)] {
    if case .mapping(let members) = kind { members } else { [] }
  }

  /// The items of a list; any other value but null stands for a list of itself.
  var items: [YAMLNode] {
    switch kind {
    case .null: []
    case .list(let items): items
    case .scalar, .mapping: [self]
    }
  }

  subscript(key: String) -> YAMLNode? { members.last { $0.key == key }?.value }

  /// Its settings: nested keys are joined by dots, and so are the scalars of a list by commas.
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
