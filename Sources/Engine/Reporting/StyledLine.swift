package import Terminal

/// A line of text with the style that its whole may be dressed in.
package struct StyledLine: Hashable, Sendable {
  /// The text, without any styling.
  package var text: String
  /// How it may be dressed.
  package var style: Style?
}
