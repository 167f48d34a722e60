import Determinism
import ProtocolKit
import Simulation

/// Why a seed does not repeat a run.
package struct ReplayObstacle: Codable, Hashable, Sendable {
  /// The property that bounds a program's processor time and memory.
  package static let limitsProperty: String = "node-within-limits"

  /// Whether the programs ran in real time, so that nobody expected it to.
  package let isRealTime: Bool
  /// The reason, or the likely cause of a difference, as a clause.
  package let cause: String
  /// The first event in which two runs differed, in the one and in the other; empty if none is known.
  package let difference: [String]
  /// Likewise the first trapped system call, and the first log line; nil if none differs.
  package fileprivate(set) var call: [String]?
  package fileprivate(set) var logLine: [String]?
  /// Which node of real servers differed first between the failing run and its rerun, and when.
  package fileprivate(set) var place: String?

  private enum CodingKeys: String, CodingKey {
    case isRealTime = "real_time"
    case cause, difference, place
    case call = "first_call"
    case logLine = "first_log_line"
  }

  /// What usually keeps a state machine from repeating its run, each with its remedy.
  package static let usualCauses: String =
    "iterating over a Dictionary or Set (sort it, or set SWIFT_DETERMINISTIC_HASHING=1), "
    + "system randomness such as Int.random, shuffled or UUID (use effects.randomGenerator), "
    + "a real clock (use effects.now), or a global variable or class instance that outlives a run"

  /// Compares a run with a rerun of its seed, which is nil if that died.
  package init?(between outcome: Outcome, and rerun: Outcome?, cause: String = usualCauses) {
    guard rerun?.digest != outcome.digest || rerun?.finding?.signature != outcome.finding?.signature
    else { return nil }
    self.init(isRealTime: false, cause: cause, difference: [])
    place = rerun.flatMap(outcome.place(ofDifferenceFrom:))
  }

  init(isRealTime: Bool, cause: String, difference: [String]) {
    (self.isRealTime, self.cause, self.difference) = (isRealTime, cause, difference)
  }

  /// What can make two runs of real servers differ; a node cannot leave a file for a later run.
  package static let causesInServers: String =
    "a file that a node or a setup command reads has changed between the runs, such as a program, "
    + "a library or a file in the scenario's folder; or a node used something that is not "
    + "simulated, such as cpuid or how far a preempted thread had computed"

  /// The likely cause of a difference between two runs of Maelstrom nodes.
  fileprivate static func likelyCause(ofDifferenceIn fields: [String]) -> String {
    fields == ["content"]
      ? "a node put something into a message that is not simulated, such as the laps "
        + "that a spinning thread has counted, a thread ID, its directory's name, a file's time or /proc"
      : "a node acted on something that is not simulated, such as a file outside its working "
        + "directory (a cache, a log), how far a preempted thread had computed, a thread ID or /proc"
  }
}

extension Outcome {
  /// The finding and the further ones, which replay if it does.
  package var findings: [Finding] {
    guard let finding else { return [] }
    return [finding]
      + (furtherFindings ?? []).map { further in
        var further: Finding = further
        further.replayObstacle = finding.replayObstacle
        return further
      }
  }

  /// The streams of nodes that may have been the first to differ in another run, with the time.
  fileprivate func place(ofDifferenceFrom other: Outcome) -> String? {
    let spans: [(name: String, span: ClosedRange<Int64>)] = (nodeDigests ?? []).compactMap { own in
      other.nodeDigests?.first { $0.name == own.name }?.divergence(from: own).map { (own.name, $0) }
    }
    guard let end = spans.map(\.span.upperBound).min() else { return nil }
    let first: [(name: String, span: ClosedRange<Int64>)] =
      spans.filter { $0.span.lowerBound <= end }.sorted { $0.span.upperBound < $1.span.upperBound }
    let start: Int64 = first.map(\.span.lowerBound).min() ?? end
    let times: [String] = (start == end ? [end] : [start, end]).map {
      "\(Instant.start + Nanoseconds(max(0, $0)))"
    }
    return first.map(\.name).joined(separator: " or ")
      + (end <= 0 ? "" : ", \(times.joined(separator: " to ")) after the boot began")
  }

