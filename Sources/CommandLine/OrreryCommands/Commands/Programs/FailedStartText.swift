import Exploration
import ProtocolKit
import Terminal

/// The finding of a cluster that did not start, as people read it: a clause on each line, and then the log.
struct FailedStartText {
  let finding: Finding
  let width: Int

  /// The lines leave out the event and the time, since nothing has happened that would be worth naming.
  var lines: [String] {
    guard let subject = finding.subject else { return wrapped(finding.detail) }
    let remarks: [String] = subject.remarks.map(\.text)
    guard let log = subject.log else {
      return wrapped(([subject.statement] + remarks).joined(separator: ". "))
    }
    // A line also ends at a semicolon within a clause, as it may at a space.
    let items: [String] = subject.clauses.flatMap { $0.split(separator: "; ") }.map(String.init)
    let head: [String] =
      items.prefix(1).flatMap { wrapped($0) }
      + items.dropFirst().flatMap { wrapped($0, after: "- ") }
    guard !log.lines.isEmpty else {
      return head + wrapped(([log.text] + remarks).joined(separator: ". "), after: "- ")
    }
    let rest: [String] = [log.conclusion].compactMap(\.self) + remarks
    return head + ["- \(log.introduction):"] + log.lines.flatMap { wrapped($0, after: "  | ") }
      + wrapped(rest.joined(separator: ". "), after: "- ")
  }

  /// Wraps a text to the width, with a mark before its first line and the others indented to match.
  private func wrapped(_ text: String, after mark: String = "") -> [String] {
    TextLayout.wrap(text, width: width - mark.count).enumerated().map { index, line in
      (index == 0 ? mark : TextLayout.padded("", to: mark.count)) + line
    }
  }
}
