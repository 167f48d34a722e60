public import Text

/// What a system needs to warn about a scenario.
extension Scenario {
  /// A line that warns about a value, with its place in the file.
  public func warning(at value: StrictValue, _ text: String) -> String {
    let place = value.failure(text).span.start
    return "\(source.file):\(place.line):\(place.column): warning: \(text)"
  }

  /// The scenario as a part of its system sees it.
  package func replacingOptions(by section: StrictValue?) -> Scenario {
    var part: Scenario = self
    part.system.options = section
    return part
  }
}
