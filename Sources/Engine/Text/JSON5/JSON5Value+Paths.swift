/// Values by the keys that lead to them; elements of lists go by their number from zero.
extension JSON5Value {
  /// Creates a value that comes from no file.
  public init(made kind: Kind) {
    self.init(kind, at: SourceSpan(start: SourcePosition(line: 1, column: 1), width: 1))
  }

  /// An object that comes from no file.
  public static func object(of members: [(key: String, value: JSON5Value)]) -> JSON5Value {
    JSON5Value(
      made: .object(
        members.map { JSON5Member(key: $0.key, keySpan: $0.value.span, value: $0.value) }))
  }

  /// What lies directly below this value, each with its key or number.
  public var children: [(step: String, value: JSON5Value)] {
    switch kind {
    case .array(let elements): elements.enumerated().map { ("\($0.offset)", $0.element) }
    case .object(let members): members.map { ($0.key, $0.value) }
    default: []
    }
  }

  /// The value at a path, or nil if the path leads nowhere.
  public subscript(_ path: some Collection<String>) -> JSON5Value? {
    guard let step = path.first else { return self }
    return children.first { $0.step == step }?.value[path.dropFirst()]
  }

  /// The value with what stands at a path changed, or taken out if nil comes of it; nil if the path
  /// leads nowhere.
  public func changing(
    _ path: some Collection<String>, _ change: (JSON5Value) -> JSON5Value?
  ) -> JSON5Value? {
    guard let step = path.first else { return change(self) }
    guard let place = children.firstIndex(where: { $0.step == step }) else { return nil }
    let isLast = path.count == 1
    let new = children[place].value.changing(path.dropFirst(), change)
    guard new != nil || isLast else { return nil }
    switch kind {
    case .array(var elements):
      elements.replaceSubrange(place...place, with: new.map { [$0] } ?? [])
      return JSON5Value(.array(elements), at: span)
    case .object(var members):
      let member = members[place]
      members.replaceSubrange(
        place...place,
        with: new.map { [JSON5Member(key: member.key, keySpan: member.keySpan, value: $0)] } ?? [])
      return JSON5Value(.object(members), at: span)
    default: return nil
    }
  }

  /// The object with a member set, at the end if it is new.
  public func setting(_ key: String, to value: JSON5Value) -> JSON5Value {
    if let changed = changing([key], { _ in value }) { return changed }
    guard case .object(let members) = kind else { return self }
    return JSON5Value(
      .object(members + [JSON5Member(key: key, keySpan: span, value: value)]), at: span)
  }

  /// The object without some of its members.
  public func removing(_ keys: [String]) -> JSON5Value {
    keys.reduce(self) { value, key in value.changing([key]) { _ in nil } ?? value }
  }
}
