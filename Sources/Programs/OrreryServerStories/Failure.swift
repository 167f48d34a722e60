import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation

/// Where a finding in real servers shows, followed back to the last success of the processes that failed.
struct Failure {
  /// An open connection that a node was left waiting on.
  typealias Stall = (flow: CapturedFlow, patience: Int64?, setback: Setback?)

  /// Whether something stopped happening, so that the cause lies at the last success and not at the end.
  let isSilence: Bool
  let nodes: [Int]
  let test: FailedTestRecord?
  private(set) var lastSuccess: CapturedRun.Call?
  private(set) var hungCall: CapturedRun.Call?
  /// From the last success, or the start of the test or the run, until it showed.
  private(set) var period: ClosedRange<Instant>
  /// What went wrong for its nodes in that time.
  private(set) var setbacks: [Setback] = []
  private(set) var waits: [(survey: CapturedWaits, stalls: [Stall])] = []

  /// `calls` are the operations that show the violation.
  init(in run: CapturedRun, shownBy calls: [CapturedRun.Call], until end: Moment) {
    let (property, kind): (String, String) = (
      run.record.outcome.finding?.property ?? "", run.record.outcome.finding?.kind ?? ""
    )
    isSilence =
      ["serves-again", "schedule-runs", "leader-elected"].contains(property)
      || ["stalled", "late"].contains(kind) || kind.hasSuffix("not ready again")
      || property == "test-passes" && kind.contains(" hung") && !kind.contains("failed the test")
    test = run.capture.failedTests.last { property == "test-passes" && kind.hasSuffix($0.kind) }
    nodes = test.map { [$0.node] } ?? Self.nodes(in: run, of: calls)
    period =
      test?.span.map { $0.lowerBound.instant...$0.upperBound.instant } ?? .start...end.instant
    if isSilence {
      hungCall = nodes.first.flatMap { Self.hungCall(of: $0, in: run) }
      waits = nodes.prefix(2).compactMap { Self.waits(of: $0, in: run) }
      findLastSuccess(in: run, before: calls)
    } else if let first = calls.first, let last = calls.map({ $0.ends ?? end }).max() {
      period = first.begins.instant...max(last, end).instant
    }
    setbacks = nodes.flatMap { Setback.all(of: $0, in: run, within: period) }
      .sorted { $0.moment < $1.moment }
  }

  /// The workers of jobs; else the nodes that the finding names first, or those of its operations.
  private static func nodes(in run: CapturedRun, of calls: [CapturedRun.Call]) -> [Int] {
    let all: Range<Int> = 0..<run.record.world.cluster.nodeCount
    if calls.contains(where: { $0.function == "submit" }) {
      let workers: Set<Int> = Set(run.calls.filter { $0.function == "start" }.map(\.node))
      return all.filter { workers.isEmpty ? run.isServer($0) : workers.contains($0) }
    }
    let words: [Substring] = (run.record.evidence?.detail.text ?? "").prefix { $0 != ";" }
      .split { !$0.isLetter && !$0.isNumber }
    let named: [Int] = all.filter { words.contains("\(NodeID($0))"[...]) }
    let first: [Int] = named.filter { words.first == "\(NodeID($0))"[...] }
    guard !calls.isEmpty || first.isEmpty else { return first }
    return all.filter { node in
      named.contains(node) || calls.contains { $0.node == node && $0.function != "run-ends" }
    }
  }

  private static func hungCall(of node: Int, in run: CapturedRun) -> CapturedRun.Call? {
    guard run.record.outcome.finding?.kind.contains(" hung") == true,
      let time = run.capture.hangs.first(where: { $0.node == node })?.since
    else { return nil }
    // That is by the node's own clock, which may have drifted.
    return run.calls.filter { $0.node == node }
      .min { abs($0.begins.time - time) < abs($1.begins.time - time) }
  }

  /// A process that hangs is surveyed before it is killed, and every node when the run ends.
  private static func waits(of node: Int, in run: CapturedRun)
    -> (survey: CapturedWaits, stalls: [Stall])?
  {
    let all = run.capture.waits.filter { $0.node == node && !$0.threads.isEmpty }.map { survey in
      (survey: survey, stalls: stalls(in: survey, of: run))
    }
    return all.first { !$0.stalls.isEmpty } ?? all.first
  }

  private static func stalls(in survey: CapturedWaits, of run: CapturedRun) -> [Stall] {
    var known: Set<Int> = []
    return survey.connections.compactMap { number, patience -> Stall? in
      let flow: CapturedFlow = run.capture.flows[number]
      let last: CapturedMessage? = run.messages(on: flow).last {
        $0.sender == survey.node && $0.sent < survey.moment
      }
      guard known.insert(number).inserted,
        survey.moment.instant - (last?.sent ?? flow.history.opened).instant > .seconds(3)
      else { return nil }
      let isOpen: Bool = last?.isRequest == true && last?.reply?.received == nil
      let setback: Setback? = isOpen ? last.flatMap { Setback($0, in: run) } : nil
      let isAwaited: Bool = survey.threads.contains { $0.flow == number }
      return setback != nil || isAwaited || flow.isDropped ? (flow, patience, setback) : nil
    }.sorted { $0.setback != nil && $1.setback == nil }
  }

  private mutating func findLastSuccess(in run: CapturedRun, before calls: [CapturedRun.Call]) {
    let job: CapturedRun.Call? = calls.first { $0.function == "submit" }
    // A stand-in or a new driver may succeed after a hang.
    let limit: Moment = job?.begins ?? calls.first?.ends ?? hungCall?.begins ?? run.end
    lastSuccess = run.calls.last {
      nodes.contains($0.node) && $0.hasSucceeded && $0.ends ?? run.end <= limit
        && !["clock-steps", "run-ends"].contains($0.function)
    }
    let next: CapturedRun.Call? =
      job ?? hungCall
      ?? run.calls.first {
        nodes.contains($0.node) && !run.isServer($0.node) && lastSuccess?.ends ?? .boot <= $0.begins
      }
    let end: Instant =
      next?.ends.map { $0.instant + (job == nil ? .zero : .seconds(5)) } ?? period.upperBound
    let start: Instant = lastSuccess?.begins.instant ?? .start
    period = start...max(start, end)
  }
}

extension CapturedFlow {
  var isDropped: Bool { history.strikes.contains { $0.effect == "connections-dropped" } }
}
