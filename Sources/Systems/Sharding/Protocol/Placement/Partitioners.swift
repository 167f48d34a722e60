import Determinism

/// How the next map is computed: all that the partitioning schemes differ in, beside the slot of a key.
extension ShardingConfiguration {
  /// The map that every node knows from the start.
  var firstMap: ShardMap {
    let members = Array(0..<(initialGroups ?? groups.count))
    let count = layout.partitioning == .range ? members.count : partitions
    let even = (0..<count).map {
      ShardMap.Partition(start: $0 * SlotSet.capacity / count, owner: $0 % members.count)
    }
    return assigning(ShardMap(members: members, partitions: even))
  }

  /// The successor of a map for other members.
  func map(after map: ShardMap, for members: [Int]) -> ShardMap {
    var next = map
    next.epoch += 1
    next.members = members.sorted()
    return assigning(next)
  }

  /// The successor in which the first oversized range is split at its median; nil if there is none.
  func map(splitting map: ShardMap, filled: SlotSet) -> ShardMap? {
    guard layout.partitioning == .range else { return nil }
    for place in map.partitions.indices {
      let used = map.slots(ofPartition: place) & filled
      guard used.count > splitSize else { continue }
      var next = map
      let upper = ShardMap.Partition(
        start: used.slots[used.count / 2], owner: map.partitions[place].owner)
      next.partitions.insert(upper, at: place + 1)
      return self.map(after: next, for: map.members)
    }
    return nil
  }

  private func assigning(_ map: ShardMap) -> ShardMap {
    var map = map
    switch layout.partitioning {
    case .range, .hash: balance(&map)
    case .consistentHash: map.partitions = ring(of: map.members)
    case .hashModulo:
      map.partitions = (0..<SlotSet.capacity).map {
        ShardMap.Partition(start: $0, owner: map.members[$0 % map.members.count])
      }
    }
    return map
  }

  /// Evens out the numbers of partitions with the fewest moves.
  private func balance(_ map: inout ShardMap) {
    var loads = [Int](repeating: 0, count: groups.count)
    for partition in map.partitions { loads[partition.owner] += 1 }
    while let least = map.members.min(by: { loads[$0] < loads[$1] }),
      let most = map.members.max(by: { loads[$0] < loads[$1] })
    {
      let orphan = map.partitions.firstIndex { !map.members.contains($0.owner) }
      let surplus =
        loads[most] > loads[least] + 1 ? map.partitions.lastIndex { $0.owner == most } : nil
      guard let place = orphan ?? surplus else { return }
      loads[map.partitions[place].owner] -= 1
      loads[least] += 1
      map.partitions[place].owner = least
    }
  }

  /// The positions of a group's virtual nodes on the ring.
  func tokens(of group: Int) -> [UInt64] {
    (0..<virtualNodes).map { Layout.hash(group << 16 | $0, 3) }
  }

  /// A slot belongs to the last token in it or before it, so no group is favoured where tokens collide.
  private func ring(of members: [Int]) -> [ShardMap.Partition] {
    let ring = members.flatMap { member in tokens(of: member).map { ($0, member) } }
    var owners = SortedMap<Int, Int>()
    for (token, member) in ring.sorted(by: <) { owners[Layout.slot(ofHash: token)] = member }
    if owners[0] == nil { owners[0] = owners.values.last }
    return owners.map { ShardMap.Partition(start: $0.key, owner: $0.value) }
  }
}
