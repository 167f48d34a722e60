import OrreryBase
import Text

/// One line of a test program's log, without colours, prepared for all runners to read.
struct OutputLine {
  /// The line's position in the log, counted from 1.
  let number: Int
  /// The line without white space at either end.
  let text: String
  /// The number of spaces and tabs before the text.
  let indentation: Int
  /// The text split at spaces and punctuation, for reading summaries such as `3 passed, 1 skipped`.
  let words: [String]

  init(_ line: String, number: Int = 0) {
    self.number = number
    text = line.trimmed
    indentation = line.utf8.prefix { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }.count
    words = text.utf8.split { " \t,;:=()[]|.".utf8.contains($0) }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  /// The sum of the numbers that precede any of some words, as in `3 passed`.
  func sum(before labels: [String]) -> Int {
    zip(words, words.dropFirst()).reduce(0) { $0 + Self.number($1.0, if: labels.contains($1.1)) }
  }

  /// The sum of the numbers that follow any of some words, as in `Skipped: 3`.
  func sum(after labels: [String]) -> Int {
    zip(words, words.dropFirst()).reduce(0) { $0 + Self.number($1.1, if: labels.contains($1.0)) }
  }

  /// Whether the line begins with a number and one of some words, as in `3 examples`.
  func counts(_ nouns: [String]) -> Bool {
    words.count > 1 && UInt32(words[0]) != nil && nouns.contains(words[1])
  }

  /// The tests of a summary that gives a number for each outcome, as in `3 passed, 1 skipped`.
  var countByOutcome: TestCount {
    TestCount(
      ran: sum(before: ["passed", "failed", "xpassed", "successful"]),
      skipped: sum(before: [
        "skipped", "xfailed", "ignored", "todo", "pending", "skips", "aborted", "omissions",
        "excluded",
      ]), failed: sum(before: ["failed"]))
  }

  /// The tests of a summary that begins with their total, as in `3 examples, 1 failure`; nil for any other line.
  func count(ofTotal nouns: [String]) -> TestCount? {
    guard counts(nouns), text.has(", "), text.has(" failure") else { return nil }
    return TestCount(
      total: sum(before: nouns), skipped: countByOutcome.skipped,
      failed: sum(before: ["failure", "failures", "error", "errors"]))
  }

  /// Reads at most 32 bits, so that no sum of numbers from a log overflows.
  private static func number(_ word: String, if isWanted: Bool) -> Int {
    isWanted ? Int(UInt32(word) ?? 0) : 0
  }
}
