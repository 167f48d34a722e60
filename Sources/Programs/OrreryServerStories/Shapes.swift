import OrreryCapture

extension CapturedMessage {
  /// The first words of the message without numbers and IDs, which messages of one kind share.
  var shape: String { text.shape }
}

extension String {
  /// How many leading words of a network message's text identify its kind: enough for a verb and its table or path, but
  /// not for the data.
  private static let shapeWords: Int = 4
  /// How many leading characters of a network message's text are searched for the words that identify its kind.
  private static let shapeLength: Int = 120

  /// A key that is equal for network messages of one kind: the text's first words before any JSON, without those that
  /// contain digits.
  var shape: String {
    prefix(Self.shapeLength).prefix { $0 != "{" }.split {
      !$0.isLetter && !$0.isNumber && !"-_".contains($0)
    }
    .filter { $0.count > 1 && !$0.contains(where: \.isNumber) }.prefix(Self.shapeWords).joined(
      separator: " ")
  }
}

extension Sequence {
  /// The elements grouped by a key, with the groups in the order of their first members.
  func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
    var (indices, groups): ([Key: Int], [[Element]]) = ([:], [])
    for element in self {
      let key: Key = key(element)
      let index: Int = indices[key] ?? groups.count
      if index == groups.count { groups.append([]) }
      indices[key] = index
      groups[index].append(element)
    }
    return groups
  }
}
