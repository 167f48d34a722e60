package import ProtocolKit
import Text

/// The last lines of a node's stderr, for findings.
package struct StandardErrorLog: Sendable {
  private static let mostKept: Int = 64
  private static let mostTold: Int = 6
  /// Go and Rust name the error first, and a long stack follows.
  private static let headlines: [String] = [
    "panic", "fatal error", "thread '", "Exception in", "Unhandled exception",
  ]

  private var lines: [String] = []

  package init() {}

  var isEmpty: Bool { lines.isEmpty }

  package mutating func add(_ line: String) {
    if lines.count == Self.mostKept { lines.removeFirst() }
    lines.append(line.clipped(to: 200))
  }

  /// The innermost frame of a stack trace that is the program's own; Go puts its place on a second line.
  private static func ownFrame(in trace: ArraySlice<String>) -> [String] {
    if let place = trace.firstIndex(where: { $0.hasPrefix("main.") }) {
      return Array(trace[place...].prefix(2))
    }
    let libraries: [String] = [
      "at java.", "at jdk.", "at sun.", "at kotlin.", "at /rustc/", "at System.",
    ]
    return trace.first { $0.hasPrefix("at ") && !libraries.contains(where: $0.hasPrefix) }.map {
      [$0]
    } ?? []
  }

  /// The last lines, after the error that a long stack trace belongs to; `name` is what the finding calls the stream.
  package func quote(calling name: String) -> LogQuote {
    let lines = lines.map { String($0.drop(while: \.isWhitespace)) }.filter { !$0.isEmpty }
    let early: ArraySlice<String> = lines.dropLast(Self.mostTold)
    let headline: Int? = early.lastIndex { line in
      Self.headlines.contains(where: line.hasPrefix) && !line.hasPrefix("panic(")
    }
    let head: [String] =
      headline.map { [early[$0]] + Self.ownFrame(in: early[$0...]) + ["..."] } ?? []
    return LogQuote(of: name, lines: head + lines.suffix(Self.mostTold))
  }
}
