import Checking
import Determinism
import Histories

/// Where a history stands among the isolation levels, as machines read it.
package struct IsolationReport: Encodable, Sendable {
  /// The level that the verdict is about.
  package let level: String
  /// Whether every level was examined, because none was asked for.
  package let all_levels: Bool
  /// The strongest of the examined levels that hold.
  package let strongest: [String]
  /// The weakest levels that are known to be violated.
  package let violated: [String]
  /// The examined levels that were neither shown to hold nor refuted.
  package let undecided: [String]

  init(_ summary: IsolationSummary) {
    (level, all_levels) = (summary.level, summary.isSurvey)
    (strongest, violated, undecided) = (summary.strongest, summary.violated, summary.undecided)
  }

  /// Whether no level was asked for, and some hold although the strongest does not.
  var isMixed: Bool { all_levels && !strongest.isEmpty && strongest != [level] }

  /// The verdict in a word, and what it is about.
  func headline(_ verdict: String) -> (word: String, subject: String) {
    guard !isMixed else { return ("holds", Sentence.list(strongest)) }
    return switch verdict {
    case "valid" where all_levels: (verdict, "at every isolation level up to \(level)")
    case "valid": (verdict, level)
    case "invalid": (verdict, "not \(all_levels ? violated.first ?? level : level)")
    default: (verdict, "undecided: \(level)")
    }
  }

  /// The verdict as the heading of a page.
  func title(_ verdict: String) -> String {
    guard isMixed else { return "\(headline(verdict).word), \(headline(verdict).subject)" }
    return "holds at \(Sentence.list(strongest))"
      + (violated.isEmpty ? "" : ", fails at \(Sentence.list(violated))")
  }

  /// The note for a history that passes because its clients took turns.
  static func notice(about file: HistoryFile) -> String? {
    var latest = -1
    for operation in file.history.operations {
      guard operation.invokedAt > latest else { return nil }
      latest = operation.end
    }
    return file.hasRealTimeOrder
      ? "no two transactions overlap, so that the verdict says little about concurrency control"
      : nil
  }
}

/// One dependency of a cycle as machines read it.
package struct CycleEdgeReport: Encodable, Sendable {
  /// The transaction that must come first, by its place in the history.
  package let from: Int
  /// The transaction that must come second.
  package let to: Int
  /// `ww`, `wr`, `rw`, `process` or `realtime`.
  package let kind: String
  /// The key of a data dependency.
  package let key: String?
  /// The evidence; `T7` is the operation at position 7.
  package let text: String

  init(_ edge: CycleEdge) {
    (from, to) = (edge.source.position, edge.target.position)
    (kind, key, text) = (edge.kind, edge.key?.description, edge.text)
  }
}
