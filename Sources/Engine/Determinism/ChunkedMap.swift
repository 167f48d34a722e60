import OrreryBase

/// A map in key order for many entries whose keys do not arrive in order.
///
/// An insertion into a `SortedMap` moves every later entry. Here it moves those of one chunk.
public struct ChunkedMap<Key: Comparable & Sendable, Value: Sendable>: Sendable {
  private static var chunkLimit: Int { 256 }

  /// Never empty; every key of a chunk is below those of the next.
  private var chunks: ContiguousArray<SortedMap<Key, Value>> = [SortedMap()]
  /// For each chunk but the first, the lowest key that belongs to it.
  private var bounds: ContiguousArray<Key> = []
  /// The number of entries.
  public private(set) var count: Int = 0

  /// Creates an empty map.
  public init() {}

  /// The value of a key; nil removes it.
  public subscript(key: Key) -> Value? {
    get { chunks[chunk(of: key)][key] }
    _modify {
      let index = chunk(of: key)
      let before = chunks[index].count
      defer { settle(index, from: before) }
      yield &chunks[index][key]
    }
  }

  /// The value of a key, which gets an initial one when it is changed.
  public subscript(key: Key, default initial: @autoclosure () -> Value) -> Value {
    get { self[key] ?? initial() }
    _modify {
      let index = chunk(of: key)
      let before = chunks[index].count
      defer { settle(index, from: before) }
      yield &chunks[index][key, default: initial()]
    }
  }

  /// The values in the order of their keys.
  public var values: some Sequence<Value> { chunks.lazy.flatMap { $0.values } }

  private func chunk(of key: Key) -> Int {
    bounds.partitioningIndex { $0 > key }
  }

  /// Counts what has changed in a chunk, and splits it if it is full.
  private mutating func settle(_ index: Int, from before: Int) {
    count += chunks[index].count - before
    guard chunks[index].count > Self.chunkLimit else { return }
    var halves = (low: SortedMap<Key, Value>(), high: SortedMap<Key, Value>())
    let bound = chunks[index].keys[Self.chunkLimit / 2]
    for (key, value) in chunks[index] {
      if key < bound { halves.low[key] = value } else { halves.high[key] = value }
    }
    chunks[index] = halves.low
    chunks.insert(halves.high, at: index + 1)
    bounds.insert(bound, at: index)
  }
}

extension ChunkedMap: Sequence {
  /// The entries in the order of their keys.
  public func makeIterator() -> some IteratorProtocol<(key: Key, value: Value)> {
    chunks.joined().makeIterator()
  }
}

extension ChunkedMap: CustomReflectable {
  /// The entries, without the chunks.
  public var customMirror: Mirror {
    Mirror(self, unlabeledChildren: Array(self), displayStyle: .collection)
  }
}
