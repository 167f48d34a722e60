import Determinism
import Text

/// Reads the output of `go test -json`, in which the lines of packages that run at the same time are mixed.
///
/// Each package's own text goes to a `GoTest` of its own.
struct GoEvents: Runner {
  /// A package that has begun to print, and has not ended.
  private struct Package: Sendable {
    var reader: GoTest = GoTest()
    var transcript: Transcript = Transcript()
  }

  static var name: String { GoTest.name }

  private var packages: SortedMap<String, Package> = SortedMap()

  /// Whether a line is an event of `go test -json`.
  static func isEvent(_ line: OutputLine) -> Bool {
    line.text.hasPrefix("{\"Time\":\"") && line.text.has("\",\"Action\":\"")
      && line.text.has("\",\"Package\":\"")
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    guard Self.isEvent(line) else { return }
    // Lines between the events are left to other runners; before Go 1.24 a failed build is such a line.
    if transcript.runs.last?.last == line.number - 1 {
      transcript.extendRun()
    } else {
      transcript.claim(line.number...line.number)
    }
    guard let event = try? JSON5Parser.parse(SourceText(line.text, file: "")),
      let name = Self.text("Package", in: event)
    else { return }
    if let output = Self.text("Output", in: event) {
      let text: OutputLine = OutputLine(
        String(output.prefix { !$0.isNewline }), number: line.number)
      if !text.text.isEmpty { Self.read(text, into: &packages[name, default: Package()]) }
      if Self.reportsFailure(packages[name], at: line.number) { transcript.noteFailure(.unknown) }
    } else if event[["Test"]] == nil,
      ["pass", "fail", "skip"].contains(Self.text("Action", in: event)),
      let package = packages[name]
    {
      Self.end(package, named: name, into: &transcript)
      packages[name] = nil
    }
  }

  mutating func finish(_ transcript: inout Transcript) {
    for (name, package) in packages { Self.end(package, named: name, into: &transcript) }
  }

  private static func text(_ key: String, in event: JSON5Value) -> String? {
    if case .string(let text)? = event[[key]]?.kind { text } else { nil }
  }

  private static func read(_ line: OutputLine, into package: inout Package) {
    package.transcript.advance(to: line.number)
    package.reader.read(line, into: &package.transcript)
    // `TestAssertion` cannot delimit a report among the events.
    guard package.transcript.failureTiming != nil,
      let test = package.transcript.entries.last?.event.test,
      let message = package.reader.lastMessage(of: test.name)
    else { return }
    package.transcript.emit(.explained(test, FailureReason(message: message)))
  }

  private static func reportsFailure(_ package: Package?, at line: Int) -> Bool {
    package?.transcript.failureTiming != nil && package?.transcript.entries.last?.line == line
  }

  private static func end(_ package: Package, named name: String, into transcript: inout Transcript)
  {
    var package: Package = package
    package.reader.finish(&package.transcript)
    for entry in package.transcript.entries {
      transcript.emit(entry.event, at: entry.line)
      if let scope = entry.event.test?.scope, scope > 0 { transcript.suiteNames[scope] = name }
    }
  }
}
