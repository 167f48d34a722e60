import CheckerAudit
import Foundation
import Testing

/// `orrery check` on transactions as other tools record them, and with those tools' options.
@Suite struct CheckConventionTests {
  private static let skew: String = CheckIsolationTests.skew
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  /// Operations one after the other, each of its own process; `fields` stand before the value.
  private static func serial(_ operations: (fields: String, value: String)...) -> String {
    operations.enumerated().map { process, operation in
      ["invoke", "ok"].map {
        "{:process \(process) :type :\($0) \(operation.fields) :value \(operation.value)}\n"
      }.joined()
    }.joined()
  }

  /// The exit code, and all output in one line.
  private func check(_ options: String, _ input: String = "") throws -> (code: Int32, words: String)
  {
    let result = try workbench.orrery("check \(options)", input: input)
    let words = (result.output + result.errors).split(whereSeparator: \.isWhitespace)
    return (result.code, words.joined(separator: " "))
  }

  @Test func `the key of a transaction names a store only on request or by evidence`() throws {
    let keyed = Self.skew.replacing(/:process (\d)/) { ":process \($0.1), :key \"id-\($0.1)\"" }
    for input in [keyed, keyed.replacing(":append", with: ":w")] {
      #expect(try check("-", input).words.contains("the :key of transactions is ignored"))
      #expect(try check("-", input).code == 1 && check("- --key none", input).code == 1)
      #expect(try check("- --key field", input).code != 1)
    }
    let stores = Self.serial(
      (":f :txn :key 1", "[[:append :x 1]]"), (":f :txn :key 2", "[[:r :x []] [:append :x 1]]"),
      (":f :txn :key 1", "[[:r :x [1]]]"))
    #expect(try check("-", stores).code == 0 && check("-", stores).words.contains("separate store"))
  }

  @Test(arguments: ["edn", "json", "ndjson"])
  func `pairs of a key and a transaction are separate stores, also after export`(format: String)
    throws
  {
    let pairs = Self.serial(
      (":f :txn", "[7 [[:w :x 1]]]"), (":f :txn", "[8 [[:r :x nil]]]"),
      (":f :txn", "[7 [[:r :x 1]]]"))
    #expect(try check("-", pairs).code == 0)
    #expect(try check("- --key none", pairs).words.contains("--key independent"))
    let exported = try workbench.orrery("check - --export \(format)", input: pairs).output
    #expect(try check("-", exported).code == 0)
  }

  @Test(
    arguments: [(":write", ":read"), (":update", ":txn"), (":deposit", ":audit")], [true, false])
  func `micro-operations are a transaction under any name`(
    names: (write: String, read: String), hasLists: Bool
  ) throws {
    let (write, result) = hasLists ? (":append", "[1]") : (":w", "1")
    for (read, code) in [(result, Int32(0)), ("nil", 1)] {
      let input = Self.serial(
        (":f \(names.write)", "[[\(write) 1 1]]"),
        (":f \(names.read)", "[[:r 1 \(read)] [:r 2 nil]]"))
      #expect(try check("-", input).code == code)
      #expect(try check("- --consistency strict-serializable", input).code == code)
    }
  }

