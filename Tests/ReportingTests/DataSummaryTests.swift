import Determinism
import ProtocolKit
import Reporting
import Testing

@testable import Exploration

/// The rows that a campaign's summary begins with claim no more than its runs have shown.
struct DataSummaryTests {
  private func outcome(_ answers: [DataAnswer], violating property: String? = nil) -> Outcome {
    let broken = property.map {
      Outcome.PropertyResult(kind: .always, name: $0, status: .violated, detail: "")
    }
    return Outcome(
      scenario: "a", seed: 0, digest: Digest(), verdict: .valid,
      properties: broken.map { [$0] } ?? [], operations: .init(), faults: [], marks: [], events: 1,
      virtualTime: .zero, stoppedEarlyOf: nil, finding: nil, answers: answers)
  }

  private func result(of outcomes: some Sequence<(offset: Int, element: Outcome)>)
    -> CampaignResult
  {
    let experiment = Experiment(name: "a", goals: [], owedEvidence: []) { _, _, _ in
      fatalError("nobody runs this")
    }
    var result = CampaignResult(of: [experiment])
    for (place, outcome) in outcomes { _ = result.add(outcome, ordinal: UInt64(place)) }
    return result
  }

  private func lines(_ result: CampaignResult) -> [String] {
    DataSummary(CampaignReview(result)).rows.flatMap { row in
      row.lines.map { "\(row.label): \($0.text)" }
    }
  }

  private func lines(of outcomes: [Outcome]) -> [String] {
    lines(result(of: outcomes.enumerated()))
  }

  @Test(arguments: [
    ([DataAnswer.Result.absent, .absent], "none in 2 runs"),
    ([.absent, .undecided, .notExercised], "none in 1 of 3 runs; 1 undecided, 1 not exercised"),
    ([.undecided, .notExercised], "not ruled out; the check could not tell"),
    ([.notExercised], "not exercised"),
  ])
  func `none speaks only for the runs that would have shown it`(
    results: [DataAnswer.Result], words: String
  ) {
    #expect(
      lines(of: results.map { outcome([DataAnswer(.lost, is: $0)]) })
        == [
          "lost: \(words)",
          "duplicated, reordered, stale: not counted; only the properties judge this",
        ])
  }

  /// Release 0.5.0 stored no text without the setting.
  @Test(arguments: ["1 is repeated; check.x", nil])
  func `an example does not repeat the setting of its row`(stored: String?) {
    var run = outcome([DataAnswer(.duplicated, is: .seen, because: [.init(setting: "a")])])
    run.allowances = [
      .init(
        kind: .duplication, setting: "a", text: "1 is repeated (allowed by a); check.x",
        textWithoutSetting: stored)
    ]
    #expect(lines(of: [run]).contains("duplicated: in the first: 1 is repeated; check.x"))
  }

  @Test(arguments: [("some-rule", false), ("progress", true), ("no-duplicates", true)])
  func `a violation that may be a loss does not stand beside none`(name: String, isNone: Bool) {
    let clean = outcome([DataAnswer(.lost, is: .absent)])
    let first = lines(of: [clean, outcome([], violating: name)])[0]
    #expect(first.contains(isNone ? "lost: none in 1 of 2 runs" : "not ruled out"))
  }

  @Test func `a setting that suffices is not named again in a combination`() {
    let causes = ["a: 1", "a: 1 with b: 2", "a: 12 with c: 3"].map { DataAnswer.Cause(setting: $0) }
    let all = lines(of: [outcome([DataAnswer(.stale, is: .uncounted, because: causes)])])
    #expect(all.contains("stale: not counted; allowed by a: 1; a: 12 with c: 3"))
  }

  @Test func `each cause has its count, in any order and any parts`() {
    let outcomes = [["b"], ["a", "b"], [], ["a"], ["a"]].map { settings in
      let causes = settings.map { DataAnswer.Cause(setting: $0) }
      return outcome([DataAnswer(.lost, is: settings.isEmpty ? .absent : .seen, because: causes)])
    }
    let numbered = Array(outcomes.enumerated())
    var merged = result(of: numbered[3...])
    merged.merge(result(of: numbered[..<3]))
    for result in [result(of: numbered.reversed()), merged] {
      #expect(result.judged == self.result(of: numbered).judged)
      #expect(
        lines(result).prefix(3) == [
          "lost: in 4 of 5 runs:", "lost: - in 3, allowed by a",
          "lost: - in 2, allowed by b",
        ])
    }
  }

  @Test(arguments: [
    (#"acks: "leader""#, #"acks: "leader" (acks=1)"#),
    (#"x or (acks: "leader"), y"#, #"x or (acks: "leader" (acks=1)), y"#),
    (#"acks: "none""#, #"acks: "none""#), (#"racks: "leader""#, #"racks: "leader""#),
    (#"ks: "leader""#, #"ks: "leader""#),
  ])
  func `a product's words follow only their own key and value`(text: String, annotated: String) {
    let names = ProductNames([ProductNames.entry("clients.acks", value: #""leader""#): "acks=1"])
    #expect(names.annotating(text) == annotated)
  }

  @Test func `a key without a value gets the product's name too`() {
    let names = ProductNames([
      ProductNames.entry("system.options.log.timeout", value: "9s"): "t.ms=9000"
    ])
    #expect(names.annotating("allowed by log.timeout") == "allowed by log.timeout (t.ms=9000)")
    #expect(names.annotating("the timeout ends.") == "the timeout ends.")
  }

  @Test(arguments: [
    ("retention", "retention (r.ms=1)"), ("the retention ends", "the retention ends"),
    ("read_levels; x", "read_levels (level=ONE); x"),
    ("read_levels and write_levels", "read_levels and write_levels (level=ONE)"),
  ])
  func `a key without a dot gets the product's name, once`(text: String, annotated: String) {
    let names = ProductNames([
      ProductNames.entry("system.options.retention", value: "1ms"): "r.ms=1",
      ProductNames.entry("clients.read_levels", value: "{ one: 1 }"): "level=ONE",
      ProductNames.entry("clients.write_levels", value: "{ one: 1 }"): "level=ONE",
    ])
    #expect(names.annotating(text) == annotated)
  }

  @Test(arguments: [
    (Int64(0), "0 ms"), (250_000, "250 us"), (8_881_000, "8.9 ms"), (235_756_000, "236 ms"),
    (999_600_000, "1 s"), (41_207_521_000, "41.2 s"), (1_020_000_000_000, "17 min"),
    (9_000_000_000_000, "2.5 h"), (.max, "2562048 h"),
  ])
  func `a span is written in the unit that suits it`(count: Int64, words: String) {
    #expect(Nanoseconds(count).rounded == words)
  }
}
