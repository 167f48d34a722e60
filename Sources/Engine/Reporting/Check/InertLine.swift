import Terminal

/// A line with text from a file, which steers neither a terminal nor the runner of a CI job.
///
/// This is `LogText` for a single line or field: line breaks and tabs are escaped too.
package struct InertLine: CustomStringConvertible {
  /// The line, with control characters and the marks of commands escaped.
  package let description: String

  /// Makes a line safe.
  package init(_ line: String) {
    description = LogText(PrintableText(line).description).description
  }
}
