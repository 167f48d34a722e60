import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Reporting

/// Puts into words which of the injected thread stalls a failure needs, as a `Reduction` has found them.
struct StallVerdict {
  /// At most this many stalls are described, the longest ones, since each takes about two lines.
  private static let mostNamed: Int = 4

  /// All stalls of the failing run, in order.
  private let all: [CapturedStall]
  /// The search among the keys of those stalls.
  private let check: Reduction<UInt64>
  /// The stalls that the report describes, in order of time, as they occurred in the last failing rerun.
  private let named: [CapturedStall]

  /// Whether the run has only one node, which then needs no name.
  private let isAlone: Bool

  /// Minimises a run's thread stalls by reruns; returns nil if no rerun was made, so that there is nothing to say.
  init?(of run: CapturedRun, by rerun: StoryReruns.StallRerun) {
    let stalls: [CapturedStall] = run.capture.stalls
    // Long stalls matter most often, so the short ones are left out first.
    let byLength = { (some: [CapturedStall]) in some.sorted { $0.length < $1.length } }
    var met: [CapturedStall] = byLength(stalls)
    var metKeys: Set<UInt64> = []
    let keys: [UInt64] = met.map(\.key)
    check = Reduction(
      of: keys, isUsed: { metKeys.contains($0) },
      by: { kept, _ in
        let allowed: Set<UInt64> = Set(kept)
        guard let (occurred, answer) = rerun(met.filter { allowed.contains($0.key) }) else {
          return .exhausted
        }
        if answer == .sameFailure {
          (met, metKeys) = (byLength(occurred), Set(occurred.map(\.key)))
        }
        return .init(isEnough: answer.showsFailure)
      })
    guard check.runs > 0 else { return nil }
    (all, isAlone) = (stalls, run.isAlone)
    named = met.suffix(Self.mostNamed).sorted { $0.moment < $1.moment }
  }

  /// Returns a report's conclusion about its faults, extended by the conclusion about the thread stalls.
  func adding(to faults: Story.Cause?) -> Story.Cause {
    var cause: Story.Cause =
      faults ?? Story.Cause(fault: nil, is_needed: false, reruns: 0, text: "")
    cause.reruns += check.runs
    cause.stalls = named.map { $0.words(isAlone: isAlone) }
    if cause.fault == nil { cause.is_needed = check.isNeeded }
    cause.text += (cause.text.isEmpty ? "" : " ") + verdict(besideFault: cause.fault != nil)
    return cause
  }

  /// Returns a failure report's list of events with an entry added for each injected thread stall that the report
  /// describes, ahead of any entry for the same simulation event.
  func adding(to steps: [Story.Step]) -> [Story.Step] {
    let stalls: [Story.Step] = all.filter { stall in named.contains { $0.key == stall.key } }.map {
      Story.Step(
        ns: $0.moment.instant.nanosecondsSinceStart, event: UInt64($0.moment.event),
        text: StoryWords.sentence(
          "\(isAlone ? "" : "\(NodeID($0.node)): ")\($0.actor) is held \($0.place())"))
    }
    // The sort is stable.
    return (stalls + steps).sorted { $0.event < $1.event }
  }

  private func verdict(besideFault: Bool) -> String {
    let kept: [UInt64] = check.kept
    let total: String = StoryWords.count(all.count, noun: "stall")
    guard !kept.isEmpty else { return "The violation shows without the \(total) of threads too." }
    let list: String = named.map { $0.words(isAlone: isAlone) }.joined(separator: "; ")
    guard check.isMinimal else {
      let without: String =
        check.needsAny ? ", and not without any" : "; the rerun without any was undecided"
      return
        "The violation shows with \(kept.count) of the \(total) of threads\(without). Among them: \(list)."
    }
    let more: String = kept.count > named.count ? "; and \(kept.count - named.count) more" : ""
    let others: Int = all.count - kept.count
    return
      "\(kept.count == 1 ? "One stall is" : "\(kept.count) stalls are") needed: \(list)\(more)."
      + (besideFault ? " That may only decide where a fault strikes." : "")
      + (others > 0 ? " Not needed: \(StoryWords.count(others, noun: "other stall"))." : "")
  }
}

extension CapturedStall {
  /// A clause that says which thread was stalled where and for how long, and what other threads ran meanwhile.
  fileprivate func words(isAlone: Bool) -> String {
    let microsecond: Int64 = Nanoseconds.microseconds(1).count
    let millisecond: Int64 = Nanoseconds.milliseconds(1).count
    let time: String =
      length < millisecond ? "\(max(1, length / microsecond)) us" : "\(length / millisecond) ms"
    let others: [String] = rivals.grouped(by: \.actor).map {
      "\($0[0].actor) ran \(Sentence.list($0.map { "`\($0.function)`" }))"
    }
    return "\(actor)\(isAlone ? "" : " of \(NodeID(node))") was held for \(time) \(place())"
      + (others.isEmpty ? "" : ", while \(others.joined(separator: ", and "))")
  }
}
