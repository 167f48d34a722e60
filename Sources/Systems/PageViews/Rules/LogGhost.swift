import Batch
import Determinism
import LogBroker
import ProtocolKit
import Streams

/// The events and the committed outputs, as the brokers have replicated them; retention deletes nothing here.
struct LogGhost: Sendable {
  struct Event: Sendable {
    let id: EventRecord.ID
    let value: Int64
    let loggedAt: Instant
    /// Whether an answer has counted it.
    var isServed: Bool = false
  }

  /// A record of a feed; the rows of a batch job are left out, since its manifest says what they must be.
  enum Output: Sendable {
    case result(Cell, [EventRecord.ID])
    case manifest(ends: [UInt64])
  }

  private let configuration: PageViewConfiguration
  private var records: VisibleRecords
  var events: SortedMap<Cell, [Event]> = SortedMap()
  /// By feed and offset.
  private(set) var outputs: [SortedMap<UInt64, Output>] = Feed.allCases.map { _ in SortedMap() }
  /// By feed: the events in its late output, and the newest window with a result.
  private(set) var late: [SortedMap<EventRecord.ID, Bool>] = Feed.allCases.map { _ in SortedMap() }
  private(set) var newest: [Int64] = Feed.allCases.map { _ in .min }
  /// How many events the published batch jobs have read.
  private(set) var batchReads: Int = 0

  init(_ configuration: PageViewConfiguration) {
    (self.configuration, records) = (configuration, VisibleRecords(of: configuration.log))
  }

  mutating func observe(_ deed: ReplicatedLog.Message.Observation, by node: NodeID, at now: Instant)
  {
    for (fate, offset, record) in records.observe(deed, by: node) where fate == .visible {
      let place = record.partition - configuration.inputCount
      if place < 0 {
        add(EventRecord(record, at: offset), at: now)
      } else if place / 2 == Feed.live.rawValue || configuration.architecture == .kappa {
        if let output = StreamOutput(record) { add(output, at: offset, to: place / 2) }
      } else if case .manifest(_, let ends, _)? = BatchRecord(record) {
        outputs[Feed.reprocessed.rawValue][offset] = .manifest(ends: ends)
        batchReads += Int(ends.reduce(0, +))
      }
    }
  }

  mutating func add(_ event: EventRecord, at now: Instant) {
    let size = configuration.windowMilliseconds
    let cell = Cell(page: event.key, window: event.time - (event.time % size + size) % size)
    events[cell, default: []].append(Event(id: event.id, value: event.value, loggedAt: now))
  }

  private mutating func add(_ output: StreamOutput, at offset: UInt64, to feed: Int) {
    guard let start = output.window?.lowerBound else { return late[feed][output.events[0]] = true }
    add(output.events, of: Cell(page: output.key, window: start), at: offset, to: feed)
  }

  mutating func add(_ result: [EventRecord.ID], of cell: Cell, at offset: UInt64, to feed: Int) {
    outputs[feed][offset] = .result(cell, result)
    newest[feed] = max(newest[feed], cell.window)
  }
}

/// What the outputs hold below the offsets of a server's latest answer.
struct OutputPrefix: Sendable {
  private(set) var offsets: [UInt64] = Feed.allCases.map { _ in 0 }
  /// By feed: the events of each window's latest result.
  private(set) var results: [SortedMap<Cell, [EventRecord.ID]>] = Feed.allCases.map { _ in .init() }
  /// The input of the latest batch job; empty before the first.
  private(set) var ends: [UInt64] = []

  func isInBatch(_ id: EventRecord.ID) -> Bool { !ends.isEmpty && id.offset < ends[id.partition] }

  func newest(of feed: Feed) -> Int64 { results[feed.rawValue].keys.last?.window ?? .min }

  /// Returns the cells with a new result; nil if a batch job may have changed any.
  mutating func extend(to next: [UInt64], in log: LogGhost) -> [Cell]? {
    var changed: [Cell]? = []
    for (feed, outputs) in log.outputs.enumerated() {
      for place in outputs.positions(in: offsets[feed]..<next[feed]) {
        switch outputs.values[place] {
        case .result(let cell, let events):
          results[feed][cell] = events
          changed?.append(cell)
        case .manifest(let ends): (self.ends, changed) = (ends, nil)
        }
      }
    }
    offsets = next
    return changed
  }
}
