import Determinism
import Text

/// Reads the output of RSpec, which prints its totals and then a command for each failed example.
struct RSpec: Runner {
  /// Whether the totals have been printed, so that the commands are the runner's own.
  private var hasTotals: Bool = false

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    if let totals = line.count(ofTotal: ["example", "examples"]) {
      transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      transcript.emit(.totals(totals))
      transcript.endRun()
      hasTotals = true
    } else if let name = Self.failedTest(in: line.text) {
      // Each example is listed once, so equal descriptions are different examples.
      let file: Substring? = line.text.following("rspec ")?.drop { $0 == "'" }
        .prefix { !":[ ".contains($0) }
      transcript.suiteNames[line.number] = file.map(String.init)
      transcript.emit(.failed(TestID(name: name.trimmed, scope: line.number), .bySign("F")))
      if hasTotals { transcript.extendRun() }
    } else if line.text != "Failed examples:" {
      hasTotals = false
    }
  }

  static func failedTest(in text: String) -> String? { text.following("rspec ")?.after(" # ") }
}
