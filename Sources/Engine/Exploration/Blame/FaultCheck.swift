/// Finds the deciding fault of a run in a few reruns, which keep its first faults and omit the rest.
///
/// Such a rerun is the finding's own run up to the first fault that it lacks. So if the violation shows with the
/// faults up to some fault, and not without that one, it is needed. The suspects are tried first, and then the
/// search bisects.
package struct FaultCheck {
  /// Whether the violation shows without some entries of the plan; nil if that cannot be told, or time is up.
  package typealias Rerun = (_ omitted: [Int]) -> Bool?

  private static let mostGuesses: Int = 2

  /// The entries that struck, in that order.
  private let struck: [Int]
  /// How many of those are known not to be enough, or -1; and how many are.
  private var bounds: (passing: Int, failing: Int)
  private(set) var runs: Int = 0
  /// Whether the violation shows with the deciding fault alone; nil if that is not known.
  private(set) var isEnoughAlone: Bool?
  /// A fault that is enough alone, although earlier ones give such a violation too.
  private(set) var substitute: Int?

  /// `all` has every entry of the plan in the order of striking, and `suspects` the likeliest first.
  init(all: [Int], struck: [Int], suspects: [Int], by rerun: Rerun) {
    self.struck = struck
    bounds = (-1, struck.count)
    let guesses: [Int] = suspects.prefix(Self.mostGuesses).compactMap(struck.firstIndex)
      .flatMap { [$0 + 1, $0] }
    while bounds.failing - bounds.passing > 1 {
      let count: Int =
        guesses.first { bounds.passing < $0 && $0 < bounds.failing }
        ?? (bounds.passing + bounds.failing + 1) / 2
      // What struck nothing stays until then, since it may have changed the course of events.
      guard let shows = rerun(Array(all.drop { $0 != struck[count] })) else { return }
      runs += 1
      if shows { bounds.failing = count } else { bounds.passing = count }
    }
    guard let deciding else { return }
    guard bounds.failing > 1 else {
      isEnoughAlone = true
      return
    }
    isEnoughAlone = rerun(all.filter { $0 != deciding })
    if isEnoughAlone != nil { runs += 1 }
  }

  /// Tries a later fault alone, which the failure is linked to.
  ///
  /// An earlier fault may have done the same harm, which the omitted ones then cured, as a restart does.
  mutating func prefer(linked entry: Int, among all: [Int], by rerun: Rerun) {
    guard deciding != nil, struck[bounds.failing...].contains(entry),
      let shows = rerun(all.filter { $0 != entry })
    else { return }
    runs += 1
    if shows { (substitute, isEnoughAlone) = (entry, true) }
  }

  var deciding: Int? {
    if let substitute { return substitute }
    return bounds.failing - bounds.passing == 1 && !needsNoFault ? struck[bounds.passing] : nil
  }

  var hasPassed: Bool { bounds.passing >= 0 }
  var needsNoFault: Bool { bounds.failing == 0 }

  /// Whether the reruns leave it open that a fault is the deciding one.
  func admits(_ entry: Int) -> Bool {
    struck[max(0, bounds.passing)..<bounds.failing].contains(entry)
  }

  /// Whether the reruns show that the violation does not need a fault.
  func clears(_ entry: Int) -> Bool {
    entry != deciding && (isEnoughAlone == true || !struck[..<bounds.failing].contains(entry))
  }
}
