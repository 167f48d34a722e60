import Synchronization

/// The supervised thread that has lately had most of the processor, sampled in real time and only for reports.
package struct BusyThread: Equatable, Sendable {
  /// How many samples are collected before the busiest thread is chosen anew, about half a second's worth.
  ///
  /// A thread needs over a third of the samples to be chosen.
  private static let samplesPerVote: Int = 10
  private static let board: Mutex<(samples: [BusyThread?], winner: BusyThread?)> = Mutex(([], nil))

  /// The thread's name, with those of its process, its node and the test that is running.
  package let description: String
  /// Whether the thread's program has not been idle since the previous sample.
  let isRestless: Bool

  package static var latest: BusyThread? { board.withLock { $0.winner } }

  /// Adds a sample: the thread that runs at this moment, or nil if none does.
  static func add(sample: BusyThread?) {
    board.withLock { board in
      board.samples.append(sample)
      guard board.samples.count == samplesPerVote else { return }
      let seen: [BusyThread] = board.samples.compactMap(\.self)
      let winner: BusyThread? = seen.first { thread in
        3 * seen.count(where: { $0 == thread }) > samplesPerVote
      }
      board = ([], winner)
    }
  }
}
