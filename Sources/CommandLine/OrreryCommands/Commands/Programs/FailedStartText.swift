import Exploration
import Terminal

/// The finding of a cluster that did not start, as people read it: a clause on each line, and then the log.
struct FailedStartText {
  private static let logMark: String = "; its log "

  let finding: Finding
  let width: Int

  var lines: [String] {
    // No event has happened that would be worth naming.
    let detail: String = finding.detail.replacing(/,? at event \d+, [\d.]+ ms/, with: "")
    guard let mark = detail.firstRange(of: Self.logMark) else { return wrapped(detail) }
    let clauses: [String] = detail[..<mark.lowerBound].split(separator: "; ").map(String.init)
    let head: [String] =
      clauses.prefix(1).flatMap { wrapped($0) }
      + clauses.dropFirst().flatMap { wrapped($0, after: "- ") }
    let rest: Substring = detail[mark.upperBound...]
    // Sentences about the whole run may follow the quote.
    guard !rest.hasPrefix("is empty"), let open = rest.firstIndex(of: "["),
      let close = rest.ranges(of: "]. ").last?.lowerBound ?? rest.lastIndex(of: "]")
    else { return head + wrapped("its log \(rest)", after: "- ") }
    let end: String.Index = rest.last == "]" ? rest.index(before: rest.endIndex) : close
    let quoted: [Substring] = rest[rest.index(after: open)..<end].split(separator: " | ")
    return head + ["- its log \(rest[..<open].dropLast()):"]
      + quoted.flatMap { wrapped(String($0), after: "  | ") }
      + wrapped(String(rest[end...].dropFirst(3)), after: "- ")
  }

  private func wrapped(_ text: String, after mark: String = "") -> [String] {
    TextLayout.wrap(text, width: width - mark.count).enumerated().map { place, line in
      (place == 0 ? mark : TextLayout.padded("", to: mark.count)) + line
    }
  }
}
