import Determinism
import Exploration
import OrreryBase
import ProtocolKit
import Supervisor

/// Puts the smallest failing run into words, and into commands that repeat it.
extension CauseSearch {
  /// A cause names up to so many places of stalls; the longest stall need not be the one at the bug.
  private static let mostPlaces: Int = 3

  /// No cause, with the command that repeats a whole run.
  func unknown(because reason: String) -> FailureCause { ofWholeRun("unknown; " + reason, as: []) }

  /// What is known when a search was cut off.
  var unknown: FailureCause {
    let reason: String =
      lab.reruns.shortage == .time
      ? "; the time for reruns was over (a longer --for allows more)"
      : "; the reruns for one failure were used up"
    if need == .stalls {
      return ofWholeRun("stalls that were not narrowed down" + reason, as: [FailureCause.stallKind])
    }
    guard trial.choice.stalls?.isEmpty == true else {
      return ofWholeRun("unknown" + reason, as: [])
    }
    let names: String = trial.choice.varied.map(\.rawValue).joined(separator: ", ")
    return described(
      (names.isEmpty ? "no stall and no variation" : "no stall, but some of \(names)") + reason,
      as: [])
  }

  /// The cause that the smallest failing run shows.
  var cause: FailureCause {
    let (stalls, varied): ([RerunReport.Stall], [Variation]) = (stalls, trial.choice.varied)
    if isSeededFromClock, needsOnlyClock {
      return described(
        "random numbers that are seeded from the clock", as: [Variation.randomBytes.rawValue])
    }
    // Whatever runs earlier takes other numbers from a generator, and any other cause needs its schedule.
    let incidental: [Variation] =
      (stalls.isEmpty ? [.schedule, .addresses] : Variation.randomSources + [.speed, .focus])
      + (needsChance ? [.order, .speed, .focus] : [])
      + (isSeededFromClock ? [.date, .timeOfDay] : [])
    let essential: [Variation] = varied.filter { !incidental.contains($0) }
    let named: [Variation] = essential.isEmpty && stalls.isEmpty ? varied : essential
    var held: Nanoseconds = StallLengths.heldTime(by: stalls)
    // If the clock must be near a full second, a short stall only carries it across.
    if hasFewestStalls, held <= lab.tolerance, stalls.contains(where: \.isTick) { held = .zero }
    let clauses: [String] =
      (stalls.isEmpty ? [] : [Self.words(for: stalls, lasting: held)])
      + Self.clauses(of: lab.machine(of: trial), among: named)
    let kind: [String] =
      stalls.isEmpty ? [] : [held == .zero ? Variation.timeOfDay.rawValue : FailureCause.stallKind]
    var cause: FailureCause = described(
      clauses.joined(separator: ", and "), as: kind + named.map(\.rawValue))
    cause.stall = held == .zero ? nil : held.count
    cause.isBeyondTolerance = held > lab.tolerance
    if cause.isBeyondTolerance { cause.text += ", which is beyond the tolerance" }
    cause.nativeCommand = stalls.isEmpty ? nativeCommand(running: []) : nil
    return cause
  }

  /// The cause of a run whose stalls were too many to reduce, and together exceed the tolerance.
  var manyStalls: FailureCause {
    let needed: [Variation] = trial.choice.varied.filter { !$0.isRandomSource && $0 != .focus }
    let others: String = Self.clauses(of: lab.machine(of: trial), among: needed)
      .joined(separator: ", and ")
    let text: String =
      "many stalls together, which the reruns have not narrowed down"
      + (others.isEmpty ? "" : "; it may only shift the timing that \(others)")
    return described(text, as: [FailureCause.stallKind] + needed.map(\.rawValue))
  }

  var anyFault: FailureCause {
    ofWholeRun(
      "the injected faults; the replay names the deciding one", as: [FailureCause.faultKind])
  }

  var seedingFromClock: FailureCause {
    described(
      "the last digits of the time, as with random numbers that are seeded from the clock",
      as: [Variation.randomBytes.rawValue])
  }

  /// The cause of a failure on the usual machine that another run, which needs all its variations, does not have.
  func cause(mendedBy other: ChangedRun) -> FailureCause {
    let mending: [Variation] = other.choice.varied
    guard !mending.isEmpty else {
      guard lab.command.hasServers else {
        return described("unknown; it depends on the seed, but on no variation", as: [])
      }
      return described(
        "the timing of the network and of the servers", as: [Variation.schedule.rawValue])
    }
    let words: String = Self.clauses(of: lab.machine(of: other), among: mending).joined(
      separator: ", and ")
    let text: String =
      mending.allSatisfy(\.isRandomSource) ? words : "the usual machine; it passes if " + words
    return described(text, as: mending.map(\.rawValue))
  }

  static func clauses(of machine: VariedMachine, among variations: [Variation]) -> [String] {
    machine.drawn.filter { variations.contains($0.variation) }.map(\.words)
  }

  private static func words(for stalls: [RerunReport.Stall], lasting held: Nanoseconds) -> String {
    guard held > .zero, let place = stalls.compactMap(\.place).first
    else {
      return held == .zero
        ? "the clock passes a full second while the test runs"
        : "the suite takes \(StallLengths.words(for: held)) longer"
    }
    let length: String = StallLengths.words(for: held)
    guard stalls.count > 1 else { return "a stall of \(length) \(place)" }
    let places: [String] = stalls.compactMap(\.place).withoutRepeats
    let head: String = "\(stalls.count) stalls of \(length) in all"
    return places.count <= mostPlaces
      ? "\(head): \(places.joined(separator: "; "))"
      : "\(head), which the replay lists; the longest is \(place)"
  }

  /// A cause with the name of the smallest failing run, or with a whole seed if that run has no short name.
  func described(_ text: String, as kinds: [String]) -> FailureCause {
    let name: RunName? = name
    var cause: FailureCause = FailureCause(
      text, kinds: kinds, seed: name == nil ? failing[0].seed : trial.seed)
    cause.runName = name?.text
    return cause
  }

  private var name: RunName? {
    let choice: VariationChoice = trial.choice
    var name: RunName = RunName(showing: failure.signature)
    name.laps = choice.laps
    if choice.stalls != nil {
      (name.varied, name.stalls) = (choice.varied, stalls.map(FixedStall.init))
    }
    if choice.tests != lab.draws.variations.choice.tests {
      name.tests = choice.tests.map(RunName.code)
    }
    if choice.faultedTests != lab.draws.variations.choice.faultedTests {
      name.faultedTests = choice.faultedTests?.map(RunName.code)
    }
    // A change would also change the survey, and with it a focused run.
    let isRepeatable: Bool =
      choice.stalls == nil
      ? name.tests.isEmpty
      : !choice.varied.contains(.focus) && (choice.allowsOverload || name.stalls.isEmpty)
    let isShort: Bool =
      max(name.stalls.count, name.tests.count) <= RunName.mostListed
      && name.faultedTests?.count ?? 0 <= 1
    return isRepeatable && isShort ? name : nil
  }

  func nativeCommand(running tests: [TestName]) -> String? {
    guard trial.choice.laps == nil else { return nil }
    return lab.command.nativeCommand(
      running: tests, with: trial.choice.varied, of: lab.machine(of: trial))
  }

  private func ofWholeRun(_ text: String, as kinds: [String]) -> FailureCause {
    var whole: CauseSearch = self
    whole.trial = failing[0]
    return whole.described(text, as: kinds)
  }
}
