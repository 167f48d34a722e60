#if os(Linux)
/// A mutex or rwlock of glibc that is held, recognised by the fields around the word of a futex.
package struct PthreadLock {
  package let address: Int
  package let isMutex: Bool
  /// The real ID of the thread that holds the lock; nil if readers do, whom glibc only counts.
  package let owner: Int32?

  /// Whether a futex wait that expects this value could be a wait for a glibc lock; a robust mutex has its highest bit
  /// set.
  package static func mayAwait(_ value: Int32) -> Bool { value == 2 || value == 3 || value < 0 }

  /// Recognizes the lock around a futex word, if there is one; `fields` reads seven 32-bit words at an address.
  ///
  /// Only rwlocks wait with `FUTEX_WAIT_BITSET`.
  package init?(around word: Int, usesBitset: Bool, fields: (Int) -> [Int32]?) {
    isMutex = !usesBitset
    if isMutex {
      // The lock, the count of a recursive one, the owner, the number of users, and the kind.
      guard let all = fields(word), all[2] > 0, all[3] > 0, (0..<1_024).contains(all[4]),
        all[0] == 2 || all[0] == all[2] | .min
      else { return nil }
      (address, owner) = (word, all[2])
      return
    }
    // The readers above three flags, the writers, the futexes of the phase and of writers, padding, and the writer.
    for start in [word &- 8, word &- 12] {
      guard let all = fields(start), all[0] & 2 != 0, all[2] & ~2 == all[0] & 1, all[3] & ~2 == 1,
        all[4] | all[5] == 0, all[0] & 1 == 1 || all[0] >= 8
      else { continue }
      (address, owner) = (start, all[0] & 1 == 1 ? all[6] : nil)
      return
    }
    return nil
  }
}
#endif
