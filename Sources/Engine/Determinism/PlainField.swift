/// A count, a flag, an optional or a list: a field that has no `Visitable` type of its own.
///
/// Such a field may stand last in a call of `visit` with several values.
public protocol PlainField {
  /// Shows the field as `visit` does for it alone.
  func show(to visitor: inout some FieldVisitor)
}

extension Int: PlainField {
  /// Shows a count or a place.
  @inline(__always)
  public func show(to visitor: inout some FieldVisitor) { visitor.visit(self) }
}

extension Bool: PlainField {
  /// Shows whether something holds.
  @inline(__always)
  public func show(to visitor: inout some FieldVisitor) { visitor.visit(self) }
}

extension Optional: PlainField where Wrapped: Visitable {
  /// Shows whether there is a value, and its fields.
  @inline(__always)
  public func show(to visitor: inout some FieldVisitor) { visitor.visit(self) }
}

extension Array: PlainField where Element: Visitable {
  /// Shows how many values there are, and the fields of each.
  @inline(__always)
  public func show(to visitor: inout some FieldVisitor) { visitor.visit(self) }
}

extension FieldVisitor {
  /// Looks at two plain fields in order.
  @inline(__always)
  public mutating func visit(_ first: some PlainField, _ last: some PlainField) {
    first.show(to: &self)
    last.show(to: &self)
  }

  /// Looks at a value, then at a plain field.
  @inline(__always)
  public mutating func visit(_ first: some Visitable, _ last: some PlainField) {
    visit(first)
    last.show(to: &self)
  }

  /// Looks at two values, then at a plain field.
  @inline(__always)
  public mutating func visit(
    _ first: some Visitable, _ second: some Visitable, _ last: some PlainField
  ) {
    visit(first, second)
    last.show(to: &self)
  }

  /// Looks at the number of a case, then at a plain field.
  @inline(__always)
  public mutating func visit(case number: UInt8, _ last: some PlainField) {
    visit(case: number)
    last.show(to: &self)
  }

  /// Looks at the number of a case, at a value, then at a plain field.
  @inline(__always)
  public mutating func visit(case number: UInt8, _ first: some Visitable, _ last: some PlainField) {
    visit(case: number, first)
    last.show(to: &self)
  }
}
