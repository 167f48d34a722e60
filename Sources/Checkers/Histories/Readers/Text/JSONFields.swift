extension SourceText {
  /// A field of an object that has to be there.
  func field(_ name: String, of line: JSONValue) throws(HistoryError) -> JSONValue {
    if let field = line[name] { return field }
    guard case .object = line.form else {
      throw error(
        at: line.offset, message: "a line is a JSON object", fix: "write {\"\(name)\": …}")
    }
    throw error(
      at: line.offset, message: "this line has no \"\(name)\"", fix: "add \"\(name)\" to the object"
    )
  }

  /// A field that is a whole number.
  func integer(_ name: String, of line: JSONValue) throws(HistoryError) -> Int64 {
    let field = try field(name, of: line)
    guard let number = field.integer else {
      throw error(
        at: field.offset, message: "\"\(name)\" is a whole number", fix: "write \"\(name)\": 0")
    }
    return number
  }

  /// A field that is `true` or `false`.
  func flag(_ name: String, of line: JSONValue) throws(HistoryError) -> Bool {
    let field = try field(name, of: line)
    guard case .scalar(.boolean(let flag)) = field.form else {
      throw error(
        at: field.offset, message: "\"\(name)\" is true or false", fix: "write \"\(name)\": true")
    }
    return flag
  }

  /// A field that is a string.
  func text(_ name: String, of line: JSONValue) throws(HistoryError) -> String {
    let field = try field(name, of: line)
    guard let text = field.text else {
      throw error(at: field.offset, message: "\"\(name)\" is a string", fix: "put it in quotes")
    }
    return text
  }
}
