import Determinism
import Testing

@testable import CheckerAudit
@testable import Checking
@testable import Histories
@testable import PropertyCheckers

/// Sessions are judged from numbers, and get values only where a report needs them.
struct PackedSessionsTests {
  /// Plume's text with mixed lines, aborted writes and stale reads; odd seeds have 63-bit numbers.
  private func text(seed: UInt64) -> [UInt8] {
    var random = SplitMix(seed: seed)
    let name = { (number: Int) in number == 0 || seed % 2 == 0 ? number : Int.max - number }
    var (values, transactions, text) = ([0, 0, 0], [0, 1, 2], "")
    for line in 0..<4 + random.below(20) {
      let (session, key, isWrite) = (random.below(3), random.below(3), random.chance(50))
      if random.chance(60) { transactions[session] = line + 3 }
      if isWrite { values[key] += 1 }
      let value = isWrite || random.chance(85) ? values[key] : random.below(values[key] + 1)
      let transaction = isWrite && random.chance(5) ? -1 : transactions[session]
      text += "\(isWrite ? "w" : "r")(\(name(key)),\(name(value)),\(session),\(transaction))\n"
    }
    return Array(text.utf8)
  }

  private func packed(_ bytes: [UInt8]) throws -> HistoryFile {
    var options = HistoryReadingOptions()
    options.packsSessions = true
    return try HistoryReader.readFile(bytes, options: options)
  }

  @Test(arguments: ["read-committed", "read-atomic", "causal", "all"])
  func `packed sessions are judged as their history is`(level: String) throws {
    let checker = try #require(Checkers.named("rw-sessions?consistency=\(level)"))
    let check = try #require(IsolationCheck(checker))
    var valid = 0
    for seed: UInt64 in 1...100 {
      let whole = try HistoryReader.read(text(seed: seed))
      var file = try packed(text(seed: seed))
      let assessment = try #require(check.assess(packed: file))
      #expect(try assessment == checker.check(whole), "seed \(seed)")
      let culprits = assessment.anomalies.flatMap(\.operations)
      file.unpack(culprits)
      for id in culprits {
        #expect(file.history.operations[id.position] == whole.operations[id.position])
      }
      if assessment.outcome == .valid { valid += 1 }
    }
    #expect((10...90).contains(valid))
  }

  @Test func `mixed lines go to their transactions, and sessions take turns`() throws {
    let text = "w(1,5,7,1)\nr(-4,0,9,2)\n// é\n  w(1,6,7,-1) r(4294967296,3,7,1)\nr(1,5,9,8)"
    let file = try HistoryReader.readFile(Array(text.utf8))
    let operations = Array(file.history.operations)
    #expect(operations.map(\.invocation.process.number) == [0, 1, 0, 1])
    let results: [Value] = operations.map { operation in
      if case .ok(let result) = operation.completion { result } else { operation.partialResult }
    }
    #expect(
      results.map(\.description) == [
        "[[:w 1 5] [:r 4294967296 3]]", "[[:r -4 nil]]", "[[:w 1 6]]", "[[:r 1 5]]",
      ])
    #expect(operations[0].invocation.input.description == "[[:w 1 5] [:r 4294967296 nil]]")
    #expect(operations[2].completion == .fail)
    let locator = EventLocator(try #require(file.places))
    let places = (0..<8).map { locator.place(ofEvent: $0) }
    #expect(places.map { $0?.line } == [1, 2, 1, 2, 4, 5, 4, 5])
    #expect(places.map { $0?.column } == [1, 1, 1, 1, 3, 1, 3, 1])
  }

  @Test func `a value that is written twice is left to the path that has words for it`() throws {
    let check = try #require(Checkers.named("rw-sessions").flatMap(IsolationCheck.init))
    #expect(check.assess(packed: try packed(Array("w(1,5,0,1)\nw(1,5,1,2)\n".utf8))) == nil)
  }

  @Test func `lines and columns are counted as errors count them, in any order`() {
    let source = SourceText(Array("\u{FEFF}aé b\n\n  ü\r\nlast €".utf8))
    var (counter, random) = (LineCounter(source), SplitMix(seed: 1))
    for _ in 0..<200 {
      let offset = random.below(source.bytes.count + 1)
      let (position, error) = (
        counter.position(at: offset), source.error(at: offset, message: "", fix: "")
      )
      #expect([Int(position.line), Int(position.column)] == [error.line, error.column])
    }
  }

  @Test func `codes tell values apart and lead back to them`() {
    var (codes, random) = (ValueCodes(), SplitMix(seed: 1))
    let values: [Value] =
      [.none, .keyword("x"), .integer(-1), .integer(1 << 31), .integer(.min), .integer(0)]
      + (0..<500).map { _ in .integer(Int64(bitPattern: random.next())) }
    let given = values.map { codes.code(of: $0) }
    #expect(given.map { codes[$0] } == values)
    #expect(values.map { codes.code(of: $0) } == given)
  }
}
