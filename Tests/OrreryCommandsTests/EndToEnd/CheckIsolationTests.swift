import Foundation
import Testing

/// `orrery check` on histories of transactions.
@Suite struct CheckIsolationTests {
  /// Write skew: snapshot isolation allows it.
  static let skew = """
    {:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
    {:process 1, :type :invoke, :f :txn, :value [[:r 2 nil] [:append 1 1]]}
    {:process 0, :type :ok, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
    {:process 1, :type :ok, :f :txn, :value [[:r 2 nil] [:append 1 1]]}

    """
  private static let registers = skew.replacing(":append", with: ":w")
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test(arguments: [skew, registers, skew.replacing(" 2 ", with: " :y ")])
  func `the level decides the exit code, and without one the strictest does`(input: String) throws {
    for (options, code) in [
      ("--consistency read-committed", 0), ("--consistency PL-SI", 0),
      ("--consistency serializable", 1), ("", 1),
    ] {
      #expect(try workbench.orrery("check - \(options)", input: input).code == code, "\(options)")
    }
    let survey = try workbench.orrery("check -", input: input).output
    #expect(survey.contains("holds  strong-snapshot-isolation\nfails  repeatable-read and every"))
    #expect(!survey.contains("invalid"))
  }

  @Test func `a cycle is drawn within 80 columns, and on the page`() throws {
    let lines = try workbench.orrery("check - --consistency serializable", input: Self.skew).output
      .split(separator: "\n")
    #expect(lines.contains("  +-> T0: process 0, line 3: [[:r 1 nil] [:append 2 1]]"))
    #expect(lines.contains("  |   | rw: T1 read key 2 = [] and so missed T0's append of 1"))
    #expect(lines.allSatisfy { $0.count <= 80 })
    let page = try workbench.orrery(
      "check - --consistency serializable --output -", input: Self.skew)
    #expect(page.output.contains("A dependency cycle of 2 transactions"))
    #expect(page.output.contains("--consistency serializable"))
  }

  @Test func `registers keep the fields of their model beside the levels`() throws {
    let record = try workbench.orrery("check - --json", input: Self.registers).record()
    #expect(record["model"] as? String == "multi-register")
    #expect(record["explanation"] != nil)
    let isolation = try #require(record["isolation"] as? [String: Any])
    #expect(isolation["strongest"] as? [String] == ["strong-snapshot-isolation"])
    let repeated = Self.registers.replacing("[:w 2 1]", with: "[:w 1 1]")
    #expect(try workbench.orrery("check -", input: repeated).output.contains("valid  linearizable"))
  }

  @Test func `a pipe gets the strongest levels, and a register history its anomalies`() throws {
    let plain = try workbench.orrery("check - --plain", input: Self.skew).output
    #expect(plain.hasSuffix("\tlist-append\tinvalid\tstrong-snapshot-isolation\n"))
    let explained = try workbench.orrery("check - --explain", input: Self.registers).output
    #expect(explained.contains("G2-item") && !explained.contains("nil-reads"))
  }

  @Test func `reads of lists alone are no garbage, and a read of zero gets a hint`() throws {
    let history = { (result: String) in
      """
      {:process 0, :type :invoke, :f :txn, :value [[:r 1 nil]]}
      {:process 0, :type :ok, :f :txn, :value [[:r 1 \(result)]]}

      """
    }
    let command = "check - --consistency serializable"
    #expect(try workbench.orrery(command, input: history("[]")).code == 2)
    #expect(try workbench.orrery(command, input: history("0")).output.contains("initial=0"))
  }

  @Test func `sessions are judged by their own definitions`() throws {
    let input = "[x:=1] [x==?]\n"
    #expect(try workbench.orrery("check - --consistency read-committed", input: input).code == 0)
    #expect(
      try workbench.orrery("check - --consistency strong-session-serializable", input: input).code
        == 1)
    #expect(try workbench.orrery("check -", input: input).output.contains("holds  repeatable-read"))
  }

  @Test(arguments: [
    (skew, "--consistency serialisable", Int32(64), "did you mean \"serializable\"?"),
    (skew, "--consistency serializable --model register", 64, "leave out --model"),
    (skew, "--consistency serializable --checker bank", 64, "leave out --checker"),
    ("[x:=1] [x==1]", "--consistency strict-serializable", 64, "has no real-time order"),
    ("[x:=1] [x==1]", "--consistency cursor-stability", 64, "one of read-uncommitted, "),
    (skew.replacing("[:append 2 1]", with: "[:append 1 1]"), "", 65, "-:2:1: error: txn"),
    (
      skew.replacing("[:append 2 1]", with: "[:append 1 1]"), "", 65,
      "first by the transaction at line 1"
    ),
    ("w 1 5\n-----\nw 1 5\n", "", 65, "-:3:1: error: txn"),
    ("w(1,5,0,0)\nw(1,5,1,1)\n", "", 65, "-:2:1: error: txn"),
    ("[x:=1]\n---\n[x:=1]\n", "", 65, "-:3:1: error: txn"),
  ])
  func `a mistake is named`(input: String, options: String, code: Int32, complaint: String) throws {
    let result = try workbench.orrery("check - \(options)", input: input)
    #expect(result.code == code)
    #expect(result.errors.contains(complaint), "\(result.errors)")
  }
}
