import Exploration
import Supervisor

/// Explains a failure that needs neither a variation nor a stall, by what the passing runs have.
extension CauseSearch {
  /// The number of passing seeds that are tried to see what mends the failure.
  private static let passingSeeds: Int = 3

  mutating func causeOnUsualMachine() -> FailureCause {
    guard !isSeededFromClock else { return seedingFromClock }
    let passes: [Trial] = passing.map(lab.trial)
    // Anything may mend a race by chance, so a variation counts only if every passing run has had it.
    let common: [Variation] = Variation.allCases.filter { variation in
      !variation.isRandomSource && passes.allSatisfy { $0.choice.varied.contains(variation) }
    }
    let starts: [Trial] = [common, Variation.randomSources].filter { !$0.isEmpty }.flatMap {
      varied in
      passes.prefix(Self.passingSeeds).map { pass in
        var start: Trial = pass
        (start.choice.stalls, start.choice.varied) = (
          [], pass.choice.varied.filter(varied.contains)
        )
        return start
      }
    }
    guard var other = starts.first(where: { shows($0) == false }) else {
      guard !lab.reruns.isExhausted else { return unknown }
      let text: String =
        passes.isEmpty
        ? "unknown; it also fails on the usual machine"
        : "the usual timing; it fails without any stall, and passes in other schedules"
      return described(text, as: passes.isEmpty ? [] : [Variation.schedule.rawValue])
    }
    let mending: [Variation] = fewest(of: Self.suspects.filter(other.choice.varied.contains)) {
      kept in
      other.choice.varied = Variation.allCases.filter(kept.contains)
      return shows(other) == false
    }
    guard !lab.reruns.isExhausted else { return unknown }
    other.choice.varied = mending
    if mending == [.order], let cause = causeInUsualOrder(mendedBy: other) {
      return cause
    }
    selectTest()
    return cause(mendedBy: other)
  }

  private var seedingFromClock: FailureCause {
    described(
      "the last digits of the time, as with random numbers that are seeded from the clock",
      as: [Variation.randomBytes.rawValue])
  }

  private func cause(mendedBy other: Trial) -> FailureCause {
    let mending: [Variation] = other.choice.varied
    guard !mending.isEmpty else {
      guard lab.context.arguments[.with] != nil else {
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
}
