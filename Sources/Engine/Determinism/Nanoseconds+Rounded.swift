extension Nanoseconds {
  /// The span in the unit that suits its size, to two or three digits: `8.9 ms`, `236 ms`, `41.2 s`, `17 min`.
  package var rounded: String {
    let second: Int64 = 1_000_000_000
    // Each unit with the span from which the next one takes over.
    let units: [(name: String, size: Int64, limit: Int64)] = [
      ("ns", 1, 1_000), ("us", 1_000, 999_500), ("ms", 1_000_000, 999_500_000),
      ("s", second, 120 * second), ("min", 60 * second, 7_200 * second),
    ]
    guard count > 0 else { return "0 ms" }
    let (name, size): (String, Int64) =
      units.first { count < $0.limit }.map { ($0.name, $0.size) } ?? ("h", 3_600 * second)
    let tenths: Int128 = (Int128(count) * 10 + Int128(size / 2)) / Int128(size)
    guard tenths < 1_000, tenths % 10 != 0 else {
      return "\((Int128(count) + Int128(size / 2)) / Int128(size)) \(name)"
    }
    return "\(tenths / 10).\(tenths % 10) \(name)"
  }
}
