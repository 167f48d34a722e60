import Foundation
import Reporting
import Testing

@testable import OrreryCommands

/// `orrery check` from outside, and the shape of what `bench` says.
@Suite struct CheckTests {
  private static let valid = """
    {:process 0, :type :invoke, :f :write, :value 1}
    {:process 0, :type :ok, :f :write, :value 1}
    {:process 1, :type :invoke, :f :read, :value nil}
    {:process 1, :type :ok, :f :read, :value 1}

    """
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test func `a history is judged from a file and from stdin`() throws {
    try workbench.write(Self.valid, to: "h.edn")
    let file = try workbench.orrery("check h.edn --model cas-register --json --for 5s")
    #expect(file.code == 0)
    #expect(try file.record()["verdict"] as? String == "valid")
    let input = Self.valid.replacing(":f :read, :value 1", with: ":f :read, :value 2")
    let stdin = try workbench.orrery("check - --json", input: input)
    #expect(stdin.code == 1)
    #expect(try stdin.record()["verdict"] as? String == "invalid")
    let sequential = try workbench.orrery("check - --checker sequential", input: input)
    #expect(sequential.code == 1)
    #expect(sequential.output.contains("--explain shows a minimal counterexample"))
    let text = try workbench.orrery("check -", input: input)
    #expect(text.output.contains("first impossible: process 1 read -> 2"))
  }

  @Test func `an empty history proves nothing`() throws {
    let result = try workbench.orrery("check - --json", input: "")
    #expect(result.code == 2)
    #expect(try result.record()["verdict"] as? String == "unknown")
  }

  @Test(arguments: [
    ("{:process 0", "", Int32(65), "-:1:1: error: this { is never closed"),
    (valid.replacing("0, :type :invoke", with: "7, :type :invoke"), "", 65, "having invoked it"),
    (valid, "--model cas-registr", 64, "did you mean \"cas-register\"?"),
    (valid, "--for 5", 64, "did you mean \"5ms\" or \"5s\"?"),
  ])
  func `a mistake in a history or a model is named`(
    input: String, options: String, code: Int32, complaint: String
  ) throws {
    let result = try workbench.orrery("check - \(options)", input: input)
    #expect(result.code == code)
    #expect(result.errors.contains(complaint), "\(result.errors)")
  }

  @Test func `positions lead into the file`() throws {
    let text = """
      {:index 0, :time 0, :process :nemesis, :type :info, :f :kill}
      {:index 1, :time 1000000000, :process 0, :type :invoke, :f :read}
      {:index 2, :time 1500000000, :process 0, :type :ok, :f :read, :value nil}
      {:index 3, :time 2000000000, :process 1, :type :invoke, :f :read}
      {:index 4, :time 2250000000, :process 1, :type :ok, :f :read, :value 9}
      """
    let result = try workbench.orrery("check - --explain", input: text)
    #expect(result.code == 1)
    #expect(result.output.contains("1 event from non-client processes"))
    #expect(
      result.output.contains(
        "process 1 read -> 9, lines 4 to 5, :index 3 to 4, 2.000 to 2.250 s"))
    // No initial value explains both reads.
    #expect(!result.output.contains("initial=any"))
    let record = try workbench.orrery("check - --json", input: text).record()
    let explanation = try #require(record["explanation"] as? [String: Any])
    let operation = try #require(explanation["operation"] as? [String: Any])
    #expect((operation["invoked"] as? [String: Any])?["line"] as? Int == 4)
    let unknown = text.replacing(":f :read", with: ":f :frob")
    let refused = try workbench.orrery("check - --model register", input: unknown)
    #expect(refused.code == 65)
    #expect(refused.errors.hasPrefix("-:2:1: error: frob: a register has no function 'frob'"))
  }

  @Test func `a history of anything else names the models that fit it`() throws {
    let queue = """
      {:process 0 :type :invoke :f :enqueue :value 1} {:process 0 :type :ok :f :enqueue :value 1}
      {:process 1 :type :invoke :f :dequeue} {:process 1 :type :ok :f :dequeue :value 1}
      """
    let choice = try workbench.orrery("check -", input: queue)
    #expect(choice.code == 64)
    #expect(
      choice.errors.contains("choose one with --model: queue, priority-queue, unordered-queue"))
    let renamed = try workbench.orrery(
      "check - --rename enqueue=write,dequeue=read", input: queue)
    #expect(renamed.code == 0)
    let strange = queue.replacing("queue", with: "\u{1B}[31mqueue")
    #expect(try !workbench.orrery("check -", input: strange).errors.contains("\u{1B}"))
    #expect(try workbench.orrery("check - --rename x", input: queue).code == 64)
  }

  @Test func `several histories are judged one by one, operations of many clients as one`() throws {
    try FileManager.default.createDirectory(
      at: workbench.folder.appending(path: "run/client-2"), withIntermediateDirectories: true)
    try workbench.write(Self.valid, to: "run/a.edn")
    try workbench.write(Self.valid.replacing("value 1}", with: "value 2}"), to: "run/b.edn")
    let result = try workbench.orrery("check run --plain")
    #expect(result.code == 0)
    #expect(result.lines == ["run/a.edn\tcas-register\tvalid", "run/b.edn\tcas-register\tvalid"])
    let operation = { (client: Int, op: String, call: Int, output: String) in
      #"{"ClientId":\#(client),"Input":{"Op":"\#(op)","Value":7},"Call":\#(call),"#
        + #""Output":\#(output),"Return":\#(call + 1)}"#
    }
    try workbench.write(operation(1, "get", 5, "7"), to: "run/a.edn")
    try workbench.write(operation(2, "put", 1, "null"), to: "run/b.edn")
    let merged = try workbench.orrery("check run --model register --json")
    #expect(merged.code == 0, "\(merged.errors)")
    #expect((try merged.record()["operations"] as? [String: Int])?["total"] == 2)
  }

  @Test func `a doubt names lines of the file`() throws {
    let text = """
      {:process :nemesis :type :info :f :kill}
      {:process 0 :type :invoke :f :write :value 1}
      {:process 0 :type :ok :f :write :value 1}
      {:process 0 :type :invoke :f :write :value 1}
      {:process 0 :type :ok :f :write :value 1}
      {:process 0 :type :invoke :f :read}
      {:process 0 :type :ok :f :read :value 1}
      """
    let result = try workbench.orrery("check - --checker sessions", input: text)
    #expect(result.code == 2)
    #expect(result.output.replacing("\n  ", with: " ").contains("(lines 2 and 4)"))
  }

  @Test func `a valid history can be explained, too`() throws {
    let result = try workbench.orrery("check - --explain", input: Self.valid)
    #expect(result.code == 0)
    #expect(result.output.contains("A VALID ORDER"))
    #expect(result.output.contains("1. process 0 write 1"))
    #expect(result.output.contains("2. process 1 read -> 1"))
  }

  @Test func `a bench report has stable names`() throws {
    let result = BenchCommand.Result(
      name: "event-loop", events_per_second: 12, ratio_to_reference: 0.5, slowdown: nil,
      bar: "any", meets_bar: true)
    let report = BenchCommand.Report(
      build: "release", reference_events_per_second: 24, benchmarks: [result])
    #expect(
      StableJSON.line(report) == """
        {"benchmarks":[{"bar":"any","events_per_second":12,"meets_bar":true,"name":"event-loop",\
        "ratio_to_reference":0.5}],"build":"release","reference_events_per_second":24,\
        "schema":"orrery/1"}
        """)
  }
}
