import OrreryBase

/// A map that iterates in key order: a sorted array of keys beside an array of values.
///
/// Look-up is O(log n); insertion moves what lies behind it. Meant for up to a few thousand keys,
/// where it is also faster than a hash table, whose order differs from process to process.
public struct SortedMap<Key: Comparable & Sendable, Value: Sendable>: Sendable {
  /// The keys in ascending order.
  public private(set) var keys: ContiguousArray<Key> = []

  /// The values in the order of their keys.
  public private(set) var values: ContiguousArray<Value> = []

  /// Creates an empty map.
  public init() {}

  /// The number of entries.
  public var count: Int { keys.count }

  /// Whether there are no entries.
  public var isEmpty: Bool { keys.isEmpty }

  /// The value of a key; setting nil removes the entry.
  public subscript(key: Key) -> Value? {
    get {
      let position = lowerBound(of: key)
      return isPresent(key, at: position) ? values[position] : nil
    }
    set {
      let position = lowerBound(of: key)
      switch (newValue, isPresent(key, at: position)) {
      case (let value?, true): values[position] = value
      case (let value?, false): insert(value, for: key, at: position)
      case (nil, true): remove(at: position)
      case (nil, false): break
      }
    }
    _modify {
      let position = lowerBound(of: key)
      guard isPresent(key, at: position) else {
        var value: Value?
        defer { if let value { insert(value, for: key, at: position) } }
        yield &value
        return
      }
      // The value leaves the array meanwhile, so that nothing inside it is shared and has to be copied.
      values.swapAt(position, values.count - 1)
      var value = values.popLast()
      defer { putBack(value.take(), at: position) }
      yield &value
    }
  }

  /// The value of a key, changed in place; starts from the default when the key is absent.
  public subscript(key: Key, default initial: @autoclosure () -> Value) -> Value {
    get { self[key] ?? initial() }
    _modify {
      let position = lowerBound(of: key)
      if !isPresent(key, at: position) { insert(initial(), for: key, at: position) }
      yield &values[position]
    }
  }

  /// The value of a key that must be present; it is neither copied nor moved, however large it is.
  public subscript(existing key: Key) -> Value {
    _read { yield values[position(ofExisting: key)] }
    _modify { yield &values[position(ofExisting: key)] }
  }

  /// Whether a key has a value.
  public func contains(key: Key) -> Bool { isPresent(key, at: lowerBound(of: key)) }

  /// The positions in `keys` and `values` of the entries within a range; O(log n).
  public func positions(in range: Range<Key>) -> Range<Int> {
    lowerBound(of: range.lowerBound)..<lowerBound(of: range.upperBound)
  }

  /// Removes every entry.
  public mutating func removeAll() {
    keys.removeAll(keepingCapacity: true)
    values.removeAll(keepingCapacity: true)
  }

  private func position(ofExisting key: Key) -> Int {
    let position = lowerBound(of: key)
    precondition(isPresent(key, at: position), "the key is present")
    return position
  }

  private func isPresent(_ key: Key, at position: Int) -> Bool {
    position < keys.count && keys[position] == key
  }

  private mutating func insert(_ value: Value, for key: Key, at position: Int) {
    // Keys are often numbers that grow, and appending is much cheaper.
    if position == keys.count {
      keys.append(key)
      values.append(value)
    } else {
      keys.insert(key, at: position)
      values.insert(value, at: position)
    }
  }

  private mutating func remove(at position: Int) {
    keys.remove(at: position)
    values.remove(at: position)
  }

  /// Ends a change in place, while which the last value had taken the place of the changed one.
  private mutating func putBack(_ value: Value?, at position: Int) {
    if let value {
      values.append(value)
      values.swapAt(position, values.count - 1)
    } else {
      keys.remove(at: position)
      if position < values.count { values.append(values.remove(at: position)) }
    }
  }

  /// The position of the first key that is not below the given one.
  private func lowerBound(of key: Key) -> Int {
    keys.partitioningIndex { $0 >= key }
  }
}

extension SortedMap: Equatable where Value: Equatable {}

extension SortedMap: Sequence {
  /// Visits the entries in ascending order of their keys.
  public func makeIterator() -> some IteratorProtocol<(key: Key, value: Value)> {
    zip(keys, values).lazy.map { (key: $0, value: $1) }.makeIterator()
  }
}

extension SortedMap: CustomReflectable {
  /// The entries in order.
  public var customMirror: Mirror {
    Mirror(self, unlabeledChildren: Array(self), displayStyle: .collection)
  }
}
