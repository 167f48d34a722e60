extension [String] {
  /// The lines as advice below an error, each ending in a line break.
  package var indentedLines: String { map { "  \($0)\n" }.joined() }
}
