public import Determinism

/// Something that rules measure in simulated time: a distribution of durations, a share of cases, or a ratio.
public struct Metric: Hashable, Sendable {
  /// What is measured, in a few words, such as `index lag`.
  public let name: String
  /// The samples of a distribution, in any order.
  public private(set) var durations: [Nanoseconds] = []
  /// How many samples or cases there are.
  public private(set) var count: Int = 0
  /// How many of the cases the share counts; nil for a distribution.
  public private(set) var hits: Int?
  /// What a ratio divides by the count; nil for a distribution or a share.
  public private(set) var total: Int?

  /// Creates a distribution.
  public init(_ name: String, durations: [Nanoseconds]) {
    (self.name, self.durations, count) = (name, durations, durations.count)
  }

  /// Creates a share.
  public init(_ name: String, hits: Int, of count: Int) {
    precondition((0...count).contains(hits), "a share is at most the whole")
    (self.name, self.hits, self.count) = (name, hits, count)
  }

  /// Creates a ratio, such as the bytes that reach a disk per byte that clients write.
  public init(_ name: String, total: Int, per count: Int) {
    (self.name, self.total, self.count) = (name, total, count)
  }

  /// Adds the same metric of another run.
  public mutating func merge(_ other: Metric) {
    durations += other.durations
    count += other.count
    hits = hits.map { $0 + (other.hits ?? 0) }
    total = total.map { $0 + (other.total ?? 0) }
  }
}
