import OrreryBase
import OrreryDrivers
import Supervisor
import Text

/// The frames of a program's own code in the stack traces of Python, Ruby, Go, Java or Node.js.
struct Traceback {
  private struct Frame {
    let function: String
    /// The file and the line.
    let place: String
    /// The statement, if the trace quotes it.
    var source: String?

    var isTest: Bool {
      function.split { ". #".contains($0) }.last?.lowercased().hasPrefix("test") == true
    }
  }

  private static let libraries: [String] = [
    "java.", "jdk.", "sun.", "kotlin.", "org.junit.", "junit.", "org.opentest4j.", "org.gradle.",
    "org.apache.maven.", "runtime.", "testing.", "sync.", "internal/", "time.", "net.", "net/",
    "os.", "os/", "io.", "bufio.", "syscall.", "created by ", "panic", "sync/", "runtime/",
    "context.",
  ]

  /// The innermost first.
  private var frames: [Frame] = []
  /// Whether Java says that the thread waits with a timeout.
  private(set) var hasTimeout: Bool = false

  /// Takes the thread that runs a test, or else the main one, or else the first with frames of its own.
  init(_ lines: [String]) {
    var threads: [[String]] = [[]]
    for line in lines {
      let starts: [String] = ["Thread 0x", "Current thread", "goroutine ", "\""]
      if starts.contains(where: line.hasPrefix) || line.has("Traceback (") { threads.append([]) }
      threads[threads.count - 1].append(line)
    }
    let all: [(lines: [String], frames: [Frame])] = threads.map { ($0, Self.frames(in: $0)) }
      .filter { !$0.frames.isEmpty }
    let chosen =
      all.first { $0.frames.contains(where: \.isTest) }
      ?? all.first { $0.lines[0].hasPrefix("\"main\"") || $0.lines[0].hasPrefix("\"Test worker") }
      ?? all.first
    frames = chosen?.frames ?? []
    hasTimeout = chosen?.lines.contains { $0.has("TIMED_WAITING") } == true
  }

  var test: String? { frames.last(where: \.isTest)?.function }

  /// The test that it is in, or else the innermost function.
  var function: String? { test ?? frames.first?.function }

  /// The innermost function and its statement, which stay the same when lines move.
  var origin: String? {
    frames.first.map { $0.function + ($0.source.map { ", at \($0.clipped(to: 80))" } ?? "") }
  }

  var ownFrames: [ThreadPlace.Frame] {
    frames.map { ThreadPlace.Frame(function: $0.function, source: $0.place) }
  }

  /// Nil if it has no frames.
  var words: String? {
    guard !frames.isEmpty else { return nil }
    return frames.prefix(4).map { "\($0.function) (\($0.place))" }.joined(separator: ", called by ")
  }

  private static func frames(in lines: [String]) -> [Frame] {
    let found: [Frame] = zip(lines, lines.dropFirst() + [""]).compactMap { line, next in
      python(line.trimmed, above: next) ?? ruby(line.trimmed) ?? go(line, above: next)
        ?? java(line.trimmed)
    }
    return lines.first?.has("Traceback (") == true ? found.reversed() : found
  }

  /// The name of a file of the scenario or the node; nil for an installed one.
  private static func own(_ path: String) -> String? {
    guard !["site-packages", "node_modules", "/gems/"].contains(where: path.has) else { return nil }
    return path.after("/scenario/") ?? path.following("/node/")
      ?? (path.hasPrefix("/") || path.hasPrefix("node:") || path.hasPrefix("<") ? nil : path)
  }

  private static func python(_ line: String, above next: String) -> Frame? {
    guard let rest = line.following("File \""), let path = rest.before("\"").flatMap(own),
      let tail = rest.after("\", line "), let function = tail.after(" in ")
    else { return nil }
    return Frame(
      function: function, place: "\(path):\(tail.prefix(while: \.isNumber))",
      source: next.hasPrefix("    ") ? next.trimmed : nil)
  }

  private static func ruby(_ line: String) -> Frame? {
    guard let place = (line.following("from ") ?? line).before(":in ").flatMap(own),
      let function = line.after(":in ")?.dropFirst().prefix(while: { $0 != "'" })
    else { return nil }
    return Frame(function: String(function), place: place)
  }

  private static func go(_ line: String, above next: String) -> Frame? {
    guard next.hasPrefix("\t"), next.has(".go:"), !next.has("_testmain.go"),
      !libraries.contains(where: line.hasPrefix), let end = line.lastIndex(of: "("),
      let place = next.trimmed.split(separator: " ").first?.fileName
    else { return nil }
    return Frame(function: String(line[..<end]), place: String(place))
  }

  /// Node.js has the same form.
  private static func java(_ line: String) -> Frame? {
    guard let rest = line.following("at "), !libraries.contains(where: rest.hasPrefix),
      let function = rest.before("("), !function.has("$$Lambda"),
      let place = rest.after("(")?.before(")").flatMap(own)
    else { return nil }
    return Frame(function: function.trimmed, place: place)
  }
}
