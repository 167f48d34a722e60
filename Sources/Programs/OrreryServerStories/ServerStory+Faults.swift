import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// Which faults a failure report blames or suspects, what they affected, and how certain that is.
extension ServerStory {
  /// A request that was sent at most this long before a fault is shown as what the fault interrupted.
  private static let interruptedWithin: Nanoseconds = .seconds(1)
  /// How closely a fault must follow an event of its node to count as triggered by that event, as by a failpoint.
  private static let failpointWithin: Nanoseconds = .microseconds(1)
  /// How many simulation events before a fault are searched for the fault injection point whose hit triggered it.
  private static let failpointEvents: Int = 2
  /// How many direct consequences of the main suspected fault are shown: a client's next requests, or ends of
  /// processes.
  private static let mostConsequences: Int = 2
  /// How many faults a report lists individually, unless reruns blame more; the others are only counted.
  private static let mostNamed: Int = 3

  /// Chooses the faults to report and labels them `F1`, `F2` and so on.
  ///
  /// They are the faults that `ablation` or the reruns blame, and the suspects that neither has ruled out.
  mutating func nameFaults(given ablation: Ablation?, checkingBy rerun: FaultCheck.Rerun?) {
    let ranked: [Suspect] = rankedSuspects
    var blamed: [Int] = ablation?.blamedEntries(of: run.record.plan) ?? []
    if let rerun, ablation == nil, impacts.contains(where: \.hasStruck) {
      check = check(ranked, by: { [self] in rerun(withWaitingFaults($0)) })
      blamed = [check?.deciding].compactMap(\.self)
    }
    let open: [Suspect] = ranked.filter {
      let entry: Int = $0.impact.entry
      return !blamed.contains(entry) && check?.clears(entry) != true
        && ablation?.untried.contains(.fault(entry)) != false
    }
    // The ablation of real servers is exact, so every fault that it blames is needed.
    let isNeeded: Bool = check?.isNeeded ?? true
    named = impacts.reversed().filter { blamed.contains($0.entry) }
      .map { Suspect(impact: $0, reason: "reruns blame it", isNeeded: isNeeded) }
    if named.isEmpty {
      named = open.filter { check?.admits($0.impact.entry) != false }.prefix(1).map(\.self)
    }
    if named.isEmpty, let check, check.hasPassed,
      let impact = impacts.first(where: { check.admits($0.entry) })
    {
      named = [Suspect(impact: impact, reason: "it is the first that the reruns have not cleared")]
    }
    let first: Int? = named.first?.impact.entry
    let companions: [Suspect] =
      check?.isEnoughAlone == false ? named.flatMap { self.companions(of: $0.impact) } : []
    let direct: [Suspect] = (companions + open).filter { $0.isDirect && $0.impact.entry != first }
    let distinct: [Suspect] = direct.grouped(by: \.impact.entry).map { $0[0] }
    named += distinct.prefix(max(0, Self.mostNamed - named.count))
    faults.name(
      impacts.map(\.entry).filter { entry in named.contains { $0.impact.entry == entry } })
  }

  /// Some faults that a rerun omits, and the idle ones that were still waiting for their chance when those struck.
  ///
  /// An idle fault could otherwise strike in their place, and the rerun would fail for a fault that it was not to have.
  private func withWaitingFaults(_ omitted: [Int]) -> [Int] {
    guard let first = impacts.first(where: { $0.hasStruck && omitted.contains($0.entry) }) else {
      return omitted
    }
    let waiting: [Impact] = impacts.filter {
      $0.waitsForChance && !$0.hasStruck && first.moment.instant <= $0.member.ends
    }
    return omitted + waiting.map(\.entry).filter { !omitted.contains($0) }
  }

  /// Reruns the seed without some faults to find the one that caused the failure, trying the suspects first.
  private func check(_ suspects: [Suspect], by rerun: FaultCheck.Rerun) -> FaultCheck {
    let begun: [Int] = impacts.map(\.entry)
    let all: [Int] = begun + run.record.plan.entries.indices.filter { !begun.contains($0) }
    let struck: [Impact] = impacts.filter {
      $0.hasStruck && $0.moment <= max(end, lastDecisiveMoment)
    }
    var check: FaultCheck = FaultCheck(
      all: all, struck: struck.map(\.entry), suspects: suspects.map(\.impact.entry), by: rerun)
    if let first = suspects.first, first.isDirect {
      check.prefer(linked: first.impact.entry, among: all, by: rerun)
    }
    return check
  }

