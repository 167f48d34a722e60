/// An error that ends a command, with the message to print and the process's exit code.
package struct CommandFailure: Error {
  package let text: String
  package let code: ExitCode

  /// Creates a failure for a mistake in an input file; the text must end in a line break.
  package init(badInput text: String) {
    self.text = text
    code = .badInput
  }

  package init(_ text: String, code: ExitCode) {
    self.text = text
    self.code = code
  }
}
