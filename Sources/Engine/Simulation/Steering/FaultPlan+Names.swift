extension FaultPlan {
  /// What stands for an entry in the digest and in ties.
  ///
  /// Neither a nemesis nor a test renames the other's entries, so a script can stand for the nemesis.
  func name(ofEntry number: Int) -> Int {
    guard !asked.isEmpty else { return number }
    let earlier: Int = asked.firstIndex { $0 >= number } ?? asked.count
    return asked.dropFirst(earlier).first == number ? (1 << 30) + earlier : number - earlier
  }
}
