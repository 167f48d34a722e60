public import Determinism

/// Values as a scenario would write them.
extension JSON5Value {
  /// A text.
  public static func text(_ text: String) -> JSON5Value { JSON5Value(made: .string(text)) }

  /// A whole number.
  public static func integer(_ number: some BinaryInteger) -> JSON5Value {
    JSON5Value(made: .integer(Int128(clamping: number)))
  }

  /// A number with a fraction, as it is written.
  package static func decimal(_ text: String) -> JSON5Value { JSON5Value(made: .decimal(text)) }

  /// True or false.
  public static func flag(_ flag: Bool) -> JSON5Value { JSON5Value(made: .boolean(flag)) }

  /// A duration with its unit.
  public static func duration(_ span: Nanoseconds) -> JSON5Value { text(DurationText.format(span)) }

  /// A list.
  public static func list(_ elements: [JSON5Value]) -> JSON5Value {
    JSON5Value(made: .array(elements))
  }
}
