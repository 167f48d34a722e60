import OrreryCapture
import OrreryDrivers

/// Why a test failed and where, from the part of its runner's output that is about it.
struct TestAssertion {
  private static let sourceEndings: [String] = [
    ".py", ".go", ".rs", ".java", ".kt", ".js", ".mjs", ".ts", ".rb", ".cc", ".cpp",
  ]

  let message: String
  /// A file in the scenario's folder and a line, as in `test_app.py:43`.
  let place: String?

  var text: String { message + (place.map { " (\($0))" } ?? "") }

  init?(of test: String, in lines: [String], hiding secrets: Secrets = Secrets()) {
    let name: String = Self.shortName(of: test)
    for start in lines.indices
    where Self.isHeading(lines[start]) && Self.names(name, in: lines[start]) {
      let section: [String] = [lines[start]] + lines[(start + 1)...].prefix { !Self.isHeading($0) }
      guard let message = Self.message(in: section.dropFirst().map(\.trimmed), below: lines[start])
      else { continue }
      let places: [String] = section.compactMap(Self.place).map { secrets.masking($0) }
      // Python lists the innermost frame last, and the others first.
      place = places.last?.has(".py:") == true ? places.last : places.first
      self.message = secrets.masking(message).clipped(to: 300)
      return
    }
    return nil
  }

  /// What is left of `test_app.py::Shop::test_one` or of `test_one (app.Shop.test_one)`.
  private static func shortName(of test: String) -> String {
    String((test.before(" (") ?? test).split(separator: "::").last ?? "")
  }

  private static func names(_ name: String, in line: String) -> Bool {
    line.ranges(of: name).contains { range in
      line[range.upperBound...].first.map { !$0.isLetter && !$0.isNumber && $0 != "_" } ?? true
    }
  }

  /// Whether the output about some test, or a summary, begins here.
  private static func isHeading(_ line: String) -> Bool {
    ["___", "=== RUN", "[ RUN ", "thread '"].contains(where: line.hasPrefix)
      || line.hasPrefix("---") && line.has(" Captured ") || FailedTest.name(in: line.trimmed) != nil
  }

  private static func message(in lines: [String], below heading: String) -> String? {
    if heading.hasPrefix("thread '") { return lines.first }
    if heading.hasPrefix("FAILED ") { return heading.after(" - ") }
    // Of chained exceptions pytest and unittest print the one that ended the test last.
    let isMarked = { (place: Int) -> Bool in
      place >= 0 && (lines[place] == "E" || lines[place].hasPrefix("E  "))
    }
    if let place = lines.indices.last(where: { isMarked($0) && !isMarked($0 - 1) }) {
      return String(lines[place].dropFirst()).trimmed
    }
    let start: Int = lines.lastIndex { $0.hasPrefix("Traceback (") } ?? 0
    return lines[start...].first(where: \.namesException)
      ?? lines.last { $0.has("_test.go:") }?.after(": ")
      ?? lines.first { line in ["expect", "error: "].contains(where: line.lowercased().hasPrefix) }
  }

  /// Frames in libraries, which have absolute paths, are left out.
  private static func place(in line: String) -> String? {
    let text: String = line.trimmed.replacing("\", line ", with: ":")
    for word in text.split(whereSeparator: " \"(),".contains) {
      let parts: [Substring] = word.trimmingPrefix("file://").split(separator: ":")
      guard parts.count > 1, sourceEndings.contains(where: parts[0].hasSuffix),
        let number = Int(parts[1])
      else { continue }
      let path: String = String(parts[0]).after("/scenario/") ?? String(parts[0])
      let isOwn: Bool = !["/", ".."].contains(where: path.hasPrefix) && !path.has("-packages/")
      if isOwn, !text.has("org.junit") { return "\(path):\(number)" }
    }
    return nil
  }
}
