import Determinism
import Text

/// Reads the `spec` reporter of `node --test`: a line for each test, the totals, and then the failures once more.
struct NodeTest: Runner {
  /// Adds up the totals that `node --test` prints one to a line, with either of its reporters.
  struct Totals {
    private var count: TestCount = TestCount()

    /// Reads a line without its first sign; returns the totals after the last of their lines.
    mutating func read(_ text: String) -> TestCount? {
      if text.hasPrefix("tests ") { count = TestCount() }
      let line: OutputLine = OutputLine(text)
      count.ran += line.sum(after: ["pass", "fail", "cancelled"])
      count.skipped += line.sum(after: ["skipped", "todo"])
      return text.hasPrefix("duration_ms ") ? count : nil
    }
  }

  private var totals: Totals = Totals()
  /// The suites that have begun and not ended, outermost first.
  private var parents: [(name: String, indentation: Int)] = []
  /// The failed tests, other than suites, that the list after the totals has not repeated yet.
  private var unrepeated: [TestID] = []
  private var isInFinalList: Bool = false
  private var hasEnded: Bool = false

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if let rest = text.following("ℹ ") {
      guard let count = totals.read(rest) else { return }
      transcript.emit(.totals(count))
      transcript.endRun(coveringLaterLines: true)
      hasEnded = true
    } else if text == "✖ failing tests:" {
      isInFinalList = hasEnded
    } else if isInFinalList, line.indentation == 0, let name = Self.failedTest(in: text)?.trimmed,
      let index = unrepeated.firstIndex(where: { $0.name == name })
    {
      transcript.emit(.reportBegan(unrepeated.remove(at: index)))
      transcript.extendRun()
    } else if ["▶ ", "✔ ", "✖ "].contains(where: text.hasPrefix),
      !isInFinalList || line.indentation == 0
    {
      if hasEnded { finish(&transcript) }
      read(progress: line, into: &transcript)
    }
  }

  /// Withdraws the failures that the final list lacks, which tests have printed.
  mutating func finish(_ transcript: inout Transcript) {
    let hasRepeated: Bool = transcript.entries.last.map { Self.isRepetition($0.event) } ?? false
    if isInFinalList, hasRepeated, let first = unrepeated.first {
      transcript.withdraw(since: first.scope) { $0.event.test.map(unrepeated.contains) ?? false }
    }
    self = NodeTest()
  }

  private static func isRepetition(_ event: TestEvent) -> Bool {
    if case .reportBegan = event { true } else { false }
  }

  private mutating func read(progress line: OutputLine, into transcript: inout Transcript) {
    let closed: String? = parents.first { $0.indentation == line.indentation }?.name
    let title: String = String(line.text.dropFirst(2))
    guard let name = Self.name(before: title)?.trimmed else {
      if line.text.hasPrefix("▶") {
        parents = parents.filter { $0.indentation < line.indentation } + [(title, line.indentation)]
      }
      return
    }
    if closed == name { parents.removeAll { $0.indentation >= line.indentation } }
    guard !line.text.hasPrefix("▶") else { return }
    transcript.enterRun()
    let test: TestID = TestID(name: name, scope: line.number)
    if !parents.isEmpty {
      transcript.suiteNames[test.scope] = parents.map(\.name).joined(separator: " > ")
    }
    guard line.text.hasPrefix("✖") else { return transcript.emit(.began(test)) }
    transcript.emit(.failed(test, .sincePreviousResult))
    if closed != name { unrepeated.append(test) }
  }

  /// The text before the duration in a title such as `adds (1.2ms)`; nil if it has no duration.
  private static func name(before title: String) -> String? {
    guard title.hasSuffix("ms)"), let end = title.lastIndex(of: "(") else { return nil }
    return String(title[..<end])
  }

  static func failedTest(in text: String) -> String? { text.following("✖ ").flatMap(name(before:)) }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.text.hasPrefix("✔ ") ? [.boundary] : []
  }
}
