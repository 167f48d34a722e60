import Synchronization

/// The latest results of a costly, deterministic function, which this process keeps for all of its runs.
package final class ProcessCache<Key: Equatable & Sendable, Value: Sendable>: Sendable {
  private let entries: Mutex<[(key: Key, value: Value)]> = Mutex([])

  package init() {}

  /// `make` must not use the same cache.
  package func value(for key: Key, make: () -> Value) -> Value {
    entries.withLock { entries in
      if let known = entries.first(where: { $0.key == key }) { return known.value }
      let value: Value = make()
      // Shrinking makes ever new clusters.
      if entries.count == 32 { entries.removeFirst() }
      entries.append((key, value))
      return value
    }
  }
}
