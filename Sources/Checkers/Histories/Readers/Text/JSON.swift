/// A value of JSON that can be passed on as it was: objects stay objects, in their order.
package enum JSON: Sendable {
  /// A string, a number, `true`, `false` or `null`.
  case scalar(Value)
  case list([JSON])
  case object([(key: String, value: JSON)])

  package static var null: JSON { .scalar(.none) }

  /// A string.
  package static func text(_ text: String) -> JSON { .scalar(.text(text)) }

  /// A whole number.
  package static func integer(_ number: some BinaryInteger) -> JSON {
    .scalar(.integer(Int64(number)))
  }

  /// Reads a text that consists of one value.
  package init(parsing text: String) throws(HistoryError) {
    var reader = JSONReader(Array(text.utf8))
    guard let value = try reader.next() else {
      throw reader.source.error(at: 0, message: "there is no value", fix: "write one")
    }
    reader.source.skipSpace()
    guard reader.source.next == nil else {
      throw reader.source.error(
        at: reader.source.offset, message: "more follows the value", fix: "write one value a line")
    }
    self.init(value)
  }

  private init(_ value: JSONValue) {
    switch value.form {
    case .scalar(let scalar): self = .scalar(scalar)
    case .list(let elements): self = .list(elements.map(JSON.init))
    case .object(let entries):
      self = .object(
        entries.map { key, value in
          guard case .scalar(.keyword(let name)) = key.form else {
            return ("\(key.integer ?? 0)", JSON(value))
          }
          return (name, JSON(value))
        })
    }
  }

  /// The member of an object; nil if there is none, or no object.
  package subscript(key: String) -> JSON? { members?.last { $0.key == key }?.value }

  package var members: [(key: String, value: JSON)]? {
    if case .object(let members) = self { members } else { nil }
  }

  package var string: String? { if case .scalar(.text(let text)) = self { text } else { nil } }

  package var integer: Int64? {
    if case .scalar(.integer(let number)) = self { number } else { nil }
  }

  /// The value as histories have it; an object is the list of its `[key value]` pairs in the order of keys.
  package var value: Value {
    switch self {
    case .scalar(let scalar): scalar
    case .list(let elements): .list(elements.map(\.value))
    case .object(let members):
      .list(members.sorted { $0.key < $1.key }.map { .list([.keyword($0.key), $0.value.value]) })
    }
  }

  /// The value on one line, without spaces.
  package var line: String {
    var text = ""
    append(to: &text)
    return text
  }

  private func append(to text: inout String) {
    switch self {
    case .scalar(let scalar): JSONStrings.plain.append(scalar, to: &text)
    case .list(let elements):
      text += "["
      for (place, element) in elements.enumerated() {
        if place > 0 { text += "," }
        element.append(to: &text)
      }
      text += "]"
    case .object(let members):
      text += "{"
      for (place, member) in members.enumerated() {
        if place > 0 { text += "," }
        text += EDNWriter.quoted(member.key)
        text += ":"
        member.value.append(to: &text)
      }
      text += "}"
    }
  }
}
