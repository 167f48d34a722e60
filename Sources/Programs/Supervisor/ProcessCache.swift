import Synchronization

/// A bounded cache for the results of a costly, deterministic function, shared by all simulation runs in this process.
package final class ProcessCache<Key: Equatable & Sendable, Value: Sendable>: Sendable {
  /// How many results are kept.
  ///
  /// Without a bound, minimizing a failing scenario would fill the memory, since it tries ever new clusters.
  private static var capacity: Int { 32 }

  private let entries: Mutex<[(key: Key, value: Value)]> = Mutex([])

  package init() {}

  /// Returns the cached value for a key, or stores and returns that of `make`, which must not use the same cache.
  package func value(for key: Key, make: () -> Value) -> Value {
    entries.withLock { entries in
      if let known = entries.first(where: { $0.key == key }) { return known.value }
      let value: Value = make()

      if entries.count == Self.capacity { entries.removeFirst() }
      entries.append((key, value))
      return value
    }
  }
}
