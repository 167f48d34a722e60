import ProtocolKit

extension [GroupAssignment] {
  /// Shares partitions out among members that keep some: none gets two more than another, and each
  /// keeps as much of its own as that allows.
  ///
  /// What changes hands has no owner in this generation: its last owner must give it up first (KIP-429).
  /// Cost: O(partitions squared).
  func sharing(_ partitions: [PartitionID]) -> [GroupAssignment] {
    let fair = partitions.count / count
    // So many members have one more than the others.
    var favoured = partitions.count % count
    var free = partitions
    var shares = map { member in
      let kept = member.partitions.filter { free.contains($0) }
        .prefix(favoured > 0 ? fair + 1 : fair)
      if kept.count > fair { favoured -= 1 }
      free.removeAll { kept.contains($0) }
      return [PartitionID](kept)
    }
    for place in shares.indices {
      let isFavoured = favoured > 0 && shares[place].count <= fair
      if isFavoured { favoured -= 1 }
      let missing = Swift.max(0, (isFavoured ? fair + 1 : fair) - shares[place].count)
      shares[place] += free.prefix(missing)
      free.removeFirst(missing)
    }
    return zip(self, shares).map { member, share in
      let others = filter { $0.member != member.member }.flatMap(\.partitions)
      return GroupAssignment(member.member, owns: share.filter { !others.contains($0) })
    }
  }
}