  @Test func `a set is not judged as a list, but may be a value`() throws {
    let lists = Self.serial(
      (":f :txn", "[[:append 1 2] [:append 1 1]]"), (":f :txn", "[[:r 1 #{2 1}]]"))
    let single =
      Self.serial((":f :append", "2"), (":f :append", "1"))
      + "{:process 9 :type :invoke :f :read}\n{:process 9 :type :ok :f :read :value #{1 2}}\n"
    for input in [lists, single] {
      for options in ["-", "- --export edn"] {
        let result = try check(options, input)
        #expect(result.code == 65 && result.words.contains("record reads as vectors"))
      }
    }
    #expect(
      try check("-", lists.replacing(":append 1 2] [:append 1 1", with: ":w 1 #{1 2}")).code == 0)
    let elements = Self.serial(
      (":f :txn", "[[:append 1 #{1 2}]]"), (":f :txn", "[[:r 1 [#{2 1}]]]"))
    #expect(try check("-", elements).code == 0)
  }

  @Test(
    arguments: ["edn", "json", "ndjson"],
    [
      "{:process 0 :type :ok :f :txn :value [[:append 1 1]]}\n{:process 1 :type :ok :f :txn :value [[:r 1 []]]}",
      "[x:=1]\n---\n[y:=1] [x==?]\n",
    ])
  func `an export invents no real-time order`(format: String, input: String) throws {
    let exported = try workbench.orrery("check - --export \(format)", input: input)
    #expect(exported.errors.contains("real-time"))
    #expect(try check("-", input).code == 0 && check("-", exported.output).code == 0)
    #expect(try check("- --consistency strict-serializable", exported.output).code == 64)
    #expect(try check("- --lone-completions instantaneous", exported.output).code == 1)
  }

  private func store(_ history: String, name: String, levels: [String]) throws {
    let run = workbench.folder.appending(path: "run")
    try FileManager.default.createDirectory(at: run, withIntermediateDirectories: true)
    try workbench.write(history, to: "run/history.edn")
    try Data(StoredTest.file(name: name, levels: levels)).write(
      to: run.appending(path: "test.jepsen"))
  }

  @Test(
    arguments: [("txn-list-append", ":append"), ("txn-rw-register", ":w")],
    [
      (["read-committed"], 0), (["serializable"], 1), (["strict-serializable"], 1),
      (["snapshot-isolation", "strong-PL-2"], 0), (["snapshot-isolation", "repeatable-read"], 1),
      (["PRAM"], 1),
    ])
  func `a run is judged at the levels of its test`(
    test: (name: String, write: String), expected: (levels: [String], code: Int)
  ) throws {
    try store(
      Self.skew.replacing(":append", with: test.write), name: test.name, levels: expected.levels)
    let result = try check("run")
    #expect(result.code == expected.code)
    #expect(result.words.contains("test.jepsen") == (expected.levels != ["strict-serializable"]))
    #expect(try check("run --consistency read-atomic").code == 0)
    #expect(try check("run --consistency all").words.contains("holds strong-snapshot-isolation"))
  }

  @Test func `in Maelstrom's registers 0 is a missing key, and a damaged test is named`() throws {
    let input = Self.serial(
      (":f :txn", "[[:r 1 0] [:r 2 nil] [:w 1 1]]"), (":f :txn", "[[:r 1 1]]"))
    try store(input, name: "txn-rw-register", levels: ["read-uncommitted"])
    #expect(try check("run").code == 0 && check("run --consistency serializable").code == 0)
    #expect(try check("-", input).code == 1)
    try workbench.write("JEPSEN", to: "run/test.jepsen")
    #expect(try check("run").words.contains("test.jepsen beside this file cannot be read"))
  }

  @Test func `a broadcast may be read twice, as in Maelstrom`() throws {
    let input = Self.serial((":f :broadcast", "1"), (":f :read", "[1 1]"))
    #expect(
      try check("-", input).code == 0 && check("-", input).words.contains("duplicated-count: 1"))
    #expect(try check("- --checker set-full", input).code == 1)
  }

  @Test(arguments: [
    ("--model list-append", Int32(1), "G2-item"),
    ("--model list-append --consistency-models snapshot-isolation", 0, "valid snapshot-isolation"),
    ("--consistency-models read-atomic,serializable", 1, "not serializable"),
    ("--consistency snapshot", 64, "did you mean \"snapshot-isolation\"?"),
  ])
  func `the options of elle-cli work`(options: String, code: Int32, words: String) throws {
    let result = try check("- \(options)", Self.skew)
    #expect(result.code == code && result.words.contains(words), "\(result.words)")
  }

  @Test func `the list of levels fits a terminal`() throws {
    let lines = try workbench.orrery("check - --consistency best").errors.split(separator: "\n")
    #expect(lines.count > 5 && lines.allSatisfy { $0.count <= 80 })
  }

  @Test(arguments: [
    ("5", "", "invalid, not linearizable, model cas-register"),
    ("4", "", "valid, linearizable, model cas-register"),
    ("5", " --checker sequential", "invalid, not sequential, model cas-register"),
    ("5", " --checker causal", "invalid, fails causal"),
    ("4", " --checker causal", "valid, passes causal"),
  ])
  func `the title of a page agrees with its verdict`(read: String, options: String, title: String)
    throws
  {
    let input =
      Self.serial((":f :write", "4"))
      + "{:process 1 :type :invoke :f :read}\n{:process 1 :type :ok :f :read :value \(read)}\n"
    #expect(try check("- --output -" + options, input).words.contains("-: \(title)<"))
  }
}
