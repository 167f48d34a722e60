extension StringInterpolationProtocol where StringLiteralType == String {
  /// Adds a number with what it counts: `\(n, of: "row")` is `1 row` or `2 rows`.
  ///
  /// - Parameters:
  ///   - count: The number.
  ///   - noun: What one of them is called.
  ///   - plural: What several are called, if that is not the noun with an `s`.
  package mutating func appendInterpolation(
    _ count: some BinaryInteger, of noun: String, plural: String? = nil
  ) {
    appendLiteral("\(count) \(count == 1 ? noun : plural ?? noun + "s")")
  }
}
