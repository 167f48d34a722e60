package import OrreryCapture
import Text

/// A line of a test program's output as far as it has been written, without its indentation.
struct LiveLine {
  let text: String
  let previous: String
  /// Whether its line break has come; a line without one ends with a space, after which a runner writes an outcome.
  let isWhole: Bool
}

/// Asks all runners where tests begin and end, while their output is still being written.
///
/// It cannot take back what later lines disprove, so outcomes come from `TestLog` alone.
package struct LiveOutput: TestBoundaryReader {
  /// What runners print for a test without naming it, and without ending the line.
  private static let signs: [UInt8] = Array(".sSxXEF*".utf8)
  /// How the runners of JavaScript, Automake, Go and Maven begin the line of a test or a file that has passed.
  private static let passes: [[UInt8]] = ["✓", "✔", "PASS", "ok  \t", "[INFO] Tests run:"].map {
    Array($0.utf8)
  }
  /// The most bytes of a sign with its colours.
  private static let longestSign: Int = 16

  private var line: [UInt8] = []
  private var previous: String = ""
  /// The index of the runner that has found a boundary in the unfinished line.
  private var announcer: Int?
  /// The indices of the runners whose hooks have spoken, so that their output is not needed.
  private var hooked: [Int] = []

  package init() {}

  package mutating func read(_ bytes: [UInt8]) -> [TestBoundary] {
    guard bytes.first != RunnerSupport.recordMark else {
      let text: String = String(decoding: bytes.dropFirst(), as: UTF8.self)
      return HookRecords.Line(text).map { boundaries(in: $0).map(\.clipped) } ?? []
    }
    var found: [TestBoundary] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while !rest.isEmpty {
      let end: Int? = rest.firstIndex(of: UInt8(ascii: "\n"))
      if end == nil, line.last == UInt8(ascii: " "),
        let announcer, Runners.all[announcer].beginsTeardown(Self.withoutDecoration(rest))
      {
        found.append(.tearsDown)
      }
      line += rest[..<(end ?? rest.endIndex)].prefix(RunnerSupport.longestText - line.count)
      guard end != nil || line.last == UInt8(ascii: " ") else { break }
      let text: String = String(decoding: line.drop { $0 == UInt8(ascii: " ") }, as: UTF8.self)
      if announcer == nil, !text.isEmpty,
        let boundary = boundary(in: LiveLine(text: text, previous: previous, isWhole: end != nil))
      {
        found.append(boundary.clipped)
      }
      guard let end else { break }
      (previous, line, announcer, rest) = (text, [], nil, rest[(end + 1)...])
    }
    return found.isEmpty ? Self.progress(in: bytes[...]) : found
  }

  private mutating func boundaries(in line: HookRecords.Line) -> [TestBoundary] {
    if !hooked.contains(line.runner) { hooked.append(line.runner) }
    switch line.record.kind {
    case .began, .repeated, .lap:
      return [.next(line.record.name)] + (Runners.all[line.runner] == Pytest.self ? [.setsUp] : [])
    case .called: return [.isCalled]
    case .passed, .failed: return [.tearsDown]
    default: return []
    }
  }

  private mutating func boundary(in line: LiveLine) -> TestBoundary? {
    for (index, runner) in Runners.all.enumerated() where !hooked.contains(index) {
      guard let boundary = runner.boundary(in: line) else { continue }
      announcer = index
      return boundary
    }
    return nil
  }

  /// What a write tells that names no test.
  private static func progress(in bytes: ArraySlice<UInt8>) -> [TestBoundary] {
    let start: ArraySlice<UInt8> = withoutDecoration(bytes)
    if passes.contains(where: { start.starts(with: $0) }) { return [.advances] }
    let isSign: Bool =
      bytes.count <= longestSign && start.first.map(signs.contains) == true
      && withoutDecoration(start.dropFirst()).isEmpty
    return isSign ? [.mayAdvance] : []
  }

  /// Drops the blanks and colours at the start.
  private static func withoutDecoration(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = bytes
    while let first = rest.first, first == 0x1b || first == UInt8(ascii: " ") {
      rest = (first == 0x1b ? rest.drop { $0 != UInt8(ascii: "m") } : rest).dropFirst()
    }
    return rest
  }
}

extension TestBoundary {
  /// The same with as much of its test's name as a result keeps.
  fileprivate var clipped: TestBoundary {
    let clip = { (name: String) -> String in name.clipped(to: TestNames.longestName) }
    return switch self {
    case .next(let name): .next(clip(name))
    case .begins(let name): .begins(clip(name))
    case .pauses(let name): .pauses(clip(name))
    case .continues(let name): .continues(clip(name))
    case .ends(let name): .ends(clip(name))
    case .setsUp, .isCalled, .tearsDown, .advances, .mayAdvance: self
    }
  }
}
