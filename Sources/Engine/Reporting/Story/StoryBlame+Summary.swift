import Determinism
import Exploration

/// The line below the rows.
///
/// Only the finding's own seed can fail *in the same way*, at the same nodes and data. Reruns with fresh randomness
/// show a failure *of this kind*, which may have another cause, and the words keep the two apart.
extension StoryBlame {
  private var everything: Ablation.Contrast? {
    ablation.contrasts?.first { $0.scope == .everything }
  }

  /// Says what runs without any fault show, if some of them fail.
  var noFaultSentence: String? {
    guard let everything else { return nil }
    let needsJitter: Bool = ablation.trials.contains {
      $0.item == .trouble(.varyingDelay) && $0.role.isBlamed
    }
    let claim: String = "\(needsJitter ? "Apart from latency jitter, no" : "No") fault is needed"
    guard ablation.isExact != true else {
      return "\(claim): without any, this seed shows the same kind of violation."
    }
    if everything.effect == .same {
      return "\(claim): this seed fails in the same way without any."
    }
    let tally: Ablation.Tally = everything.tally
    guard tally.without > 0 || tally.hasCounterexample else { return nil }
    let reruns: String = "reproduced in \(Self.share(tally.without, of: tally))"
    guard let suspects else {
      return "\(claim) for a failure of this kind: "
        + (tally.without > 0
          ? "\(reruns) without any." : "without any, this seed fails at other nodes or data.")
    }
    return "This failure disappears if the seed is rerun without \(suspects). "
      + "But the property can also be violated without any fault"
      + (tally.without > 0
        ? ", perhaps for another reason: \(reruns)."
        : ": the seed then shows a different failure, at other nodes or data.")
  }

  /// The faults without which the finding's own run does not show it, and that reruns have not cleared.
  private var suspects: String? {
    let entries: [Int] = ablation.trials.reversed().compactMap { trial in
      guard case .fault(let entry) = trial.item else { return nil }
      return trial.effect != .same && trial.role != .needless ? entry : nil
    }
    let shown: [String] = entries.compactMap { labels[$0] }.sorted()
    guard entries.count > 1 else { return entries.first.map(name) }
    let (rest, noun): (Int, String) = (
      entries.count - shown.count, shown.isEmpty ? "fault" : "other fault"
    )
    return "any one of "
      + Sentence.list(shown + (rest > 0 ? [StoryWords.count(rest, noun: noun)] : []))
  }

  /// What is known besides the rows, which name these groups.
  func summary(besides blamed: [Ablation.Group]) -> String {
    // Whatever is not blamed is then not needed either.
    if let noFaultSentence { return noFaultSentence }
    let rest = ablation.trials.filter {
      !$0.role.isBlamed && ($0.item.isFault || !blamed.contains(group(of: $0.item)))
    }
    let cleared = ablation.together + rest.filter(\.isCleared).map(\.item)
    let noun = blamed.isEmpty ? "fault" : "other fault"
    let lists = [
      (
        ablation.isExact == true ? "Not needed" : "Not needed individually",
        list(cleared, noun: noun)
      ),
      ("Undecided", list(rest.filter { !$0.isCleared }.map(\.item), noun: noun)),
      ("Not tested individually", list(ablation.untried, plus: ablation.earlierFaults, noun: noun)),
    ]
    let sentences = lists.filter { !$0.1.isEmpty }.map { "\($0): \($1)." }
    return ((blamed.isEmpty ? [noCauseSentence] : []) + sentences).joined(separator: " ")
  }

  private var noCauseSentence: String {
    guard let tally = everything?.tally, tally.tries > 0 else { return "No fault could be blamed." }
    let reruns: String = "\(Self.share(tally.with, of: tally)) with all faults"
    if tally.role == .needed {
      return
        "Some fault is needed, but none could be singled out: reproduced in \(reruns), 0 without any."
    }
    return tally.with == 0
      ? "Too rare to blame a fault: with fresh randomness, it recurred in \(reruns)."
      : "Too few failures to blame a fault: reproduced in \(reruns), 0 without any."
  }

  private static func share(_ count: Int, of tally: Ablation.Tally) -> String {
    guard tally.tries == 1 else { return "\(count) of \(tally.tries) reruns" }
    return count == 1 ? "the only rerun" : "0 of 1 rerun"
  }

  /// Conditions by name, and faults by their number unless there is only one; jitter is no fault.
  private func list(_ items: [Ablation.Item], plus more: Int = 0, noun: String) -> String {
    let faults = items.filter(\.isFault)
    let conditions = items.filter { !$0.isFault && $0 != .trouble(.varyingDelay) }
    let isCounted = faults.count > 1 || more > 0
    let names = isCounted ? [StoryWords.count(faults.count + more, noun: noun)] : faults.map(text)
    return (names + conditions.map(text)).joined(separator: ", ")
  }
}

extension Ablation.Item {
  /// Whether it is an entry of the plan, and not a condition.
  var isFault: Bool { if case .fault = self { true } else { false } }
}

extension Ablation.Trial {
  /// Whether it was shown not to be needed, though not that it has no effect.
  ///
  /// A stray failure without a fault may have another cause, and does not clear it. Without a condition no run
  /// is like the finding's own, so there any failure of the kind counts.
  fileprivate var isCleared: Bool {
    effect == .same || role == .needless
      || !item.isFault && (without > 0 || hasCounterexample)
  }
}
