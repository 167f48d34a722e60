/// Distinct elements with numbers in order of arrival, found again by open addressing.
///
/// A dictionary would keep a second copy of each element and hash all of them anew when it grows.
/// Hash values only choose places in the table; the numbers do not depend on them.
public struct Numbering<Element: Hashable & Sendable>: Sendable {
  /// The elements, by their numbers.
  public private(set) var elements: ContiguousArray<Element> = []
  private var table = NumberTable()

  /// Creates a numbering of nothing.
  public init() {}

  /// The element with a number.
  public subscript(number: UInt32) -> Element { elements[Int(number)] }

  /// The number of an element, the next free one if it is new.
  public mutating func number(of element: Element) -> UInt32 {
    let number = table.number(forHash: element.hashValue) { elements[$0] == element }
    if Int(number) == elements.count { elements.append(element) }
    return number
  }
}

/// Numbers by the hash values of their elements: the part that is compiled once for all types.
struct NumberTable {
  private var hashes: ContiguousArray<Int> = []
  /// The number of an element plus one, or zero.
  private var places = ContiguousArray<UInt32>(repeating: 0, count: 16)

  @inline(__always)
  mutating func number(forHash hash: Int, isMeant: (_ number: Int) -> Bool) -> UInt32 {
    var place = hash & (places.count - 1)
    while places[place] != 0 {
      let number = places[place] - 1
      if hashes[Int(number)] == hash && isMeant(Int(number)) { return number }
      place = (place + 1) & (places.count - 1)
    }
    return add(hash, at: place)
  }

  @inline(never)
  private mutating func add(_ hash: Int, at place: Int) -> UInt32 {
    hashes.append(hash)
    places[place] = UInt32(hashes.count)
    if hashes.count * 3 > places.count * 2 { grow() }
    return UInt32(hashes.count - 1)
  }

  private mutating func grow() {
    places = ContiguousArray(repeating: 0, count: places.count * 2)
    for (number, hash) in hashes.enumerated() {
      var place = hash & (places.count - 1)
      while places[place] != 0 { place = (place + 1) & (places.count - 1) }
      places[place] = UInt32(number + 1)
    }
  }
}
