import OrreryBase

/// Numbers sorted into numbered groups, packed one group after another.
struct Grouping {
  private let starts: [Int32]
  private let members: [Int32]

  /// Groups the numbers below `count` in O(count + groups); those with a negative group are left out.
  @inline(__always)
  init(count: Int, groups: Int, by group: (Int32) -> Int32) {
    var starts = [Int32](repeating: 0, count: groups + 2)
    for member in 0..<Int32(count) {
      let group = Int(group(member))
      if group >= 0 { starts[group + 2] += 1 }
    }
    for group in 0..<groups { starts[group + 2] += starts[group + 1] }
    var members = [Int32](repeating: 0, count: Int(starts[groups + 1]))
    for member in 0..<Int32(count) {
      let group = Int(group(member))
      guard group >= 0 else { continue }
      members[Int(starts[group + 1])] = member
      starts[group + 1] += 1
    }
    (self.starts, self.members) = (starts, members)
  }

  /// How many members all groups have.
  var count: Int { members.count }

  /// The members of a group in ascending order.
  subscript(group: Int32) -> ArraySlice<Int32> { members[places(of: group)] }

  /// Where the members of a group are, for loops that cannot afford a slice.
  func places(of group: Int32) -> Range<Int> {
    Int(starts[Int(group)])..<Int(starts[Int(group) + 1])
  }

  func member(at place: Int) -> Int32 { members[place] }

  /// The greatest member of a group below a limit, in O(log n).
  func lastMember(of group: Int32, below limit: Int32) -> Int32? {
    let places = places(of: group)
    let low: Int = places.partitioningIndex { members[$0] >= limit }
    return low > places.lowerBound ? members[low - 1] : nil
  }
}
