import Determinism
import Exploration
import Histories
import ProtocolKit
import Simulation
import Terminal

/// How operations, faults and times are put into words.
package enum StoryWords {
  /// An instant in nanoseconds, with the unit that suits it.
  static func time(_ ns: UInt64) -> String { TimeScale(upTo: ns).time(ns) }

  /// An instant, with the unit that suits it.
  static func time(_ instant: Instant) -> String { time(instant.nanosecondsSinceStart) }

  /// A number with what it counts.
  package static func count(_ number: Int, noun: String, plural: String? = nil) -> String {
    number == 1 ? "1 \(noun)" : "\(number) \(plural ?? noun + "s")"
  }

  /// A message without the remarks in brackets at its end.
  static func brief(_ message: String) -> String {
    guard message.hasSuffix(")"), let bracket = message.lastIndex(of: "(") else { return message }
    let head = message[..<bracket]
    return head.allSatisfy { $0 == " " } ? message : String(head).trimmingBlanks
  }

  /// A sentence with only the beginning of each long quotation; the event log has all of it.
  static func clippingQuotes(_ sentence: String) -> String {
    let parts = sentence.split(separator: "\"", omittingEmptySubsequences: false)
    return parts.enumerated().map { number, part in
      let isQuoted = !number.isMultiple(of: 2) && number < parts.count - 1
      guard isQuoted, part.count > 100 else { return part }
      let head = part.prefix(60)
      return (head.lastIndex(of: " ").map { head[...$0] } ?? head) + "..."
    }.joined(separator: "\"")
  }

  /// A text as a sentence: with a capital letter, unless it begins with a name, and a full stop.
  package static func sentence(_ text: String) -> String {
    let first = text.prefix { $0 != " " }
    let isName = first.contains { $0.isNumber || $0 == "/" }
    let start = isName ? text : text.prefix(1).uppercased() + text.dropFirst()
    return text.hasSuffix(".") || text.isEmpty ? start : start + "."
  }

  /// The part of a note that does not repeat the node at which it stands.
  static func note(_ text: String, at node: NodeID) -> String {
    let prefix = ["\(node) ", "\(node): "].first { text.hasPrefix($0) }
    return prefix.map { String(text.dropFirst($0.count)) } ?? text
  }
}

extension String {
  /// The text with a blank for everything that would disturb a screen: tabs, line breaks, escapes.
  var onOneLine: String {
    String(
      map { character in
        let isControl = character.unicodeScalars.contains { $0.value < 0x20 || $0.value == 0x7F }
        return isControl ? " " : character
      })
  }
}