  /// The same outcome, with the reason why its finding does not replay, if there is one.
  package func noting(_ obstacle: ReplayObstacle?) -> Outcome {
    var outcome = self
    if let obstacle { outcome.finding?.replayObstacle = obstacle }
    return outcome
  }
}

extension Experiment {
  /// Whether a worker runs each finding again; for real servers the rerun of the story does that.
  package var verifiesFindings: Bool { programs?.areServers == false }

  /// What may have made two runs of one seed differ in some fields of an event, with its label.
  package func causes(ofDifferenceIn fields: [String]) -> String {
    programs == nil
      ? "common causes: \(ReplayObstacle.usualCauses)"
      : "likely cause: \(likelyCause(ofDifferenceIn: fields))"
  }

  private func likelyCause(ofDifferenceIn fields: [String]) -> String {
    programs?.areServers == true
      ? ReplayObstacle.causesInServers : ReplayObstacle.likelyCause(ofDifferenceIn: fields)
  }

  /// The same outcome; a finding of external programs is run again, and says so if that run differs.
  ///
  /// `rerun` is that run, if it has been made already.
  package func verifyingReplay(of outcome: Outcome, by rerun: Outcome? = nil) -> Outcome {
    guard let programs, outcome.finding?.isFailedStart == false else { return outcome }
    var outcome = outcome
    let obstacle =
      programs.realTimeReason.map { ReplayObstacle(isRealTime: true, cause: $0, difference: []) }
      ?? divergence(from: outcome, in: rerun ?? run(seed: outcome.seed, recording: .events).outcome)
    outcome.finding?.replayObstacle = obstacle
    return outcome
  }

  /// The first run kept no events, so the place of a difference is looked for between further runs.
  private func divergence(from outcome: Outcome, in second: Outcome) -> ReplayObstacle? {
    let isAlike = second.finding?.signature == outcome.finding?.signature
    guard second.digest != outcome.digest || !isAlike else { return nil }
    guard !isAlike || outcome.finding?.property != ReplayObstacle.limitsProperty else {
      return ReplayObstacle(
        isRealTime: false,
        cause: "the same limit was exceeded at another event, since real resources are measured",
        difference: [])
    }
    let cause: String =
      programs?.areServers == true
      ? "\(ReplayObstacle.causesInServers). Four more runs in one process agreed with each other"
      : "only the first run differs, so it probably left a file outside its working directory"
    var obstacle: ReplayObstacle =
      locatingDifference(ofSeed: outcome.seed)
      ?? ReplayObstacle(isRealTime: false, cause: cause, difference: [])
    obstacle.place = outcome.place(ofDifferenceFrom: second)
    return obstacle
  }

  /// Where further runs of programs part; nil if a few of them agree, or if it runs no programs.
  package func locatingDifference(ofSeed seed: UInt64) -> ReplayObstacle? {
    guard let (one, transcript) = transcribedRun(seed: seed) else { return nil }
    for _ in 0..<3 {
      guard let (other, otherTranscript) = transcribedRun(seed: seed),
        let number = DeterminismComparison.firstDivergence(one.digests, Array(other.digests))
      else { continue }
      let (here, there) = (one.fields(of: number), other.fields(of: number))
      var obstacle = ReplayObstacle(
        isRealTime: false,
        cause: likelyCause(ofDifferenceIn: here.differences(from: there)),
        difference: [here.text, there.text])
      let difference = ProgramDifference(between: transcript, and: otherTranscript)
      (obstacle.call, obstacle.logLine) = (difference.call, difference.logLine)
      return obstacle
    }
    return nil
  }

  private func transcribedRun(seed: UInt64) -> (TraceRecorder, ProgramTranscript?)? {
    var recorder: TraceRecorder?
    let transcript: ProgramTranscript? = programs?.transcribe(programs?.context) {
      recorder = within($0).run(seed: seed, recording: .events).recorder
    }
    return recorder.map { ($0, transcript) }
  }
}

extension TraceRecorder {
  /// The event of a number, counted from one.
  func fields(of number: UInt64) -> EventFields {
    let place = Int(number) - 1
    return events.indices.contains(place) ? EventFields(events[place]) : .none
  }
}
