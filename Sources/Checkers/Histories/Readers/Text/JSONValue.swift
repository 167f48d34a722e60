/// A value of JSON with the place where it begins.
struct JSONValue {
  enum Form {
    /// A string, a number, `true`, `false` or `null`.
    case scalar(Value)
    case list([JSONValue])
    case object([(key: JSONValue, value: JSONValue)])
  }

  /// The offset of the first byte.
  let offset: Int
  let form: Form

  /// The entry of an object under a name, if the value is an object that has one.
  subscript(name: String) -> JSONValue? {
    guard case .object(let entries) = form else { return nil }
    return entries.first { entry in
      if case .scalar(.keyword(name)) = entry.key.form { true } else { false }
    }?.value
  }

  /// The whole number, if it is one.
  var integer: Int64? { if case .scalar(.integer(let number)) = form { number } else { nil } }

  /// The string, if it is one.
  var text: String? { if case .scalar(.text(let text)) = form { text } else { nil } }

  /// The value as one of an operation; an object becomes the list of its `[key value]` pairs in the
  /// order of keys.
  func value(in source: SourceText) throws(HistoryError) -> Value {
    switch form {
    case .scalar(.number(let digits)): return DecimalNumber(digits)?.numericValue ?? .number(digits)
    case .scalar(let value): return value
    case .list(let elements):
      var values: [Value] = []
      values.reserveCapacity(elements.count)
      for element in elements { values.append(try element.value(in: source)) }
      return .list(values)
    case .object(let entries):
      var pairs: [(key: Value, value: Value, offset: Int)] = []
      for (key, value) in entries {
        pairs.append((try key.value(in: source), try value.value(in: source), key.offset))
      }
      pairs.sort { left, right in
        left.key == right.key ? left.offset < right.offset : left.key.precedes(right.key)
      }
      for (pair, next) in zip(pairs, pairs.dropFirst()) where pair.key == next.key {
        throw source.error(
          at: next.offset, message: "this map has \(next.key) twice", fix: "keep one of them")
      }
      return .list(pairs.map { .list([$0.key, $0.value]) })
    }
  }
}
