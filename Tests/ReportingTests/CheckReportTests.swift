import Checking
import Exploration
import Histories
import Reporting
import Testing

@Suite struct CheckReportTests {
  private func report(_ text: String) throws -> CheckReport {
    let file = try HistoryReader.readFile(Array(text.utf8), format: .edn)
    let model = try #require(Models.named("cas-register"))
    return CheckReport(
      try ModelProperty.linearizable.check(file.history, model: model), of: file,
      checker: "linearizable", model: model.name)
  }

  @Test func `a valid history comes with its order`() throws {
    let report = try report(
      """
      {:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :info, :f :write, :value 1}
      {:process 1, :type :invoke, :f :read, :value nil}
      {:process 1, :type :ok, :f :read, :value 1}
      """)
    #expect(report.verdict == .valid)
    #expect(report.linearization?.map(\.order) == [[0, 1]])
    #expect(report.linearization?.first?.key == nil)
    #expect(report.operations.total == 2)
    #expect(report.operations.ok == 1)
    #expect(report.operations.info == 1)
  }

  @Test func `an invalid history comes with the operation that fits nowhere`() throws {
    let report = try report(
      """
      {:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :ok, :f :write, :value 1}
      {:process 1, :type :invoke, :f :read, :value nil}
      {:process 1, :type :ok, :f :read, :value nil}
      """)
    #expect(report.verdict == .invalid)
    #expect(report.explanation?.operation.text == "process 1 read -> nil")
    #expect(report.explanation?.valid_prefix == [0])
    #expect(report.explanation?.possible_states == ["1"])
  }

  @Test func `events become lines, and words that resemble them stay`() throws {
    let text = """
      ; Comments make lines differ from events.

      {:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :ok, :f :write, :value 1}
      """
    let file = try HistoryReader.readFile(Array(text.utf8), format: .edn)
    var assessment = Assessment(
      undecided: "\"event 1\" at \(reference: .events(0, 1)), not at \(reference: .event(9))")
    func advice() -> String? { CheckReport(assessment, of: file, checker: "c", model: nil).advice }
    #expect(advice() == "\"event 1\" at lines 3 and 4, not at event 9")
    assessment.outcome = .unknown(advice: "other advice")
    #expect(advice() == "other advice")
  }

  @Test func `a new text discards an anomaly's references and gist`() {
    var anomaly = Anomaly("a", operations: [], structuredText: "\(transaction: 1) is lost")
    anomaly.gist = "lost"
    #expect(anomaly == Anomaly("a", operations: [], text: "T1 is lost"))
    anomaly.text = "T1 is found"
    #expect(anomaly.structuredText == "T1 is found")
    #expect(anomaly.gist == nil)
  }

  @Test func `an empty history is unknown, for nothing was checked`() throws {
    let report = try report("")
    #expect(report.verdict == .unknown)
    #expect(report.advice == "the history holds no operations")
    #expect(report.linearization == nil)
  }
}
