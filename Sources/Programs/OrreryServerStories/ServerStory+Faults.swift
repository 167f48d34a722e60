import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Reporting
import Simulation

/// Which faults a story shows; only `FaultTrials` says what they have caused.
extension ServerStory {
  /// A fault that ends at most so long before another begins belongs to its episode.
  private static let episodeGap: Nanoseconds = .milliseconds(100)
  /// If no more faults have struck, each gets a row.
  private static let fewFaults: Int = 3
  /// How many faults get a row; a bundle has all.
  private static let mostNamed: Int = 12

  /// The faults that had an effect before the violation showed.
  var earlier: [Impact] { impacts.filter { $0.hasStruck && $0.moment <= end } }

  /// A fault with the earlier ones that overlap it, or each other, in their order.
  func episode(endingWith last: Impact) -> [Impact] {
    var since: Instant = last.moment.instant
    return earlier.reversed().filter { other in
      guard other.moment <= last.moment, since <= other.period.upperBound + Self.episodeGap else {
        return false
      }
      since = min(since, other.moment.instant)
      return true
    }.reversed()
  }

  /// The faults that have struck the failing nodes' requests, the nearest to the failure first.
  var culprits: [Impact] {
    let ofCalls: [FailedExchange] = calls.flatMap(run.traffic).compactMap {
      FailedExchange($0, in: run)
    }
    let own: [FailedExchange] =
      failure.isLiveness ? failure.failedExchanges : failure.failedExchanges.reversed()
    let stuck: [FailedExchange] = failure.waits.flatMap(\.stuckConnections).compactMap(
      \.failedExchange)
    let earlier: [Impact] = earlier
    let behind: [FailedExchange] = Array(failure.exchangesBehind.prefix(1))
    let all: [FailedExchange] = stuck + behind + ofCalls + own
    return all.prefix(Self.mostTracedExchanges)
      .compactMap { $0.culprit(among: earlier) }.grouped(by: \.entry).map { $0[0] }
  }

  /// Labels the blamed faults, the episode of the first, and the others that were in effect during the story.
  mutating func nameFaults(blaming entries: [Int]) {
    let blamed: [Impact] = entries.compactMap { entry in impacts.first { $0.entry == entry } }
    let first: [Impact] = blamed.isEmpty ? Array((culprits + earlier.reversed()).prefix(1)) : blamed
    let episode: [Impact] = first.first.map(episode) ?? []
    let since: Instant = (episode.map(\.moment) + [start ?? end]).min()?.instant ?? .start
    let during: [Impact] = earlier.filter { since <= $0.period.upperBound }
    let few: [Impact] = earlier.count <= Self.fewFaults ? earlier : []
    named = (first + episode.reversed() + during + few).grouped(by: \.entry).prefix(Self.mostNamed)
      .map {
        $0[0]
      }
    faults.name(impacts.map(\.entry).filter(named.map(\.entry).contains))
  }

  /// Some faults that a rerun omits, and the idle ones that were still waiting for their chance when those struck.
  ///
  /// An idle fault could otherwise strike in their place, and the rerun would fail for a fault that it was not to have.
  func withWaitingFaults(_ omitted: [Int]) -> [Int] {
    guard let first = impacts.first(where: { $0.hasStruck && omitted.contains($0.entry) }) else {
      return omitted
    }
    let waiting: [Impact] = impacts.filter {
      $0.waitsForChance && !$0.hasStruck && first.moment.instant <= $0.member.ends
    }
    return omitted + waiting.map(\.entry).filter { !omitted.contains($0) }
  }

  /// The last moment at which a fault can have contributed to the violation.
  ///
  /// That is when the violation showed, or the end of the run if the violation is tied to no particular time: it may
  /// then depend on anything in the run, such as a later read.
  var lastDecisiveMoment: Moment {
    let isTimeless: Bool = run.record.evidence?.instant == nil && failure.test?.span == nil
    return isTimeless || run.isAboutTestHistory ? run.end : end
  }

  /// The label of a fault in the failure report, such as `F1`; nil if the report gives it none.
  func name(of impact: Impact) -> String? { faults.name(ofEntry: impact.entry) }

  /// The timeline entries for the beginning of each named fault, and for what it affected or destroyed.
  var faultSteps: [Step] {
    named.flatMap { impact -> [Step] in
      let (name, fault): (String, Fault) = (name(of: impact) ?? "", impact.member.fault)
      let hit: Impact.Hit? = shownHit(of: impact)
      let count: String = impact.hits.count > 1 ? " (one of \(impact.hits.count) hits)" : ""
      if impact.isOfInstant, impact.kind != .nameMove, let hit, let text = hit.text {
        return [
          (
            hit.moment,
            "\(name), \(impact.kind): \(text)\(unreadRequest(at: hit, of: impact))\(count)"
          )
        ]
      }
      let sentence: String = fault.sentence(named: name)
      let kind: String = isOneWayCut(fault) ? " (a partition)" : ""
      let length: Int64 = (impact.member.ends - impact.member.begins).count
      let lasts: Bool = length > 0 && !fault.kind.isPermanent && !impact.isOfInstant
      let head: String =
        sentence + kind + (lasts ? ", for \(TimeScale.duration(UInt64(length)))" : "")
      let losses: [Sentence] = run.events[impact.beginning.event - 1].remarks.filter {
        impact.kind == .nameMove || $0.subjects.contains(.unsyncedFiles)
      }
      return [(impact.beginning, head)]
        + losses.map { (run.events[impact.beginning.event - 1].end, $0.text) }
        + [hit].compactMap { hit in hit?.text.map { (hit?.moment ?? impact.beginning, $0) } }
    }
  }

  /// A clause about the request that a reset has met on its way; the fault itself knows only those that have arrived.
  private func unreadRequest(at hit: Impact.Hit, of impact: Impact) -> String {
    guard impact.kind == .connectionReset, let flow = hit.flow else { return "" }
    let request: CapturedMessage? = run.messages(on: run.capture.flows[flow]).first {
      $0.isRequest && $0.received == nil && $0.sent <= hit.moment
    }
    return request.map { ", while \($0.quoted(to: QuoteLength.brief)) is on its way" } ?? ""
  }

  /// Whether a fault cuts links in one direction only; its own sentence then does not call it a partition.
  private func isOneWayCut(_ fault: Fault) -> Bool {
    let nodes: [NodeID] = (0..<run.record.world.cluster.nodeCount).map { NodeID($0) }
    return fault.kind == .cut
      && nodes.contains { one in
        nodes.contains { fault.obstructs(from: one, to: $0) && !fault.obstructs(from: $0, to: one) }
      }
  }

  /// The one recorded effect of a fault that the failure report shows: the first on a connection that is involved in
  /// the failure, or else the first of all.
  private func shownHit(of impact: Impact) -> Impact.Hit? {
    let messages: [CapturedMessage] = calls.flatMap(run.traffic) + (clue?.requests ?? [])
    let flows: [Int] = messages.map(\.flow) + failure.failedExchanges.suffix(1).map(\.flow.number)
    return impact.hits.first { $0.flow.map(flows.contains) == true } ?? impact.hits.first
  }
}
