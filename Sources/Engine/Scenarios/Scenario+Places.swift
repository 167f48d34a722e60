public import Text

/// What a system needs to warn about a scenario.
extension Scenario {
  /// A line that warns about a value, with its place in the file.
  public func warning(at value: StrictValue, _ text: String) -> String {
    source.warning(at: value.value.span, saying: text)
  }

  /// The scenario as a part of its system sees it.
  package func replacingOptions(by section: StrictValue?) -> Scenario {
    var part: Scenario = self
    part.system.options = section
    return part
  }
}

extension SourceText {
  /// A line that warns about a place in this text, or in an override.
  func warning(at span: SourceSpan, saying text: String) -> String {
    "\((span.origin ?? self).file):\(span.start.line):\(span.start.column): warning: \(text)"
  }
}
