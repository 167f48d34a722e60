import OrreryBase
import OrreryCapture
import Text

/// The forms of the lines of `go test`, and the options that make it print them.
extension GoTest {
  /// The line with which `go test` closes the output of a package.
  struct PackageLine {
    private static let opening: String = "the package "
    private static let unexplained: String = ", which named no failed test"

    let name: String
    let isSuccess: Bool
    /// The text after the package's name, such as a duration, `(cached)` or `[build failed]`.
    let remarks: String

    init?(_ text: String) {
      guard let rest = text.following("ok  \t") ?? text.following("FAIL\t") else { return nil }
      name = String(rest.prefix { $0 != "\t" && $0 != " " })
      isSuccess = text.hasPrefix("ok")
      remarks = String(rest.dropFirst(name.count)).trimmed
    }

    var isBuilt: Bool { !remarks.hasSuffix(" failed]") }

    /// The name under which the package counts as a failed test of its own.
    var failure: TestID {
      TestID(
        name: Self.opening + name + (isBuilt ? Self.unexplained : ", which could not be built"))
    }

    /// The built package whose `failure` has a name; nil for any other name.
    static func package(ofFailure name: String) -> String? {
      name.following(opening)?.before(unexplained)
    }
  }

  static var name: String { "go test" }

  /// Turns the cache of results off, and makes tests announce themselves.
  ///
  /// Only `go test` knows `-test.v`, while `-v` would change other verbs.
  static var variables: [RunnerVariable] {
    [RunnerVariable(name: "GOFLAGS", value: "-count=1 -test.v=true")]
  }

  static func isStarted(by command: [String]) -> Bool {
    let options: [String] = command.map { $0.before("=") ?? $0 }
    return command[0].fileName == "go" && command.dropFirst().first == "test"
      && !options.contains(where: ["-c", "-n", "-list", "-json", "-h", "-help", "--help"].contains)
  }

  /// The verdict and the test in a line such as `--- FAIL: TestPay (0.01s)`; nil for any other line.
  static func result(in text: String) -> (verdict: String, name: String)? {
    guard text.has("--- ") else { return nil }
    for verdict in ["FAIL", "PASS", "SKIP"] {
      guard let rest = text.after("--- \(verdict): ") else { continue }
      return (verdict, (rest.before(" (") ?? rest).trimmed)
    }
    return nil
  }

  /// Whether a test was started by another one, directly or not.
  static func isSubtest(_ test: TestID, of parent: TestID) -> Bool {
    test.scope == parent.scope && test.name.hasPrefix(parent.name + "/")
  }

  static func failedTest(in text: String) -> String? {
    result(in: text).flatMap { $0.verdict == "FAIL" ? $0.name : nil }
  }

  /// Whether a line says whose messages follow.
  static func isHeading(_ line: String) -> Bool {
    ["=== RUN", "=== CONT ", "=== NAME "].contains(where: line.hasPrefix)
  }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    if line.text.hasPrefix("=== RUN") { return [.boundary] }
    // With several packages, `go test` holds the output of each back until it has ended.
    guard line.text.hasPrefix("FAIL\t"), let duration = line.text.split(separator: "\t").last else {
      return []
    }
    return [.heldBack(duration: String(duration))]
  }

  /// The last message that a test has logged in its report, without the file and line.
  static func message(in lines: [String]) -> String? { lastLogged(in: lines)?.after(": ") }

  /// The line with which a test has logged its last message, and which begins with the place of that call.
  static func lastLogged(in lines: [String]) -> String? {
    lines.last { $0.has("_test.go:") }?.trimmed
  }

  static func boundary(in line: LiveLine) -> TestBoundary? {
    guard line.isWhole else { return nil }
    if line.text.hasPrefix("--- ") { return result(in: line.text).map { .ends($0.name) } }
    guard let words = line.text.following("=== ")?.split(separator: " "), words.count == 2 else {
      return nil
    }
    switch words[0] {
    case "RUN": return .begins(String(words[1]))
    case "PAUSE": return .pauses(String(words[1]))
    case "CONT": return .continues(String(words[1]))
    default: return nil
    }
  }
}
