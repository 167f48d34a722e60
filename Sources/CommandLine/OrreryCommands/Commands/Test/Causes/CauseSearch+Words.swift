import Determinism
import Exploration
import OrreryCapture
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import OrreryServers
import ProtocolKit
import Supervisor
import Terminal

/// Puts the smallest failing run into words, and into commands that repeat it.
extension CauseSearch {
  /// A replay command lists at most so many stalls and tests; otherwise it repeats the whole seed.
  private static let mostListed: Int = 8

  /// What is known when a search has not come to its end, with the command that repeats a whole run.
  var unknown: FailureCause {
    var whole: CauseSearch = self
    whole.trial = failing[0]
    guard lab.reruns.isExhausted else {
      return whole.described("unknown; a rerun did not fail", as: [])
    }
    let reason: String = "; the time for reruns was over (a longer --for allows more)"
    if needsStalls {
      return whole.described("stalls that were not narrowed down" + reason, as: [Self.stallKind])
    }
    guard trial.choice.stalls?.isEmpty == true else {
      return whole.described("unknown" + reason, as: [])
    }
    let names: String = trial.choice.varied.map(\.rawValue).joined(separator: ", ")
    return described(
      (names.isEmpty ? "no stall and no variation" : "no stall, but some of \(names)") + reason,
      as: [])
  }

  /// The cause that the smallest failing run shows.
  var cause: FailureCause {
    let (stalls, varied): ([CapturedStall], [Variation]) = (stalls, trial.choice.varied)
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
      stalls.isEmpty ? [] : [held == .zero ? Variation.timeOfDay.rawValue : Self.stallKind]
    var cause: FailureCause = described(
      clauses.joined(separator: ", and "), as: kind + named.map(\.rawValue))
    cause.stall = held == .zero ? nil : held.count
    cause.isBeyondTolerance = held > lab.tolerance
    cause.nativeCommand = stalls.isEmpty ? nativeCommand(running: []) : nil
    return cause
  }

  static func clauses(of machine: VariedMachine, among variations: [Variation]) -> [String] {
    machine.drawn.filter { variations.contains($0.variation) }.map(\.words)
  }

  private static func words(for stalls: [CapturedStall], lasting held: Nanoseconds) -> String {
    guard held > .zero,
      let longest = stalls.filter({ !$0.isTick }).max(by: { $0.length < $1.length })
    else {
      return held == .zero
        ? "the clock passes a full second while the test runs"
        : "the suite takes \(StallLengths.words(for: held)) longer"
    }
    let isPlain: Bool = longest.isOfNode || longest.isInFunction
    let place: String = (isPlain ? "" : "in \(longest.actor) ") + longest.place()
    let length: String = StallLengths.words(for: held)
    return stalls.count == 1
      ? "a stall of \(length) \(place)"
      : "\(stalls.count) stalls of \(length) in all, the longest \(place)"
  }

  /// A cause with the options that repeat the smallest failing run.
  func described(_ text: String, as kinds: [String]) -> FailureCause {
    var cause: FailureCause = FailureCause(text, kinds: kinds, seed: trial.seed)
    let choice: VariationChoice = trial.choice
    let list = { (texts: [String]) in
      texts.isEmpty ? TestVariations.none : texts.joined(separator: ",")
    }
    let fixed: [FixedStall]? = choice.stalls.map { _ in
      stalls.map { FixedStall(key: $0.key, length: Nanoseconds($0.length)) }
    }
    var signatures: [String]? = nil
    // The options would change the survey, and with it a focused run.
    if let fixed, fixed.count <= Self.mostListed, choice.tests.count <= Self.mostListed,
      !choice.varied.contains(.focus),
      choice.allowsOverload || fixed.isEmpty
    {
      cause.replayOptions =
        ["--vary", list(choice.varied.map(\.rawValue)), "--stalls", list(fixed.map(\.text))]
        + choice.tests.flatMap { TestReplayCommand.words(for: .select, $0) }
      signatures = lab.reruns[trial]?.signatures
    } else {
      cause.seed = failing[0].seed
    }
    if let tests = choice.faultedTests, tests.count <= 1, choice.stalls == nil || signatures != nil
    {
      cause.replayOptions += TestReplayCommand.words(
        for: .faultsIn, tests.first ?? TestVariations.none)
      (cause.seed, signatures) = (trial.seed, lab.reruns[trial]?.signatures)
    }
    let isFirst: Bool =
      signatures.map { $0.first == finding.signature }
      ?? (cause.seed == finding.seed && finding.isFurther != true)
    if !isFirst, let test = finding.subject?.test, test.furtherTests == nil {
      cause.replayOptions += TestReplayCommand.words(for: .test, test.fullName)
    }
    return cause
  }

  /// A shell command that gives the run's variations to some tests, or to all, on the user's machine; nil if none does.
  func nativeCommand(running tests: [TestName]) -> String? {
    let (machine, typed): (VariedMachine, [String]) = (
      lab.machine(of: trial), lab.context.arguments.words
    )
    let varied: [Variation] = trial.choice.varied
    // Go reads the clock without the C library, in which faketime replaces it.
    let isGo: Bool = RunnerCommands.runner(of: typed) == RunnerCommands.runner(of: ["go", "test"])
    let possible: [Variation] =
      [.order, .timeZone, .processors] + (isGo ? [] : [.date, .timeOfDay])
    guard varied.allSatisfy(possible.contains), !varied.isEmpty || !tests.isEmpty,
      lab.context.arguments[.with] == nil
    else { return nil }
    let isPath = { (word: String) in MachinePath.isFile(word) || UserPath.isFolder(word) }
    let isWhole: Bool = tests.isEmpty && !varied.contains(.order)
    let named: [String] = TestRunner.namingEveryTest(typed)
    let known: [String] = JestShuffle.isMarked(named) ? named : typed
    guard
      let command = isWhole
        ? typed : machine.suite.nativeCommand(for: known, running: tests, isPath: isPath)
    else { return nil }
    var words: [String] = machine.conditions.timeZone.map { ["env", "TZ=\($0)"] } ?? []
    // Go would otherwise print the result of its last run.
    if isGo, isWhole { words += (words.isEmpty ? ["env"] : []) + ["GOFLAGS=-count=1"] }
    words += machine.conditions.processors.map { ["taskset", "-c", "0-\($0 - 1)"] } ?? []
    if machine.conditions.dateShift > .zero { words += ["faketime", machine.start.description] }
    return (words + command).map(CommandSecrets.current.typed).joined(separator: " ")
  }
}
