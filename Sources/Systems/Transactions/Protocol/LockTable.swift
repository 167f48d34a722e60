/// Shared and exclusive locks on key ranges, granted in order of arrival.
struct LockTable: Sendable {
  struct Lock: Sendable {
    let owner: TransactionID
    let range: Range<UInt64>
    let isExclusive: Bool

    func conflicts(with other: Lock) -> Bool {
      owner != other.owner && (isExclusive || other.isExclusive) && range.overlaps(other.range)
    }

    func covers(_ other: Lock) -> Bool {
      owner == other.owner && (isExclusive || !other.isExclusive)
        && range.lowerBound <= other.range.lowerBound && other.range.upperBound <= range.upperBound
    }
  }

  private(set) var held: [Lock] = []
  /// At most one request for each transaction.
  private(set) var queue: [Lock] = []

  /// Grants a lock, or queues the request and returns false.
  ///
  /// A request goes ahead of the first one that waits for its owner: behind it, it would deadlock.
  mutating func acquire(_ lock: Lock) -> Bool {
    if held.contains(where: { $0.covers(lock) }) { return true }
    let place =
      queue.firstIndex { waiter in
        waiter.conflicts(with: lock)
          && held.contains { $0.owner == lock.owner && $0.conflicts(with: waiter) }
      } ?? queue.count
    guard isFree(lock, behind: place) else {
      queue.insert(lock, at: place)
      return false
    }
    held.append(lock)
    return true
  }

  mutating func release(_ owner: TransactionID) {
    held.removeAll { $0.owner == owner }
    queue.removeAll { $0.owner == owner }
  }

  /// Grants the oldest request that nothing blocks any more, and returns its owner.
  mutating func grantNext() -> TransactionID? {
    guard let place = queue.indices.first(where: { isFree(queue[$0], behind: $0) }) else {
      return nil
    }
    held.append(queue.remove(at: place))
    return held.last?.owner
  }

  /// The edges of the waits-for graph that leave a transaction.
  func blockers(of owner: TransactionID) -> [TransactionID] {
    guard let place = queue.firstIndex(where: { $0.owner == owner }) else { return [] }
    return (held + queue[..<place]).filter(queue[place].conflicts).map(\.owner)
  }

  private func isFree(_ lock: Lock, behind place: Int) -> Bool {
    !held.contains(where: lock.conflicts) && !queue[..<place].contains(where: lock.conflicts)
  }
}
