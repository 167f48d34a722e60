import Text

/// A line in which a test runner may sum up its tests.
struct TestSummary {
  private static let ranWords: [String] = ["passed", "failed", "xpassed", "successful"]
  private static let skippedWords: [String] = [
    "skipped", "xfailed", "ignored", "todo", "pending", "skips", "aborted", "omissions", "excluded",
  ]

  private let line: String
  private let words: [String]

  init(_ line: String) {
    self.line = line
    words = line.utf8.split { " \t,;:=()[]|.".utf8.contains($0) }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  /// Nil unless it is a summary that needs no other line.
  var count: TestCount? { pytest ?? native ?? java ?? script }

  /// The sum of the numbers that precede some words, as in `3 passed`.
  func number(before labels: [String]) -> Int {
    zip(words, words.dropFirst()).reduce(0) { $0 + Self.number($1.0, if: labels.contains($1.1)) }
  }

  /// The sum of the numbers that follow some words, as in `Skipped: 3`.
  func number(after labels: [String]) -> Int {
    zip(words, words.dropFirst()).reduce(0) { $0 + Self.number($1.1, if: labels.contains($1.0)) }
  }

  /// Whether it begins with a number and one of some words.
  func counts(_ nouns: [String]) -> Bool {
    words.count > 1 && UInt32(words[0]) != nil && nouns.contains(words[1])
  }

  /// No sum of 32-bit numbers from a log overflows.
  private static func number(_ word: String, if isWanted: Bool) -> Int {
    isWanted ? Int(UInt32(word) ?? 0) : 0
  }

  private var byOutcome: TestCount {
    TestCount(ran: number(before: Self.ranWords), skipped: number(before: Self.skippedWords))
  }

  private func count(total: Int, skipped: Int) -> TestCount {
    TestCount(ran: max(0, total - skipped), skipped: skipped)
  }

  /// It ends with a time such as `in 0.12s`, and lists no outcome that no test had.
  var pytest: TestCount? {
    guard let place = words.lastIndex(of: "in"), place + 2 < words.count, words[0] != "0",
      Int(words[place + 1]) != nil, words[place + 2].count == 3, words[place + 2].hasSuffix("s")
    else { return nil }
    let outcomes: [String] = ["passed", "failed", "xpassed", "skipped", "xfailed", "deselected"]
    let isEmpty: Bool =
      words.starts(with: ["no", "tests"]) || counts(["warning", "warnings"])
      || counts(["test", "tests"]) && words[2] == "collected"
    return isEmpty || counts(outcomes) ? byOutcome : nil
  }

  /// Cargo, nextest, GoogleTest and `dotnet test`.
  private var native: TestCount? {
    if line.hasPrefix("test result: ") || line.hasPrefix("Summary ["), line.has(" passed") {
      return byOutcome + TestCount(ran: number(before: ["measured"]))
    }
    if ["[  PASSED  ] ", "[  FAILED  ] ", "[  SKIPPED ] "].contains(where: line.hasPrefix),
      words.count > 2, ["test", "tests"].contains(words[2])
    {
      return TestCount(
        ran: number(after: ["PASSED", "FAILED"]), skipped: number(after: ["SKIPPED"]))
    }
    guard line.has("- Failed: "), line.has(", Total: ") else { return nil }
    return count(total: number(after: ["Total"]), skipped: number(after: ["Skipped"]))
  }

  /// Maven without its lines for single classes, TestNG, and the consoles of JUnit 4 and 5.
  private var java: TestCount? {
    if line.has("ests run: "), line.has("Failures: "), !line.has("Time elapsed") {
      return count(total: number(after: ["run"]), skipped: number(after: ["Skipped", "Skips"]))
    }
    if line.hasPrefix("OK ("), line.has(" test") { return TestCount(ran: number(after: ["OK"])) }
    guard line.hasPrefix("["), words.count == 3, counts(["tests"]) else { return nil }
    return TestSummary("\(words[0]) \(words[2])").byOutcome
  }

  /// Jest, Vitest, PHPUnit, prove, RSpec, Minitest, Jasmine and Bats.
  private var script: TestCount? {
    if line.hasPrefix("Tests: "), words.last == "total" { return byOutcome }
    if line.hasPrefix("Tests  "), line.hasSuffix(")") { return byOutcome }
    if line.hasPrefix("Tests: ") && line.has(", Assertions: ")
      || line.hasPrefix("Files=") && line.has(", Tests=")
    {
      return count(
        total: number(after: ["Tests"]), skipped: number(after: ["Skipped", "Incomplete"]))
    }
    let nouns: [String] = ["example", "examples", "runs", "spec", "specs", "test", "tests"]
    guard counts(nouns), line.has(", "), line.has(" failure") else { return nil }
    return count(total: number(before: nouns), skipped: number(before: Self.skippedWords))
  }
}