  /// The last moment at which a fault can have contributed to the violation.
  ///
  /// That is when the violation showed, or the end of the run if the violation is tied to no particular time: it may
  /// then depend on anything in the run, such as a later read.
  private var lastDecisiveMoment: Moment {
    let isTimeless: Bool = run.record.evidence?.instant == nil && failure.test?.span == nil
    return isTimeless || run.isAboutTestHistory ? run.end : end
  }

  /// The label of a fault in the failure report, such as `F1`; nil if the report gives it none.
  func name(of impact: Impact) -> String? { faults.name(ofEntry: impact.entry) }

  /// The report's conclusion about which faults caused the failure; nil if the run has no faults.
  ///
  /// `isAblated` says that each fault was tested by omitting it. The text then only counts the faults that are not
  /// shown, since the table of those tests has the verdicts.
  func cause(isAblated: Bool) -> Story.Cause? {
    guard !impacts.isEmpty else { return nil }
    let others: [Impact] = impacts.filter { name(of: $0) == nil }
    let (unrelated, idle): (Int, Int) = (
      others.count(where: \.hasStruck), others.count { !$0.hasStruck }
    )
    let counts: [String] = [
      (unrelated, "could not be linked to the failure"), (idle, "struck nothing"),
    ].filter { $0.0 > 0 }.map { "\(StoryWords.count($0, noun: "fault")) that \($1)" }
    let origin: String =
      "This story tells the rerun with that fault alone, whose times, keys and values may differ from those "
      + "of the original run."
    let rest: [String] =
      isOfRerun ? [origin] : counts.isEmpty ? [] : ["Not shown: \(Sentence.list(counts))."]
    return Story.Cause(
      fault: named.first.flatMap { name(of: $0.impact) },
      is_needed: named.first?.isNeeded == true,
      reruns: check?.runs ?? 0,
      text: ((isAblated ? [] : verdict) + rest).joined(separator: " "))
  }

  /// The sentences that say whether each reported fault is necessary for the failure, sufficient, or only suspected.
  private var verdict: [String] {
    let title = { (impact: Impact) -> String in
      "\(name(of: impact) ?? ""), the \(impact.kind) at \(time(impact.moment)),"
    }
    guard let first = named.first else {
      return [
        check?.needsNoFault == true && check?.runs != 0
          ? "No fault is needed: a rerun without any shows the violation too."
          : "No fault is suspected: none could be linked to the failure."
      ]
    }
    let others: [String] = named.dropFirst().map {
      "\(title($0.impact)) is suspected too: \($0.reason)."
    }
    guard check?.deciding != nil else {
      return ["\(title(first.impact)) is suspected: \(first.reason)."] + others
        + (check?.runs ?? 0 > 0 ? ["The reruns did not settle it."] : [])
    }
    guard check?.substitute == nil else {
      return [
        "\(title(first.impact)) is enough: the violation shows with it alone. Earlier faults can cause one like it."
      ]
    }
    let head: String = "\(title(first.impact)) is needed"
    guard check?.isEnoughAlone != true else {
      return [
        "\(head), and enough: the violation shows with it alone, and not if the faults stop before it."
      ]
    }
    let proof: String =
      "the violation shows if the faults stop after it, and not if they stop before it"
    let alone: [String] =
      check?.isEnoughAlone == false ? ["Earlier faults play a part, if only in its timing."] : []
    return ["\(head): \(proof)."] + alone + others
  }

