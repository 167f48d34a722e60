import OrreryCapture
import Text

/// When each failed test ran, from the moments at which its runner's output grew.
///
/// A step of the program may end one test and begin the next, so a span has the whole step at either end.
struct TestTimeline {
  typealias Moment = OrreryCapture.Moment
  private typealias Span = ClosedRange<Moment>

  /// The words by which verbose runners say what others say by a sign.
  private static let results: [(word: Substring, sign: Character)] = [
    ("ok", "."), ("PASSED", "."), ("SKIPPED", "."), ("XFAIL", "."), ("XPASS", "."),
    ("FAIL", "F"), ("FAILED", "F"), ("ERROR", "E"),
  ]
  private static let words: [String] = ["ERR", "Err", "Exc", "FA", "Fa", "../", "./"]
  /// No test that is reported later has begun before such a line.
  private static let boundaries: [String] = [
    "=== RUN", "[ RUN ", "[INFO] Running ", "Running ", "ok ", "✔ ",
  ]

  /// The end of each step of the program.
  private var steps: [Moment] = []
  /// How many bytes the line that is not ended had after each step that added to it.
  private var growth: [(length: Int, moment: Moment)] = []
  private var begin: Moment
  /// The results of pytest, unittest and RSpec, whose reports name the tests later, in the same order.
  private var signs: [(sign: Character, span: Span)] = []
  private var reported: [(sign: Character, name: String)] = []
  private var named: [(name: String, span: Span)] = []
  private var isInReport: Bool = false
  private var isParallel: Bool = false

  init(from start: Moment) { (begin, steps) = (start, [start]) }

  private var now: Moment { steps[steps.count - 1] }

  /// Comes before the lines of a step.
  mutating func step(to moment: Moment) { steps.append(moment) }

  /// Comes after them.
  mutating func note(unended length: Int) {
    if length > growth.last?.length ?? 0 { growth.append((length, now)) }
  }

  /// Takes a line as it was written, with the name of the test whose failure it reports.
  mutating func add(_ text: String, failing name: String?) {
    defer { growth = [] }
    let line: String = text.withoutColors.trimmed
    if let name { return add(failure: name, in: line) }
    if line.hasPrefix("====") { isInReport = !line.has("session starts") }
    if line.hasPrefix("Ran ") || TestSummary(line).pytest != nil { isInReport = false }
    isParallel =
      isParallel || ["gw0 ", " workers [", "bringing up nodes"].contains(where: line.has)
    if line.hasPrefix("FAIL\t"), let start = step(before: line.split(separator: "\t").last) {
      // With several packages, `go test` holds the output of each back until it has ended.
      for place in named.indices where named[place].span.upperBound == now {
        named[place].span = min(start, named[place].span.lowerBound)...now
      }
    }
    if Self.boundaries.contains(where: line.hasPrefix) { begin = now }
    guard !isInReport, !line.hasPrefix("test ") else { return }
    let words: [Substring] = line.split(separator: " ")
    let result: Substring? =
      line.after(" ... ").map { $0[...] } ?? (words.count == 1 ? words[0] : nil)
      ?? (words.first?.contains("::") == true || line.hasSuffix("%]")
        ? words.last { $0.allSatisfy(\.isUppercase) } : nil)
    if let sign = Self.results.first(where: { $0.word == result })?.sign {
      add(sign, at: now)
    } else {
      readSigns(in: text)
    }
  }

