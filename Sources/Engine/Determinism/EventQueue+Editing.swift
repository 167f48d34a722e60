/// How somebody who looks at a queue sees and changes it; costs more than taking the next event.
extension EventQueue {
  /// Everything to come, in order; O(n log n).
  public var upcoming: [(instant: Instant, slot: Int)] {
    heap.dropFirst(hasGap ? 1 : 0).sorted().map { key in
      (Self.instant(of: key), Self.slot(of: key))
    }
  }

  /// Takes the event in a slot out, and returns when it was to happen; O(n log n).
  ///
  /// Nil if it does not wait here.
  public mutating func remove(slot: Int) -> Instant? {
    if hasGap { closeGap() }
    guard let place = heap.firstIndex(where: { Self.slot(of: $0) == slot }) else { return nil }
    let key = heap.remove(at: place)
    // Whatever is in ascending order is a heap as well.
    heap.sort()
    return Self.instant(of: key)
  }
}
