import Determinism
import Exploration
package import OrreryExhaustion
import Terminal

/// The verdict of an exhaustive search for people: what was searched, within which bounds, and what it shows.
package struct ModelText {
  /// What no search covers, whatever its bounds.
  package static let unmodelled: [String] = [
    "time", "files", "failing disks", "damaged messages", "paths that never come to rest",
  ]

  private let verdict: ModelVerdict
  private let width: Int

  /// Prepares the layout of a verdict.
  package init(_ verdict: ModelVerdict, width: Int) {
    (self.verdict, self.width) = (verdict, width)
  }

  /// The lines from the model's name to the conclusion.
  package var lines: [StyledLine] {
    let model: ClusterModel = verdict.model
    let size: [String?] = [
      TextLayout.counted(model.servers, noun: "server"),
      model.clients > 0 ? TextLayout.counted(model.clients, noun: "client") : nil,
      model.defect.map { "known bug \($0)" },
    ]
    var rows: [(String, String)] = [("bounds", bounds), ("explored", explored)]
    rows += verdict.properties.map { ($0.kind.rawValue, "\($0.name): \(words(for: $0))") }
    rows += verdict.remarks.map { ("note", $0) }
    if verdict.outcome == .valid {
      rows.append(("not covered", Self.unmodelled.joined(separator: ", ")))
    }
    let table: [String] = rows.flatMap { label, text in
      TextLayout.wrap(text, width: width - 15).enumerated().map {
        TextLayout.padded($0 == 0 ? "  \(label)" : "", to: 15) + $1
      }
    }
    let title: String = "\(model.name): \(size.compactMap(\.self).joined(separator: ", "))"
    return TextLayout.wrap(title, width: width).map { StyledLine(text: $0, style: .bold) }
      + table.map { StyledLine(text: $0.onOneLine) }
      + TextLayout.wrap(conclusion.onOneLine, width: width).map {
        StyledLine(text: $0, style: verdict.outcome == .invalid ? .failure : .bold)
      }
  }

  private var bounds: String {
    let bounds: ModelBounds = verdict.model.bounds
    let counts: [(count: Int, one: String, many: String)] = [
      (bounds.losses, "loss", "losses"), (bounds.duplicates, "duplicate", "duplicates"),
      (bounds.timeouts, "timeout", "timeouts"), (bounds.crashes, "crash", "crashes"),
      (bounds.powerLosses, "power loss", "power losses"),
    ]
    let parts: [String] = counts.map { count, one, many in
      count == .max ? "any \(many)" : "\(count) \(count == 1 ? one : many)"
    }
    let keeps: Bool = bounds.keepsIgnoredMessages && bounds.network == .unordered
    return parts.joined(separator: ", ") + "; an \(bounds.network.rawValue) network"
      + (keeps ? " that keeps ignored messages" : "")
  }

  private var explored: String {
    let counts: ModelProgress = verdict.counts
    let rest: String =
      verdict.statesAtRest > 0 ? " (\(TextLayout.grouped(verdict.statesAtRest)) at rest)" : ""
    let symmetry: String =
      verdict.renamings > 1 ? ", up to \(verdict.renamings) renamings of nodes" : ""
    return "\(TextLayout.counted(counts.states, noun: "state"))\(rest), "
      + "\(TextLayout.counted(counts.transitions, noun: "transition")), depth \(counts.depth)\(symmetry)"
  }

  private func words(for property: ModelVerdict.Property) -> String {
    switch (property.standing, property.kind == .sometimes) {
    case (.held, true): "reached"
    case (.notExercised, true): "never reached"
    case (.unknown, true): "not reached so far"
    case (.unknown, false): "not violated so far"
    default: property.standing.words
    }
  }

  /// The verdict in one sentence.
  private var conclusion: String {
    if let finding = verdict.finding {
      let length: Int = verdict.counterexampleLength ?? 0
      let place: String =
        length == 0
        ? "at the start"
        : "\(TextLayout.counted(length, noun: "move")) after the start; no path is shorter"
      return "violation of \"\(finding.property)\" \(place)"
    }
    guard verdict.outcome != .valid else { return "no violation in any state within the bounds" }
    let gaps: String = verdict.gaps.joined(separator: "; ")
    return "inconclusive: " + (verdict.isComplete ? gaps : "the search is incomplete: \(gaps)")
  }
}
