/// Storage with stable slots: values stay where they were put until they are taken out.
///
/// Insert and take are O(1); slots of taken values are used again, last freed first.
public struct Slab<Element: Sendable>: Sendable {
  private struct Slot: Sendable {
    var element: Element?
    /// The slot that was freed before this one; negative if there is none, or while this is in use.
    var nextFree: Int32 = -1

    @inline(__always)
    mutating func fill(_ element: consuming Element) -> Int32 {
      self.element = element
      return nextFree
    }

    @inline(__always)
    mutating func empty(before free: Int32) -> Element? {
      nextFree = free
      return element.take()
    }
  }

  private var slots: ContiguousArray<Slot> = []
  private var firstFree: Int32 = -1

  /// The number of values stored.
  public private(set) var count = 0

  /// Creates an empty slab.
  public init() {}

  /// Stores a value and returns its slot.
  @inline(__always)
  public mutating func insert(_ element: consuming Element) -> Int {
    count += 1
    guard firstFree >= 0 else {
      slots.append(Slot(element: element))
      return slots.count - 1
    }
    let slot = Int(firstFree)
    firstFree = slots[slot].fill(element)
    return slot
  }

  /// Removes and returns the value in a slot; an empty slot traps.
  @inline(__always)
  public mutating func take(_ slot: Int) -> Element {
    guard let element = slots[slot].empty(before: firstFree) else {
      preconditionFailure("nothing is stored in this slot")
    }
    firstFree = Int32(truncatingIfNeeded: slot)
    count -= 1
    return element
  }

  /// The value in a slot, or nil when the slot is empty.
  public subscript(_ slot: Int) -> Element? { slots[slot].element }
}
