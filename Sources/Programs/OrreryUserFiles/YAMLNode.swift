package import Text

/// A value of a YAML document, with its aliases and merge keys resolved.
package struct YAMLNode: Sendable {
  package enum Kind: Sendable {
    case null
    case scalar
    case list([YAMLNode])
    case mapping([(key: String, value: YAMLNode)])
  }

  package let kind: Kind
  /// The node's text and its position in the file; the text of a list or mapping is its first line.
  package let written: WrittenText
  /// How many nodes this subtree has and how deep it is, with YAML aliases expanded; the parser limits both, since
  /// aliases can make a small file huge.
  let extent: (count: Int, depth: Int)

  package init(_ kind: Kind, at written: WrittenText) {
    (self.kind, self.written) = (kind, written)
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

  package var text: String? { if case .scalar = kind { written.text } else { nil } }
  package var members: [(key: String, value: YAMLNode)] {
    if case .mapping(let members) = kind { members } else { [] }
  }

  /// The items of a list; null has none, and any other node is its own only item.
  package var items: [YAMLNode] {
    switch kind {
    case .null: []
    case .list(let items): items
    case .scalar, .mapping: [self]
    }
  }

  package subscript(key: String) -> YAMLNode? { members.last { $0.key == key }?.value }
}

extension YAMLNode {
  /// All scalar nodes within this node, at any depth.
  package var scalars: [YAMLNode] {
    if case .list(let items) = kind { return items.flatMap(\.scalars) }
    return text == nil ? members.flatMap(\.value.scalars) : [self]
  }

  /// Converts the node to JSON, in which every scalar is the string that `change` makes of its text.
  package func json(_ change: (String) -> String) -> JSON5Value {
    switch kind {
    case .null: JSON5Value(made: .null)
    case .scalar: .text(change(written.text))
    case .list(let items): .list(items.map { $0.json(change) })
    case .mapping(let members):
      members.reduce(JSON5Value.object(of: [])) { $0.setting($1.key, to: $1.value.json(change)) }
    }
  }
}
