import Synchronization

/// The supervised thread that has lately had most of the processor, sampled in real time and only for reports.
package struct BusyThread: Equatable, Sendable {
  /// The busiest thread is chosen anew after this many samples, about half a second; it needs over a third of them.
  private static let samplesPerVote: Int = 10
  private static let board: Mutex<(samples: [BusyThread?], winner: BusyThread?)> = Mutex(([], nil))

  /// The thread's name, with those of its process and node.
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
