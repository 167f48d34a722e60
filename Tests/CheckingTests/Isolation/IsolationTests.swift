import Determinism
import Histories
import Testing

@testable import CheckerAudit
@testable import Checking
@testable import PropertyCheckers

/// What the twins do not compare: names, witnesses, limits and malformed histories.
struct IsolationTests {
  /// Transactions that all overlap, each of its own process; `!` marks a failure, `?` a timeout.
  private func examine(_ checker: String, _ transactions: [String]) throws -> Examination {
    let values = transactions.map { "[\($0.drop { "!?".contains($0) })]" }
    let endings = transactions.map { $0.first == "!" ? "fail" : $0.first == "?" ? "info" : "ok" }
    let lines =
      values.indices.map { "\($0) invoke txn \(values[$0])" }
      + values.indices.map { "\($0) \(endings[$0]) txn \(values[$0])" }
    return try Examination(checker, lines.joined(separator: "\n"))
  }

  @Test(arguments: [
    (
      ["[:append 1 1] [:append 2 1]", "[:append 1 2] [:append 2 2]", "[:r 1 [1 2]] [:r 2 [2 1]]"],
      "G0 0 1"
    ),
    (["![:append 1 1]", "[:r 1 [1]]"], "G1a 0 1"),
    (["[:append 1 1] [:append 1 2]", "[:r 1 [1]]"], "G1b 0 1"),
    (["[:append 1 1] [:r 2 [1]]", "[:append 2 1] [:r 1 [1]]"], "G1c 0 1"),
    (["[:append 1 1] [:append 1 2]", "[:r 1 [2]]"], "incompatible-order 0 1"),
    (["[:r 1 []] [:append 1 1]", "[:r 1 []] [:append 1 2]"], "lost-update 0 1"),
    (["?[:append 1 1] [:append 2 1]", "[:r 1 [1]] [:r 2 []]"], "G-single-item 0 1"),
    (
      ["[:append 1 1]", "[:append 2 1]", "[:r 1 [1]] [:r 2 []]", "[:r 2 [1]] [:r 1 []]"],
      "G-nonadjacent-item 0 2 1 3"
    ),
    (["[:r 1 []] [:append 2 1]", "[:r 2 []] [:append 1 1]"], "G2-item 0 1"),
  ])
  func `the first anomaly is the most severe, with its transactions`(
    transactions: [String], first: String
  ) throws {
    #expect(
      try examine("list-append?consistency=serializable", transactions).anomalies.first == first)
  }

  @Test(
    arguments: [("list-append", "[:append 1 1]", "[1]"), ("rw-register", "[:w 1 1]", "1")],
    [true, false])
  func `a value that is read before its retry begins is an aborted read`(
    kind: (checker: String, write: String, result: String), isEarly: Bool
  ) throws {
    let (write, read) = ("txn [\(kind.write)]", "txn [[:r 1 \(kind.result)]]")
    let race = ["1 ok \(read)", "0 invoke \(write)"]
    let lines =
      ["0 invoke \(write)", "0 fail \(write)", "1 invoke \(read)"]
      + (isEarly ? race : race.reversed())
      + ["0 ok \(write)"]
    let found = try Examination(
      "\(kind.checker)?consistency=read-committed", lines.joined(separator: "\n"))
    #expect(found.anomalies == (isEarly ? ["G1a 0 1"] : []))
  }

  @Test func `the cycle is the shortest, not the first`() throws {
    let ring = (0..<5).map { "[:r \($0) []] [:append \(($0 + 1) % 5) 1]" }
    let triangle = (0..<3).map { "[:r \(10 + $0) []] [:append \(10 + ($0 + 1) % 3) 1]" }
    let found = try examine("list-append?consistency=serializable", ring + triangle)
    #expect(found.anomalies == ["G2-item 5 7 6"])
    let anomaly = try #require(found.assessment.anomalies.first)
    #expect(anomaly.cycle.map(\.kind) == ["rw", "rw", "rw"])
    #expect(
      anomaly.text.contains(
        "T5 precedes T7 (rw): T5 read key 10 = [] and so missed T7's append of 1"))
    #expect(anomaly.subjects.contains(Subject("key", name: 10)))
  }

  @Test func `process order skips transactions, and does not begin at an unknown outcome`() throws {
    for (ending, anomalies) in [("ok", ["G-single-item-process 0 2"]), ("info", [])] {
      let found = try Examination(
        "list-append?consistency=strong-session-serializable",
        """
        0 invoke txn [[:append 1 1]]
        0 \(ending) txn [[:append 1 1]]
        0 invoke txn [[:append 2 1]]
        0 ok txn [[:append 2 1]]
        0 invoke txn [[:r 1 nil]]
        0 ok txn [[:r 1 []]]
        1 invoke txn [[:r 1 nil]]
        1 ok txn [[:r 1 [1]]]
        """)
      #expect(found.anomalies == anomalies)
    }
  }

  @Test func `many readers and writers of one key take few edges, and none leads to itself`() throws
  {
    let readers = [String](repeating: "[:r 1 nil]", count: 200)
    let writers = (1...200).map { "[:w 1 \($0)]" }
    let transactions = readers + writers + ["[:r 1 nil] [:w 1 0]"]
    #expect(try examine("rw-register?consistency=serializable", transactions).isValid)
    // The only cycle leads from that reader through helpers to a writer on either side of it.
    for side in [0, 1] {
      var skewed = readers + writers
      skewed.insert("[:r 1 nil] [:w 1 0] [:w 2 1]", at: 300)
      skewed[side == 0 ? 250 : 350] += " [:r 2 nil]"
      let found = try examine("rw-register?consistency=serializable", skewed)
      #expect(found.anomalies == [side == 0 ? "G2-item 250 300" : "G2-item 300 350"])
    }
  }

  @Test func `write skew between two writers of an unread list breaks snapshot isolation`() throws {
    let skew = ["[:r 1 []] [:append 2 1]", "[:r 2 []] [:append 1 1]"]
    #expect(try examine("list-append?consistency=snapshot-isolation", skew).isValid)
    let colliding = [skew[0] + " [:append 3 1]", skew[1] + " [:append 3 2]"]
    #expect(try examine("list-append?consistency=snapshot-isolation", colliding).isInvalid)
  }

  @Test func `a survey names the strongest levels and leaves open what it cannot decide`() throws {
    let fork = ["[:append 1 1]", "[:append 2 1]", "[:r 1 [1]] [:r 2 []]", "[:r 2 [1]] [:r 1 []]"]
    let summary = try #require(try examine("list-append", fork).assessment.isolation)
    #expect(summary.strongest == ["strong-read-committed", "read-atomic"])
    #expect(summary.violated == ["prefix", "repeatable-read"])
    #expect(summary.undecided.contains("parallel-snapshot-isolation"))
    let open = try examine("list-append?consistency=parallel-snapshot-isolation", fork)
    #expect(open.advice?.contains("no decision procedure") == true)
  }

  @Test func `without real time no level that needs it is claimed`() throws {
    let plain = ["[:append 1 1]", "[:r 1 [1]]"]
    let survey = try examine("list-append?real-time=unknown", plain)
    #expect(survey.assessment.isolation?.strongest == ["strong-session-serializable"])
    #expect(
      try examine("list-append?real-time=unknown&consistency=strict-serializable", plain).advice
        != nil)
  }

  @Test func `a search that gives up says unknown`() throws {
    let history = try HistoryReader.read(
      LargeTransactionFiles.sessions(operations: 600, sessions: 1, seed: 1))
    let checker = try #require(Checkers.named("rw-sessions?consistency=serializable"))
    #expect(
      try checker.check(history, limits: SearchLimits(configurations: 0, bytes: 0)).outcome
        == .valid)
    // The second write is answered last, but must come first.
    let open = try HistoryReader.read("[x:=1] --- [x:=2] --- [y==?] [x==1]", format: .dbcop)
    #expect(try checker.check(open).outcome == .valid)
    let outcome = try checker.check(open, limits: SearchLimits(configurations: 0, bytes: 0)).outcome
    #expect("\(outcome)".contains("reached its limit"))
  }

  @Test func `causality is traced through more sessions than one pass covers`() throws {
    let chain = (1...150).map { "[k\($0 - 1)==1 k\($0):=1\($0 == 100 ? " x:=1" : "")]" }
    for (read, outcome) in [("1", Assessment.Outcome.valid), ("?", .invalid)] {
      let text = (["[k0:=1]"] + chain + ["[k150==1 x==\(read)]"]).joined(separator: "\n---\n")
      let history = try HistoryReader.read(text, format: .dbcop)
      #expect(
        try Checkers.named("rw-sessions?consistency=causal")?.check(history).outcome == outcome)
      #expect(
        try Checkers.named("rw-sessions?consistency=read-atomic")?.check(history).outcome == .valid)
    }
  }

  @Test func `a fractured read of a very large transaction is found`() throws {
    let load = "[" + (0..<100).map { "k\($0):=1" }.joined(separator: " ") + "]"
    let history = try HistoryReader.read(load + " --- [k3==1 k70==?]", format: .dbcop)
    let found = try Checkers.named("rw-sessions?consistency=read-committed")?.check(history)
    #expect(found?.anomalies.map(\.name) == ["non-monotonic-read"])
  }

  @Test(arguments: [
    ("list-append", ["[:append 1 1]", "[:append 1 1]"], "1 is written to key 1 twice"),
    ("list-append", ["[:append 1 1] [:w 1 2]"], "[:w 1 2] is no micro-operation of list-append"),
    ("list-append", ["[:r 1 5]"], "returned 5, which is no list"),
    ("list-append", ["[:r 1]"], "does not say what [:r 1] returned"),
    ("rw-register", ["[:w 1 nil]"], "writes no value"),
    ("rw-register", [":w 1 2"], ":w is no micro-operation of rw-register"),
  ])
  func `a malformed transaction is refused with its cause`(
    checker: String, transactions: [String], cause: String
  ) {
    let error = #expect(throws: SpecificationError.self) { try examine(checker, transactions) }
    #expect(error?.message.contains(cause) == true, "\(error?.message ?? "")")
  }

  @Test func `a retry may repeat the values of a failed attempt`() throws {
    #expect(try examine("list-append", ["![:append 1 1]", "[:append 1 1]", "[:r 1 [1]]"]).isValid)
  }

  @Test(arguments: [true, false])
  func `a packed file is judged as its history is`(hasLists: Bool) throws {
    let plan = RandomTransactions(hasLists: hasLists)
    let checker = try #require(Checkers.named(hasLists ? "list-append" : "rw-register"))
    let check = try #require(IsolationCheck(checker))
    var compared = 0
    for seed: UInt64 in 1...100 {
      let bytes = Array(
        HistoryWriter.write(plan.history(of: plan.make(seed: seed)), format: .edn).utf8)
      let whole = try HistoryReader.read(bytes)
      var file = try #require(HistoryReader.readPacked(bytes, takesWrites: true))
      guard let assessment = check.assess(packed: file) else { continue }
      #expect(try assessment == check.assess(whole), "seed \(seed)")
      file.unpack(whole.operations.indices.map { OperationID($0) })
      #expect(Array(file.history.operations) == Array(whole.operations), "seed \(seed)")
      compared += 1
    }
    #expect(compared > 90)
  }

  @Test(arguments: [
    "[[:append 1 3]]", "[[:append 2 2]]", "[[:r 1 nil]]", "[]", "[[:append 1 2] [:r 1 nil]]",
    "[[:append 1 2147483648]]", "[[:append 1 2.0]]", "[[:append 1 2 3]]", "nil",
  ])
  func `a completion that is not the regular answer is left to the general reader`(value: String) {
    let lines = { (value: String) in
      Array(
        """
        {:process 0 :type :invoke :f :txn :value [[:append 1 2]]}
        {:process 0 :type :ok :f :txn :value \(value)}
        """.utf8)
    }
    #expect(HistoryReader.readPacked(lines("[[:append, 1, 2 ]]"), takesWrites: true) != nil)
    #expect(HistoryReader.readPacked(lines(value), takesWrites: true) == nil)
  }
}