  /// The signs at the start of a line, or after pytest's name of a file; a test may log right after them.
  private mutating func readSigns(in text: String) {
    let line: [UInt8] = Array(text.withoutColors.utf8)
    let ends: [(length: Int, moment: Moment)] = growth.map {
      (String(decoding: text.utf8.prefix($0.length), as: UTF8.self).withoutColors.utf8.count, $0.1)
    }
    let path: ArraySlice<UInt8> = line.prefix { $0 != UInt8(ascii: " ") }
    let start: Int = path.suffix(3).elementsEqual(".py".utf8) ? path.count + 1 : 0
    let run: ArraySlice<UInt8> = line.dropFirst(start).prefix(while: ".sxXFE".utf8.contains)
    for place in run.indices {
      // A word or a path may begin like signs, but is written at once.
      let end: (length: Int, moment: Moment) = ends.first { $0.length > place } ?? (line.count, now)
      let rest: ArraySlice<UInt8> = line.prefix(end.length).dropFirst(place)
      let next: UInt8 = rest.dropFirst(run.endIndex - place).first ?? 0
      let mayBeWord: Bool = place == start && line[place] != UInt8(ascii: ".") || line[place] > 96
      if Self.words.contains(where: { rest.starts(with: $0.utf8) })
        || mayBeWord && Character(Unicode.Scalar(next)).isLetter
      {
        return
      }
      add(Character(Unicode.Scalar(line[place])), at: end.moment)
    }
  }

  private mutating func add(_ sign: Character, at moment: Moment) {
    signs.append((sign, min(begin, moment)...moment))
    if !isParallel { begin = moment }
  }

  private mutating func add(failure name: String, in line: String) {
    if ["FAILED ", "FAIL: ", "rspec ", "ERROR"].contains(where: line.hasPrefix) {
      return reported.append((line.hasPrefix("E") ? "E" : "F", name))
    }
    // Other runners name their failures only when all tests have run.
    let isPrompt: Bool =
      ["--- FAIL", "not ok", "✖ ", "[  FAILED"].contains(where: line.hasPrefix)
      || line.hasSuffix(" FAILED") || line.has("<<< ")
    guard isPrompt else { return }
    let last: Substring? = line.split(separator: "(").last
    let timed: Moment? = line.hasSuffix("s)") ? step(before: last) : nil
    var start: Moment = min(timed ?? begin, begin)
    // Without `-v`, Go is silent about the tests that pass.
    if line.hasPrefix("--- "), let timed { start = timed }
    // Cargo runs its tests in parallel, unless it names each before it runs.
    if line.hasPrefix("test ") { start = growth.first?.moment ?? steps[0] }
    // Subtests are reported together with their parent, and Maven's tests with their class.
    if let previous = named.last?.span, previous.upperBound == now {
      start = min(start, previous.lowerBound)
    }
    named.append((name, start...now))
    begin = now
  }

  /// The last step that lies a duration such as `1.20s` or `3 ms` back, which may have been rounded.
  private func step(before duration: Substring?) -> Moment? {
    let parts: [Substring] = (duration ?? "").prefix { $0.isNumber || $0 == "." }.split(
      separator: ".")
    guard let whole = parts.first.flatMap({ Int64($0) }), whole < 1_000_000_000 else { return nil }
    let thousandths: Int64 =
      whole * 1_000 + (Int64((parts.dropFirst().joined() + "000").prefix(3)) ?? 0)
    let length: Int64 =
      duration?.contains("ms") == true
      ? (thousandths + 1_000) * 1_000 : (thousandths + 5) * 1_000_000
    return steps.last { now.time - $0.time >= length } ?? steps[0]
  }

  /// Nil if the output does not tell, as when it has more or fewer signs than the report has failures.
  func span(of test: String, failingIn phase: String?) -> ClosedRange<Moment>? {
    var span: Span? = named.first { $0.name == test }?.span
    // The failure of a test itself counts before that of its teardown.
    for sign in "FE" where span == nil {
      let names: [String] = reported.filter { $0.sign == sign }.map(\.name)
      let places: [Int] = signs.indices.filter { signs[$0].sign == sign }
      guard let number = names.firstIndex(of: test) else { continue }
      guard names.count == places.count else { return nil }
      // For a failed teardown, pytest writes a second sign.
      let first: Int = max(0, places[number] - (phase == "teardown" && test.has("::") ? 1 : 0))
      let end: Moment = signs[places[number]].span.upperBound
      span = min(signs[first].span.lowerBound, end)...end
    }
    return span.map {
      Moment(event: $0.lowerBound.event, time: $0.lowerBound.time, serial: 0)...$0.upperBound
    }
  }
}
