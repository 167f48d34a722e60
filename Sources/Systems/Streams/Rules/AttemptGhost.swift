import Determinism
import LogBroker
import ProtocolKit

/// What the rules know of one execution attempt; those of zombies are judged like the latest.
struct AttemptGhost: Sendable {
  /// An input of a watermark: a partition of a source, or a channel of an operator.
  struct Input: Sendable {
    var watermark: Watermark = .none
    var isIdle: Bool = false
    /// Whether it has resumed behind the other inputs, and is left out until it has caught up.
    var isBehind: Bool = false
  }

  struct Partition: Sendable {
    var input: Input
    var position: UInt64
    var fetched: UInt64 = 0
    var readAt: LocalTime?
  }

  struct Channel: Sendable {
    var elements: ArraySlice<StreamElement> = []
    /// The barrier that was delivered last, if nothing has followed it.
    var barrier: CheckpointID?
  }

  struct Subtask: Sendable {
    var sourceWatermark: Watermark = .none
    var inputs: [Input]
    /// The highest watermark that its inputs have justified in this attempt.
    var justified: Watermark = .none
    var watermark: Watermark = .none
    /// The operator's watermark before the one whose timers fire now.
    var previous: Watermark = .none
    /// How many outputs its sink has taken, and how many of them the log has.
    var taken: Int = 0
    var replicated: Int = 0
  }

  /// What the subtasks had at the barriers of the checkpoint in progress.
  struct Cut: Sendable {
    var id: CheckpointID = .initial
    var positions: SortedMap<Int, UInt64> = SortedMap()
    var watermark: Watermark = .none
    var isFinal: Bool = true
    var snapshots: Int = 0
  }

  let placement: [WorkerID]
  /// The highest watermark of an operator in the checkpoint that it restores.
  let restored: Watermark
  var partitions: [Partition]
  var subtasks: [Subtask]
  private var channels: [Channel]
  var cut: Cut = Cut()
  /// The latest acknowledgement that each worker has sent.
  var acknowledged: SortedMap<NodeID, (id: CheckpointID, state: Snapshot)> = SortedMap()
  /// The number of its latest durable checkpoint, or zero.
  var durable: Int = 0
  var isDraining: Bool = false
  var failed: [NodeID] = []

  init(placement: [WorkerID], partitions: [Partition], restored: Watermark) {
    (self.placement, self.partitions, self.restored) = (placement, partitions, restored)
    let count = placement.count
    subtasks = Array(
      repeating: Subtask(inputs: Array(repeating: Input(), count: count)), count: count)
    channels = Array(repeating: Channel(), count: 2 * count * count)
  }

  var parallelism: Int { placement.count }

  subscript(id: ChannelID) -> Channel {
    _read { yield channels[place(of: id)] }
    _modify { yield &channels[place(of: id)] }
  }

  private func place(of id: ChannelID) -> Int {
    (id.from.vertex.rawValue * parallelism + id.from.index) * parallelism + id.to
  }

  /// The watermark that the partitions of a source allow.
  func allowed(forSource index: Int) -> Watermark {
    stride(from: index, to: partitions.count, by: parallelism).map { partitions[$0].input }.combined
  }
}

extension [AttemptGhost.Input] {
  /// The watermark that these inputs justify.
  var combined: Watermark {
    var (lowest, highest): (Watermark?, Watermark) = (nil, .none)
    for input in self {
      highest = Swift.max(highest, input.watermark)
      guard !input.isIdle, !input.isBehind else { continue }
      lowest = Swift.min(lowest ?? .final, input.watermark)
    }
    return lowest ?? (allSatisfy(\.isIdle) ? highest : .none)
  }
}
