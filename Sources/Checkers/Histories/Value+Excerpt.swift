extension Value {
  /// Lists with more elements are cut.
  private static var mostElements: Int { 8 }
  /// Strings with more characters are cut.
  private static var mostCharacters: Int { 80 }

  /// The value as EDN writes it; of a long list only its ends, and how many elements there are.
  ///
  /// For people: a read may return millions of elements.
  public var excerpt: String {
    switch self {
    case .list(let elements) where elements.count > Self.mostElements:
      let ends = [elements.prefix(3), elements.suffix(2)].map { part in
        part.map(\.excerpt).joined(separator: " ")
      }
      return "[\(ends[0]) ... \(ends[1])] (\(elements.count) elements)"
    case .list(let elements): return "[\(elements.map(\.excerpt).joined(separator: " "))]"
    case .text(let text) where text.utf8.count > Self.mostCharacters:
      return EDNWriter.quoted(text.prefix(Self.mostCharacters) + "...")
    default: return description
    }
  }
}
