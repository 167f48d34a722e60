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
  /// The node's text and its position in the file, held as a setting without a name; the text of a list or mapping is
  /// its first line.
  let value: ProductValue
  /// How many nodes this subtree has and how deep it is, with YAML aliases expanded; the parser limits both, since
  /// aliases can make a small file huge.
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

  /// The items of a list; null has none, and any other node is its own only item.
  var items: [YAMLNode] {
    switch kind {
    case .null: []
    case .list(let items): items
    case .scalar, .mapping: [self]
    }
  }

  subscript(key: String) -> YAMLNode? { members.last { $0.key == key }?.value }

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

extension YAMLNode {
  /// All scalar nodes within this node, at any depth.
  var scalars: [YAMLNode] {
    if case .list(let items) = kind { return items.flatMap(\.scalars) }
    return text == nil ? members.flatMap(\.value.scalars) : [self]
  }

  /// Converts the node to JSON, in which every scalar is the string that `change` makes of its text.
  func json(_ change: (String) -> String) -> JSON5Value {
    switch kind {
    case .null: JSON5Value(made: .null)
    case .scalar: .text(change(value.text))
    case .list(let items): .list(items.map { $0.json(change) })
    case .mapping(let members):
      members.reduce(JSON5Value.object(of: [])) { $0.setting($1.key, to: $1.value.json(change)) }
    }
  }
}
