/// Why a command could not do its work, with the code to end with.
package struct CommandFailure: Error {
  package let text: String
  package let code: ExitCode

  /// A mistake in an input file; the text ends in a line break.
  package init(badInput text: String) {
    self.text = text
    code = .badInput
  }

  package init(_ text: String, code: ExitCode) {
    self.text = text
    self.code = code
  }
}
