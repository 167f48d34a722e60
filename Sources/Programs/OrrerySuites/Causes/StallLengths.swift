import Determinism

/// Measures stalls, and says which lengths are worth trying.
enum StallLengths {
  /// The lengths to which a stall is shortened.
  ///
  /// They are few, since halving them costs reruns and tells little.
  private static let ladder: [Nanoseconds] = [1, 10, 50, 1_000, 10_000].map(
    Nanoseconds.milliseconds)
  static var shortest: Nanoseconds { ladder[0] }

  /// The round lengths that are less than a limit, in ascending order, with one more length among them.
  static func round(below limit: Nanoseconds, including extra: Nanoseconds) -> [Nanoseconds] {
    (ladder.filter { $0 != extra } + [extra]).filter { $0 > .zero && $0 < limit }.sorted()
  }

  /// For how long some thread was held; stalls that overlap count once.
  ///
  /// One step of the clock to a full second stands for a test that happens to begin then. Each further one is a second
  /// that the suite has lost.
  static func heldTime(by stalls: [RerunReport.Stall]) -> Nanoseconds {
    var (total, end): (Int64, Int64) = (0, .min)
    for stall in stalls.sorted(by: { $0.start < $1.start }) where !stall.isTick {
      let start: Int64 = max(end, stall.start.count)
      end = max(end, stall.start.count + stall.length.count)
      total += max(0, end - start)
    }
    return Nanoseconds(total) + .seconds(Int64(max(0, stalls.count(where: \.isTick) - 1)))
  }

  /// A length as people read it, with at most one decimal.
  static func words(for length: Nanoseconds) -> String {
    let units: [(size: Nanoseconds, name: String)] = [(.seconds(1), "s"), (.milliseconds(1), "ms")]
    let (size, name): (Nanoseconds, String) =
      units.first { $0.size <= length } ?? (.microseconds(1), "us")
    let tenths: Int64 = max(10, (length.count * 10 + size.count / 2) / size.count)
    return
      (tenths % 10 == 0 || tenths >= 100 ? "\((tenths + 5) / 10)" : "\(tenths / 10).\(tenths % 10)")
      + " " + name
  }
}
