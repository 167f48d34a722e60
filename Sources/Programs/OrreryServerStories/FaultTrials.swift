import Determinism
import Simulation
import Exploration
import Reporting

/// The reruns that test which faults a violation needs; each claim of a story holds one of them, with its command.
///
/// Faults are pinned to times, so leaving out an early one can change all that follows. The search therefore first cuts
/// off later faults, which keeps the run's beginning, and only then tries the last fault that is left alone, or with
/// its episode.
struct FaultTrials {
  private typealias Trial = (omitted: [Int], fails: Bool)

  private let check: FaultCheck
  private let trials: [Trial]

  /// Nil if no fault has struck.
  init?(for story: ServerStory, by rerun: FaultCheck.Rerun) {
    guard story.impacts.contains(where: \.hasStruck) else { return nil }
    var trials: [Trial] = []
    func attempt(without faults: [Int]) -> Bool? {
      let omitted: [Int] = story.withWaitingFaults(faults).sorted()
      guard let fails = rerun(omitted) else { return nil }
      trials.append((omitted, fails))
      return fails
    }
    let begun: [Int] = story.impacts.map(\.entry)
    let all: [Int] = begun + story.run.record.plan.entries.indices.filter { !begun.contains($0) }
    let struck: [Impact] = story.impacts.filter {
      $0.hasStruck && $0.moment <= max(story.end, story.lastDecisiveMoment)
    }
    // Many faults strike requests, so only a single culprit is worth the reruns of a wrong guess.
    let guess: [Int] =
      story.calls.isEmpty || story.failure.isLiveness ? story.culprits.prefix(1).map(\.entry) : []
    var check: FaultCheck = FaultCheck(
      all: all, struck: struck.map(\.entry), suspects: guess, by: attempt)
    if let linked = guess.first { check.prefer(linked: linked, among: all, by: attempt) }
    if check.isEnoughAlone == false, let last = struck.first(where: { $0.entry == check.deciding }),
      case let episode = story.episode(endingWith: last).map(\.entry), episode.count > 1,
      episode.first != struck.first?.entry
    {
      _ = attempt(without: all.filter { !episode.contains($0) })
    }
    (self.check, self.trials) = (check, trials)
  }

  var deciding: Int? { check.deciding }

  /// The faults that the smallest failing rerun has left out; empty if none has failed.
  var omitted: [Int] { trials.filter(\.fails).map(\.omitted).max { $0.count < $1.count } ?? [] }

  /// The verdict, with the commands that show it.
  func cause(in story: ServerStory, commands: ([Int]) -> String) -> Story.Cause {
    let impact: Impact? = story.impacts.first { $0.entry == deciding }
    let name: String? = impact.flatMap(story.name)
    let title: String =
      impact.map { "\(name ?? ""), the \($0.kind) at \(story.time($0.moment))," } ?? ""
    var cause: Story.Cause = Story.Cause(
      fault: name, is_needed: check.isNeeded, reruns: trials.count, text: verdict(on: title))
    var shown: [Story.Trial] = []
    if !omitted.isEmpty {
      let keepsNone: Bool = omitted.count == story.run.record.plan.entries.count
      let which: String = keepsNone ? "Without any fault" : "With fewer faults"
      let origin: String = story.omitted == omitted ? ", and this story tells that run." : "."
      shown.append(
        Story.Trial(
          "\(which), the violation shows too\(origin)", fails: true, replay: commands(omitted)))
    }
    let passing: [[Int]] = trials.filter { !$0.fails && deciding.map($0.omitted.contains) == true }
      .map(\.omitted)
    if let name, check.isNeeded, let fewest = passing.min(by: { $0.count < $1.count }) {
      shown.append(
        Story.Trial(
          "Without \(name) and the later faults, the violation does not show.", fails: false,
          replay: commands(fewest))
      )
    }
    cause.trials = shown.isEmpty ? nil : shown
    return cause
  }

  private func verdict(on title: String) -> String {
    guard deciding != nil else {
      return check.needsNoFault && !trials.isEmpty
        ? "No fault is needed: a rerun without any shows the violation too."
        : trials.isEmpty
          ? ServerStory.untested : "The reruns have not settled which fault is needed."
    }
    guard check.substitute == nil else {
      return
        "\(title) is enough: the violation shows with it alone. Earlier faults can cause one like it."
    }
    guard check.isEnoughAlone != true else {
      return
        "\(title) is needed, and enough: the violation shows with it alone, and not if the faults stop before it."
    }
    return
      "\(title) is needed: the violation shows if the faults stop after it, and not if they stop before it."
      + (check.isEnoughAlone == false ? " It is not enough alone." : "")
  }
}

extension ServerStory {
  static let untested: String = "No rerun has tested which faults are needed."

  /// The sentence that counts the faults without a row; nil if there are none.
  var countOfOtherFaults: String? {
    let others: [Impact] = impacts.filter { name(of: $0) == nil }
    let counts: [String] = [
      (others.count(where: \.hasStruck), "also struck"),
      (others.count { !$0.hasStruck }, "struck nothing"),
    ]
    .filter { $0.0 > 0 }.map { "\(StoryWords.count($0, noun: "further fault")) that \($1)" }
    return counts.isEmpty ? nil : "Not shown: \(Sentence.list(counts))."
  }
}
