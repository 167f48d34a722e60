import Supervisor

/// The lasting rises of one count of a process, and whether they make a leak.
struct Growth {
  /// A level below which the count has never been since.
  struct Step {
    var count: Int
    let time: Int64
    /// The number of the disruption in which it was reached; nil in a calm time.
    let disruption: Int?
  }

  enum Evidence {
    case weak, strong
  }

  /// The first is the lowest count ever.
  private(set) var steps: [Step] = []

  var total: Int { (steps.last?.count ?? 0) - (steps.first?.count ?? 0) }

  /// The disruptions that have left something behind.
  var causes: [Int] {
    steps.dropFirst().compactMap(\.disruption).reduce(into: []) {
      if $0.last != $1 { $0.append($1) }
    }
  }

  mutating func add(_ sample: Step) {
    var step: Step = sample
    while let last = steps.last, last.count >= sample.count { step = steps.removeLast() }
    step.count = sample.count
    steps.append(step)
  }

  /// Judges the growth over the disruptions with some numbers; nil if it is no leak.
  ///
  /// A pool levels off, and what starts lazily also starts in calm times.
  func evidence(of kind: Holdings.Kind, over disruptions: Range<Int>) -> Evidence? {
    let causes: [Int] = causes
    let calmRises: Int = steps.dropFirst().count { $0.disruption == nil }
    let since: Int = disruptions.upperBound - 1 - (causes.last ?? 0)
    let followsFaults: Bool =
      3 * calmRises <= causes.count && since * causes.count <= 2 * (disruptions.count - since)
    switch kind {
    case .acceptedConnections: return nil
    // The timeout of a program that keeps its connection is no disruption that the kernel sees.
    case .abandonedConnections: return steps.count > 4 ? .weak : nil
    case .brokenSockets:
      if followsFaults, causes.count >= 3 { return causes.count > 3 ? .strong : .weak }
      return total >= 20 && !causes.isEmpty ? .weak : nil
    case .sleepingThreads:
      guard followsFaults, causes.count >= 4 else { return nil }
      return causes.count > 4 && 2 * causes.count >= disruptions.count ? .strong : .weak
    case .outgoingConnections, .descriptors, .threads, .children:
      return followsFaults && causes.count >= 5 && 2 * causes.count >= disruptions.count
        ? .weak : nil
    }
  }
}
