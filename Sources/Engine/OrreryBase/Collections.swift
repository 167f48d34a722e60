extension RandomAccessCollection {
  /// The index of the first element with a property that all later ones have too, in O(log n).
  ///
  /// It is `endIndex` if none has it. The indices of a range are its numbers, so this also bisects a range.
  @inlinable @inline(__always)
  package func partitioningIndex(where belongsBehind: (Element) -> Bool) -> Index {
    var low: Index = startIndex
    var length: Int = count
    while length > 0 {
      let half: Int = length &>> 1
      let middle: Index = index(low, offsetBy: half)
      if belongsBehind(self[middle]) {
        length = half
      } else {
        low = index(after: middle)
        length &-= half &+ 1
      }
    }
    return low
  }
}

extension Sequence where Element: Hashable {
  /// The first of all equal elements, in their order.
  package var withoutRepeats: [Element] {
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}

extension BidirectionalCollection {
  /// The collection without the elements at its end that have a property.
  @inlinable package func trimmingSuffix(while isTrimmed: (Element) -> Bool) -> SubSequence {
    self[..<(lastIndex { !isTrimmed($0) }.map(index(after:)) ?? startIndex)]
  }

  /// The collection without the elements at either end that have a property.
  @inlinable package func trimming(while isTrimmed: (Element) -> Bool) -> SubSequence {
    drop(while: isTrimmed).trimmingSuffix(while: isTrimmed)
  }
}
