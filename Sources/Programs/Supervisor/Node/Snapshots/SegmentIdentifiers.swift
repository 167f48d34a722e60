#if os(Linux)
/// Maps the IDs by which a restored program knows its System V segments to those of the real kernel.
///
/// All branches of a snapshot share one IPC namespace, whose counter of IDs cannot be rewound. The program sees the IDs
/// that it would have got from Linux in a run from the start.
final class SegmentIdentifiers {
  /// How many IDs a new IPC namespace hands out in order from zero, before it may reuse a slot (`ipc_min_cycle`).
  static let cycle: Int = 64

  /// The ID that the next new segment would get in a run from the start.
  private(set) var next: Int
  /// Removed segments stay here; the real kernel refuses their real IDs, as it would the others.
  private var pairs: [(virtual: Int, real: Int)] = []

  init(next: Int) {
    self.next = next
  }

  func add(_ virtual: Int, as real: Int) { pairs.append((virtual, real)) }

  /// Returns the real ID of a segment, or an invalid one if the program has no such segment.
  func real(of virtual: Int) -> Int { pairs.first { $0.virtual == virtual }?.real ?? -1 }

  /// Returns the program's ID for a segment, numbering it if it is new; nil if Linux's choice cannot be predicted.
  func virtual(of real: Int) -> Int? {
    if let known = pairs.first(where: { $0.real == real }) { return known.virtual }
    guard next < Self.cycle else { return nil }
    defer { next += 1 }
    add(next, as: real)
    return next
  }
}
#endif
