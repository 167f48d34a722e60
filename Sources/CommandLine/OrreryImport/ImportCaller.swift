package import Terminal
import Text

/// The `orrery` subcommand on whose behalf a user's files, such as a Compose file, are converted into a scenario file.
///
/// It gives the converter a name for error messages, and callbacks for reading files and showing hints.
package struct ImportCaller {
  /// The column at which messages wrap, so that they fit 80 columns with their indentation.
  static let lineWidth: Int = 78

  /// The `orrery` subcommand that the user typed, such as `new` or `test`, which error messages name at their start.
  let verb: String
  /// Returns the bytes of the file at a path; the subcommand records the path, so that none of its outputs overwrites
  /// that file.
  let read: (String) throws(CommandFailure) -> [UInt8]
  /// Shows a line of advice, unless the user has asked for quiet or machine-readable output.
  let hint: (String) -> Void

  package init(
    verb: String, read: @escaping (String) throws(CommandFailure) -> [UInt8],
    hint: @escaping (String) -> Void
  ) {
    self.verb = verb
    self.read = read
    self.hint = hint
  }

  /// The words that name the command in an error, such as `orrery new`.
  var name: String { "\(Program.name) \(verb)" }

  /// Makes the error `orrery VERB: complaint` for a bad input file, with each non-empty piece of advice on lines of its
  /// own.
  package func failure(_ complaint: String, _ advice: String...) -> CommandFailure {
    CommandFailure(badInput: message(complaint, advice))
  }

  package func message(_ complaint: String, _ advice: [String]) -> String {
    let paragraphs: [String] = ["\(name): \(complaint)"] + advice.filter { !$0.isEmpty }
    let lines: [String] = paragraphs.flatMap {
      TextLayout.wrap("\(PrintableText($0))", width: Self.lineWidth)
    }
    return lines.joined(separator: "\n  ") + "\n"
  }

  /// Prints a `note:` on stderr, such as that an installed server replaces a missing image; unlike a hint, it is shown
  /// in quiet mode too.
  func note(_ text: String) {
    let lines: [String] = TextLayout.wrap("note: \(PrintableText(text))", width: Self.lineWidth)
    StandardError.write(lines.joined(separator: "\n  ") + "\n")
  }
}

extension CommandFailure {
  /// Runs a parser, and turns its error into a failure that shows the offending line.
  static func rendering<Result>(_ parse: () throws(ScenarioError) -> Result) throws(CommandFailure)
    -> Result
  {
    do throws(ScenarioError) {
      return try parse()
    } catch {
      throw CommandFailure(badInput: error.render())
    }
  }
}
