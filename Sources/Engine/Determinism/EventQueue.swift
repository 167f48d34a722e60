/// The events to come, ordered by instant and then by a keyed tie-break.
///
/// A four-ary heap of 16-byte keys; events themselves stay in a `Slab` and are named by slot.
/// Push and pop are O(log n). The order is total: instant, tie-break, slot.
public struct EventQueue: Sendable {
  /// The instant in the upper half; below it 40 bits of tie-break and 24 bits of slot.
  @usableFromInline var heap: ContiguousArray<UInt128> = []
  /// Whether the first key was taken out already.
  ///
  /// Most events plan another one: its key takes this place, and the heap is put in order but once.
  @usableFromInline var hasGap = false

  /// Creates an empty queue.
  public init() {}

  /// The number of events to come.
  public var count: Int { heap.count - (hasGap ? 1 : 0) }

  /// Whether nothing is to come.
  public var isEmpty: Bool { count == 0 }

  /// The instant of the next event, or nil when nothing is to come.
  public var nextInstant: Instant? {
    let next = hasGap ? heap.dropFirst().prefix(4).min() : heap.first
    return next.map(Self.instant)
  }

  @inlinable @inline(__always)
  static func instant(of key: UInt128) -> Instant {
    Instant(nanosecondsSinceStart: UInt64(truncatingIfNeeded: key >> 64))
  }

  @inlinable @inline(__always)
  static func slot(of key: UInt128) -> Int { Int(truncatingIfNeeded: key & 0xFF_FFFF) }

  /// Adds the event in a slot below 2²⁴; of the tie-break the lower 40 bits count.
  @inlinable @inline(__always)
  public mutating func push(at instant: Instant, tie: UInt64, slot: Int) {
    precondition(slot < 1 << 24, "more than 16 million events in flight")
    let order = tie << 24 | UInt64(truncatingIfNeeded: slot)
    let key = UInt128(instant.nanosecondsSinceStart) << 64 | UInt128(order)
    guard hasGap else {
      heap.append(key)
      heap.withUnsafeMutableBufferPointer { siftUp(key, in: $0) }
      return
    }
    hasGap = false
    heap.withUnsafeMutableBufferPointer { siftDown(key, in: $0) }
  }

  /// Removes the next event, and returns when it happens and where it is stored.
  ///
  /// Nil when nothing is to come, or nothing up to `end`.
  @inlinable @inline(__always)
  public mutating func popFirst(
    notAfter end: Instant = Instant(nanosecondsSinceStart: .max)
  ) -> (instant: Instant, slot: Int)? {
    if hasGap { closeGap() }
    guard let first = heap.first, Self.instant(of: first) <= end else { return nil }
    hasGap = true
    return (Self.instant(of: first), Self.slot(of: first))
  }

  @inlinable
  mutating func closeGap() {
    hasGap = false
    let last = heap.removeLast()
    guard !heap.isEmpty else { return }
    heap.withUnsafeMutableBufferPointer { siftDown(last, in: $0) }
  }
}

@inlinable @inline(__always)
func siftUp(_ key: UInt128, in heap: UnsafeMutableBufferPointer<UInt128>) {
  var hole = heap.count - 1
  while hole > 0 {
    let parent = (hole - 1) >> 2
    guard key < heap[parent] else { break }
    heap[hole] = heap[parent]
    hole = parent
  }
  heap[hole] = key
}

/// The place of the smallest of up to four children; the first of them exists.
@inlinable @inline(__always)
func smallestChild(
  from first: Int, in heap: UnsafeMutableBufferPointer<UInt128>
) -> Int {
  guard first + 3 < heap.count else {
    return (first..<heap.count).min { heap[$0] < heap[$1] } ?? first
  }
  // Which child is the smallest cannot be foretold, so it is chosen without a jump.
  let left = heap[first + 1] < heap[first] ? first + 1 : first
  let right = heap[first + 3] < heap[first + 2] ? first + 3 : first + 2
  return heap[right] < heap[left] ? right : left
}

@inlinable @inline(__always)
func siftDown(_ key: UInt128, in heap: UnsafeMutableBufferPointer<UInt128>) {
  var hole = 0
  while true {
    let first = 4 * hole + 1
    guard first < heap.count else { break }
    let smallest = smallestChild(from: first, in: heap)
    guard heap[smallest] < key else { break }
    heap[hole] = heap[smallest]
    hole = smallest
  }
  heap[hole] = key
}
