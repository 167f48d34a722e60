import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Reporting

extension CapturedRun {
  /// The captured lines that contradict each other under an invariant of a role, the earlier first.
  var contradictingLines: [RunCapture.Line] {
    (record.outcome.finding?.subject?.statements ?? []).compactMap { statement in
      guard let time = statement.nanoseconds else { return nil }
      // That is by the node's own clock, which may have drifted.
      return capture.lines.filter {
        $0.node == statement.node.denseIndex && $0.moment.event > 0
          && $0.text.contains(statement.text.prefix(Self.comparedLength))
      }.min { abs($0.moment.time - time) < abs($1.moment.time - time) }
    }
  }

  /// How much of a quote is looked for in the captured lines; a long quote ends in an ellipsis.
  private static let comparedLength: Int = 100
}

extension ServerStory {
  /// The headline and the reasons for a violated invariant of a role; nil for any other finding.
  var invariantVerdict: (headline: String, reasons: [String])? {
    guard let subject = run.record.outcome.finding?.subject, subject.statements != nil else {
      return nil
    }
    let sentences: [String] = subject.clauses.map(StoryWords.sentence)
    return sentences.first.map { ($0, Array(sentences.dropFirst())) }
  }
}