  /// The timeline entries for the beginning of each blamed or suspected fault, and for what it affected or destroyed.
  var faultSteps: [Step] {
    named.map(\.impact).flatMap { impact -> [Step] in
      let (name, fault): (String, Fault) = (name(of: impact) ?? "", impact.member.fault)
      let hit: Impact.Hit? = shownHit(of: impact)
      let count: String = impact.hits.count > 1 ? " (one of \(impact.hits.count) hits)" : ""
      if impact.isOfInstant, impact.kind != .nameMove, let hit, let text = hit.text {
        return [(hit.moment, "\(name), \(impact.kind): \(text)\(count)")]
      }
      let sentence: String = fault.sentence(named: name)
      let kind: String = isOneWayCut(fault) ? " (a partition)" : ""
      let length: Int64 = (impact.member.ends - impact.member.begins).count
      let lasts: Bool = length > 0 && !fault.kind.isPermanent && !impact.isOfInstant
      let head: String =
        sentence + kind + (lasts ? ", for \(TimeScale.duration(UInt64(length)))" : "")
      let losses: [Sentence] = run.events[impact.beginning.event - 1].remarks.filter {
        impact.kind == .nameMove
          || $0.subjects.contains(.unsyncedFiles) && trail?.hasLostWrite != true
      }
      return [(impact.beginning, head)]
        + losses.map { (run.events[impact.beginning.event - 1].end, $0.text) }
        + [hit].compactMap { hit in hit?.text.map { (hit?.moment ?? impact.beginning, $0) } }
    }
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
  func shownHit(of impact: Impact) -> Impact.Hit? {
    let messages: [CapturedMessage] =
      calls.flatMap(run.traffic) + (clue?.requests ?? []) + (trail?.messages ?? [])
    let flows: [Int] = messages.map(\.flow) + failure.failedExchanges.suffix(1).map(\.flow.number)
    return impact.hits.first { $0.flow.map(flows.contains) == true } ?? impact.hits.first
  }

  /// The timeline entries around the main suspected fault: what it interrupted, how processes ended, and what the
  /// affected client did next.
  var contextSteps: [Step] {
    guard let impact = named.first?.impact else { return [] }
    let moment: Moment = impact.moment
    if let hit = shownHit(of: impact), let flow = hit.flow {
      let client: Int = run.capture.flows[flow].key.client
      return run.requests[client].filter { hit.moment < $0.sent && $0.sent <= end }.prefix(
        Self.mostConsequences
      )
      .map { ($0.sent, words(for: $0)) }
    }
    guard !impact.isOfClock else { return [] }
    let last: CapturedMessage? = run.capture.messages.last {
      $0.sent < moment && moment.elapsed(since: $0.sent) < Self.interruptedWithin
        && $0.role != .handshake && $0.isRequest
        && (impact.nodes.contains($0.sender) || impact.nodes.contains($0.recipient))
    }
    let next: Moment =
      impacts.first { $0.hasStruck && moment < $0.moment && $0.stops && $0.nodes == impact.nodes }?
      .moment ?? end
    // Hits have steps of their own, and a fault that found no victim has no consequences.
    let omitted: Set<String> = Set(
      impacts.flatMap { $0.hits.compactMap(\.text) } + run.capture.misses)
    let followUps: [Step] = run.events.dropFirst(moment.event - 1).prefix { $0.start < next }
      .filter {
        impact.stops || impact.kind == .command ? impact.nodes.contains($0.node.denseIndex) : false
      }
      .flatMap { event in
        event.remarks.filter {
          $0.subjects.contains(.destruction) && !$0.subjects.contains(.unsyncedFiles)
            && !omitted.contains($0.text)
        }.map { (event.end, $0.text) }
      }
    // A failpoint tells what the program was doing.
    let action: [Step] = run.events.prefix(moment.event - 1).suffix(Self.failpointEvents)
      .filter {
        impact.nodes.contains($0.node.denseIndex) && !$0.kind.isOfWorld
          && moment.elapsed(since: $0.end) < Self.failpointWithin
      }
      .flatMap { event in
        event.remarks.filter { !$0.subjects.contains(.destruction) }.suffix(1).map {
          (event.end, $0.text)
        }
      }
    return followUps.prefix(Self.mostConsequences) + action.suffix(1)
      + (last.map { [($0.sent, words(for: $0))] } ?? [])
      + retrySteps(after: impact)
  }

  /// A timeline entry for the first request that reached a fault's nodes after the fault, which is often a retry.
  private func retrySteps(after impact: Impact) -> [Step] {
    guard !impact.stops, trail == nil, !impact.hits.isEmpty else { return [] }
    return run.capture.messages.lazy.filter {
      $0.isRequest && $0.role != .handshake && impact.moment < $0.sent && $0.sent <= end
        && $0.received != nil && impact.nodes.contains($0.recipient)
    }.prefix(1).map { ($0.sent, words(for: $0)) }
  }
}
