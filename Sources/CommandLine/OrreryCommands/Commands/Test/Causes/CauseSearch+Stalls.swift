import Determinism
import Exploration
import OrreryCapture
import OrreryRunners
import ProtocolKit
import Supervisor

/// Finds the fewest and shortest stalls that a failure needs.
extension CauseSearch {
  /// The most reruns that leave out stalls; a failure that needs many small ones is better told by their sum.
  private static let mostStallReruns: Int = 24
  /// The number of the longest stalls that are each tried in place of all.
  private static let mergeCandidates: Int = 2

  /// The stalls of the smallest failing run, as they have occurred in it.
  var stalls: [CapturedStall] {
    trial.choice.stalls?.isEmpty == false ? lab.reruns[trial]?.stalls ?? [] : []
  }

  /// Whether the run has one stall, which is too long, and with which a stall of the tolerance would not do.
  var isMeasuredBeyondTolerance: Bool {
    guard stalls.count == 1, StallLengths.heldTime(by: stalls) > lab.tolerance else { return false }
    var shorter: Trial = trial
    shorter.choice.stalls = [FixedStall(key: stalls[0].key, length: lab.tolerance)]
    return shows(shorter) == false
  }

  /// Reduces the run; returns false if it does not show the failure again, or has no stalls.
  mutating func reduceStalls() -> Bool {
    selectTestIfItNeedsStalls()
    if resampleIfSeededFromClock() { return true }
    guard shows(trial) == true, let all = lab.reruns[trial]?.stalls, !all.isEmpty else {
      return false
    }
    let drawn: Trial = trial
    trial.choice.stalls = all.map(FixedStall.init)
    if all.count < CapturedStall.mostRecorded { lab.reruns.equate(trial, with: drawn) }
    guard shows(trial) == true else { return false }
    if let test {
      let own: [CapturedStall] = all.filter {
        $0.test.map { TestName($0).selectable.name } == test.name
      }
      if !own.isEmpty { keep(own) }
    }
    if !attempt({ $0.choice.varied = [] }) {
      // A stall moves the numbers that Go's runtime draws, and so may seem to cause what only needs a hash seed.
      let needsHashSeed: Bool =
        trial.choice.varied.contains(.hashSeeds)
        && !attempt { $0.choice.varied.removeAll { $0 == .hashSeeds } }
      if needsHashSeed, resample([.hashSeeds]) { return true }
      attempt { $0.choice.varied.removeAll { !$0.isRandomSource } }
    }
    selectTestIfItNeedsStalls()
    if !mergeStalls(upTo: lab.tolerance) {
      dropStalls()
      mergeStalls(upTo: StallLengths.heldTime(by: stalls))
    }
    shortenStalls()
    reduce { _ in true }
    return true
  }

  /// Runs the test alone, which makes every later rerun quicker, unless it then fails without stalls too.
  private mutating func selectTestIfItNeedsStalls() {
    let whole: Trial = trial
    selectTest()
    var calm: Trial = trial
    calm.choice.stalls = []
    if shows(calm) != false { trial = whole }
  }

  @discardableResult
  private mutating func keep(_ stalls: [CapturedStall]) -> Bool {
    attempt { $0.choice.stalls = stalls.map(FixedStall.init) }
  }

  /// Tries one stall in place of several, as long as all of them together; returns whether only one is left.
  @discardableResult
  private mutating func mergeStalls(upTo limit: Nanoseconds) -> Bool {
    let all: [CapturedStall] = stalls
    guard all.count > 1 else { return true }
    let length: Nanoseconds = min(limit, StallLengths.heldTime(by: all))
    let longest: [CapturedStall] = all.filter { !$0.isTick }.sorted { $0.length > $1.length }
    return length > .zero
      && longest.prefix(Self.mergeCandidates).contains { stall in
        attempt { $0.choice.stalls = [FixedStall(key: stall.key, length: length)] }
      }
  }

  private mutating func dropStalls() {
    var (copy, left): (CauseSearch, Int) = (self, Self.mostStallReruns)
    let check: StallCheck<CapturedStall> = StallCheck(
      of: stalls, orderedBy: { $0.length < $1.length }
    ) { allowed in
      left -= 1
      guard left >= 0, !lab.reruns.isExhausted else { return nil }
      let shows: Bool = copy.keep(allowed.sorted { $0.moment < $1.moment })
      return (copy.stalls, shows)
    }
    (trial, hasFewestStalls) = (copy.trial, check.isMinimal)
  }

  /// Bisects for the shortest round length with which the stalls still bring the failure about.
  private mutating func shortenStalls() {
    let all: [CapturedStall] = stalls
    let total: Nanoseconds = StallLengths.heldTime(by: all)
    guard !all.contains(where: \.isTick), total > .zero else { return }
    var lengths: ArraySlice<Nanoseconds> = StallLengths.round(
      below: total, including: lab.tolerance)[...]
    // The tolerance comes first, since it decides the verdict.
    var next: Int? = lengths.firstIndex(of: lab.tolerance)
    while !lengths.isEmpty, !lab.reruns.isExhausted {
      let index: Int = next.take() ?? (lengths.startIndex + lengths.endIndex) / 2
      let scaled: [FixedStall] = all.map {
        let length: Int128 = Int128($0.length) * Int128(lengths[index].count) / Int128(total.count)
        return FixedStall(key: $0.key, length: Nanoseconds(max(1, Int64(length))))
      }
      lengths = attempt { $0.choice.stalls = scaled } ? lengths[..<index] : lengths[(index + 1)...]
    }
  }
}

extension FixedStall {
  fileprivate init(_ stall: CapturedStall) {
    self.init(key: stall.key, length: Nanoseconds(stall.length))
  }
}
