import Determinism
import LogBroker
import ProtocolKit
import Scenarios
import Testing
import Text

@testable import PageViews

/// The rules that no known bug breaks first, and the options that are refused.
struct ServingTests {
  private let cell: Cell = Cell(page: 1, window: 0)
  private let event: EventRecord = EventRecord(
    id: .init(partition: 0, offset: 0), key: 1, time: 7, value: 5)

  private func configuration(_ options: String) throws -> PageViewConfiguration {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "page-views", options: { \(options) },
          roles: {
            broker: 1, controller: 1, reader: 1, coordinator: 1, worker: 1, scheduler: 1, executor: 1,
            server: 1, dashboard: 1,
          },
        },
        clients: { workload: "events", count: 1 },
        phases: { chaos: "1s", quiet: "1s" },
      }
      """
    let scenario = try Scenario(SourceText(text, file: "test.json5"))
    return try PageViewCluster.Configuration(scenario, defects: []).shared
  }

  /// A Kappa ghost whose log has one event, and its result in some feeds.
  private func ghost(resultsIn feeds: [Feed]) throws -> ServingGhost {
    var ghost = ServingGhost(try configuration(#"architecture: "kappa""#))
    ghost.log.add(event, at: .start)
    for feed in feeds { ghost.log.add([event.id], of: cell, at: 0, to: feed.rawValue) }
    ghost.servers[existing: ghost.configuration.servers[0]].durable = [1, 1]
    return ghost
  }

  private func answer(_ offsets: [UInt64], isSwapped: Bool, to ghost: inout ServingGhost) throws {
    var counts = SortedMap<Cell, Int>()
    counts[cell] = 1
    let answer = Answer(offsets: offsets, isSwapped: isSwapped, counts: counts)
    try ghost.judge(answer, from: ghost.configuration.servers[0])
  }

  private func broken(by step: () throws -> Void) -> String? {
    #expect(throws: InvariantViolation.self, performing: step)?.property
  }

  @Test func aVersionThatHasCaughtUpIsServedForGood() throws {
    var ghost = try ghost(resultsIn: Feed.allCases)
    try answer([1, 1], isSwapped: false, to: &ghost)
    #expect(broken { try ghost.judgeEnd([nil, nil]) } == "page-views-swaps")
    try answer([1, 1], isSwapped: true, to: &ghost)
    try ghost.judgeEnd([nil, nil])
    #expect(broken { try answer([1, 1], isSwapped: false, to: &ghost) } == "page-views-monotonic")
  }

  @Test(
    arguments: [(nil, "page-views-matches-outputs"), (2, "page-views-no-overcount")]
      as [(Int?, String)])
  func aCountThatChangesWithoutAnOutputIsJudgedAgain(count: Int?, rule: String) throws {
    var ghost = try ghost(resultsIn: [.live])
    try answer([1, 0], isSwapped: false, to: &ghost)
    var counts = SortedMap<Cell, Int>()
    counts[cell] = count
    let wrong = Answer(offsets: [1, 0], isSwapped: false, counts: counts)
    #expect(broken { try ghost.judge(wrong, from: ghost.configuration.servers[0]) } == rule)
  }

  @Test func soIsACountThatStaysDespiteAnOutput() throws {
    var ghost = try ghost(resultsIn: [.live])
    let server = ghost.configuration.servers[0]
    try ghost.judge(Answer(offsets: [0, 0], isSwapped: false, counts: SortedMap()), from: server)
    let stale = Answer(offsets: [1, 0], isSwapped: false, counts: SortedMap())
    #expect(broken { try ghost.judge(stale, from: server) } == "page-views-matches-outputs")
  }

  @Test func aStoppedVersionWaivesOnlyTheSwap() throws {
    var ghost = try ghost(resultsIn: Feed.allCases)
    try answer([1, 0], isSwapped: false, to: &ghost)
    try ghost.judgeEnd([nil, "retention"])
    #expect(ghost.caveats([nil, "retention"]).waivers.map(\.rule) == ["page-views-swaps"])
  }

  @Test func aServerReadsToTheEndOfALogWithoutRetention() throws {
    var ghost = try ghost(resultsIn: [.live])
    let server = ghost.configuration.servers[0]
    #expect(broken { try ghost.judgeEnd([nil, nil]) } == "page-views-catches-up")
    #expect(broken { try ghost.judge(abandoned: .live, by: server) } == "page-views-catches-up")
  }

  @Test(arguments: [
    (#"log: { retention: "1s" }"#, "only Kappa can run with retention"),
    (#"architecture: "kappa", log: { retention: "1s", compaction: "everywhere" }"#, "compaction"),
    (#"job: { size: "100ms" }"#, "the same windows"),
    (#"batch: { job: "histogram" }"#, "page-views"),
    (#"architecture: "kappa", new_version: { starts_at: "9s" }"#, "starts_at must be within"),
    (#"new_version: { extra_lateness: "10us" }"#, "whole milliseconds"),
  ])
  func impossibleOptionsAreRefused(options: String, words: String) {
    let error = #expect(throws: ScenarioError.self) { try configuration(options) }
    #expect(error.map { "\($0)".contains(words) } == true)
  }
}
