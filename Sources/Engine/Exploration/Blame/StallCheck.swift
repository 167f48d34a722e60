import Determinism
package import OrreryCapture
import ProtocolKit

/// Shrinks the stalls of a failing run to those that it needs, by reruns that omit ever smaller groups of them.
package struct StallCheck {
  /// The stalls that a run has if only some are allowed, and whether the violation shows; nil once time is up.
  package typealias Rerun = (_ allowed: [CapturedStall]) -> (stalls: [CapturedStall], shows: Bool)?

  private static let mostNamed: Int = 4

  private let all: [CapturedStall]
  /// The fewest with which the violation has shown, as that rerun had them.
  private var kept: [CapturedStall]
  private var runs: Int = 0
  /// Whether each of those was omitted in vain.
  private var isMinimal: Bool = false

  package init(of stalls: [CapturedStall], by rerun: Rerun) {
    // Long stalls matter most often, so the short half goes first.
    (all, kept) = (stalls, stalls.sorted { $0.length < $1.length })
    var size: Int = kept.count
    while !kept.isEmpty {
      var (start, hasShrunk): (Int, Bool) = (0, false)
      while start < kept.count {
        let rest: [CapturedStall] = Array(kept.prefix(start) + kept.dropFirst(start + size))
        guard !rest.isEmpty || runs == 0 else { break }
        guard let (met, shows) = rerun(rest) else { return }
        runs += 1
        if shows {
          (kept, hasShrunk) = (met.sorted { $0.length < $1.length }, true)
        } else {
          start += size
        }
      }
      if size == 1, !hasShrunk { break }
      size = (min(size, kept.count) + 1) / 2
    }
    isMinimal = true
  }

  /// Adds the verdict to a story, and a step for each stall that is named.
  package func amend(_ story: inout Story) {
    guard runs > 0 else { return }
    let named: [CapturedStall] = kept.suffix(Self.mostNamed).sorted { $0.moment < $1.moment }
    var cause: Story.Cause =
      story.cause ?? Story.Cause(fault: nil, is_needed: false, reruns: 0, text: "")
    cause.reruns += runs
    cause.stalls = named.map(\.words)
    if cause.fault == nil { cause.is_needed = isMinimal && !kept.isEmpty }
    cause.text +=
      (cause.text.isEmpty ? "" : " ") + verdict(naming: named, besideFault: cause.fault != nil)
    story.cause = cause
    for stall in all where named.contains(where: { $0.key == stall.key }) {
      let step: Story.Step = Story.Step(
        ns: stall.moment.instant.nanosecondsSinceStart, event: UInt64(stall.moment.event),
        text: "\(NodeID(stall.node)): \(stall.actor) is held \(stall.place()).")
      let place: Int? = story.happened.firstIndex {
        step.event < $0.event || step.event == $0.event && !$0.text.contains(" is held ")
      }
      story.happened.insert(step, at: place ?? story.happened.count)
    }
  }

  private func verdict(naming named: [CapturedStall], besideFault: Bool) -> String {
    let total: String = StoryWords.count(all.count, noun: "stall")
    guard !kept.isEmpty else { return "The violation shows without the \(total) of threads too." }
    let list: String = named.map(\.words).joined(separator: "; ")
    guard isMinimal else {
      return
        "The violation shows with \(kept.count) of the \(total) of threads, and not without any. Suspected: \(list)."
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
  fileprivate var words: String {
    let time: String =
      length < 1_000_000 ? "\(max(1, length / 1_000)) us" : "\(length / 1_000_000) ms"
    let others: [String] = rivals.grouped(by: \.actor).map {
      "\($0[0].actor) ran \(Sentence.list($0.map { "`\($0.function)`" }))"
    }
    return "\(actor) of \(NodeID(node)) was held for \(time) \(place())"
      + (others.isEmpty ? "" : ", while \(others.joined(separator: ", and "))")
  }
}
