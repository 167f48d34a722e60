public import Terminal

/// A line of text with the style that its whole may be dressed in.
public struct StyledLine: Hashable, Sendable {
  /// The text, without any styling.
  public var text: String
  /// How it may be dressed.
  public var style: Style?
}
