import OrreryBase
import Text

extension [String] {
  /// Whether a command has one of some options after its program, alone or with `=` and a value.
  func hasOption(_ options: [String]) -> Bool {
    dropFirst().contains { options.contains($0.before("=") ?? $0) }
  }

  /// Whether a command runs one of some scripts, directly or as the first operand of one of some interpreters.
  func starts(anyOf scripts: [String], with interpreters: [String]) -> Bool {
    guard interpreters.contains(self[0].fileName) else {
      return scripts.contains(self[0].fileName)
    }
    // An option's value may be a word of its own, as in `php -d memory_limit=1G`.
    let operand: String? = dropFirst().first { !$0.hasPrefix("-") && !$0.has("=") }
    return operand.map { scripts.contains($0.fileName) } ?? false
  }
}

extension String {
  /// A test's title without the duration that Mocha or Jest appends, as in `adds (47 ms)`.
  var withoutMilliseconds: String {
    guard hasSuffix("ms)"), let start = lastIndex(of: "("),
      Int(String(self[start...].dropFirst().dropLast("ms)".count)).trimmed) != nil
    else { return self }
    return String(self[..<start]).trimmed
  }
}
