import Batch
import Determinism
import LogBroker
import ProtocolKit
import Streams

/// The latest result of each window of a stream job.
struct StreamView: Sendable {
  /// The offsets of a result's events let the seam run through a window.
  var events: SortedMap<Cell, [EventRecord.ID]> = SortedMap()
  /// The start of the newest window that has had a result.
  private(set) var newest: Int64?

  /// Returns the cell that has changed.
  mutating func apply(_ record: TopicRecord) -> Cell {
    guard let output = StreamOutput(record), let start = output.window?.lowerBound else {
      preconditionFailure("partition \(record.partition) has only the results of windows")
    }
    let cell = Cell(page: output.key, window: start)
    events[cell] = output.events
    newest = max(newest ?? start, start)
    return cell
  }
}

/// The output of the latest batch job that has been read whole.
struct BatchView: Sendable {
  private(set) var job: UInt64 = 0
  private(set) var counts: SortedMap<Cell, Int> = SortedMap()
  /// The seam: the job has read each input partition below this offset.
  private(set) var ends: [UInt64]
  private var loading: SortedMap<Cell, Int> = SortedMap()

  init(partitions: Int) { ends = Array(repeating: 0, count: partitions) }

  func covers(_ event: EventRecord.ID) -> Bool { event.offset < ends[event.partition] }

  /// Counts and seam change together, at the manifest; returns whether this was one.
  mutating func apply(_ record: TopicRecord) -> Bool {
    switch BatchRecord(record) {
    case .row(_, let row)?: loading[Cell(page: row.key, window: row.group)] = Int(row.value)
    case .manifest(let job, let ends, _)?:
      (self.job, self.ends, counts) = (job, ends, loading)
      loading = SortedMap()
      return true
    case nil: preconditionFailure("only the scheduler writes partition \(record.partition)")
    }
    return false
  }
}

/// What a server answers from; it depends only on the updates and their order, so a replay restores it.
struct Views: Sendable {
  private let architecture: Architecture
  private let defects: PageViewDefects
  private(set) var positions: [LogReader.Position] = Feed.allCases.map { _ in .init() }
  private(set) var live: StreamView = StreamView()
  private(set) var batch: BatchView
  private(set) var reprocessed: StreamView = StreamView()
  private(set) var isSwapped: Bool = false
  /// The merged views, kept up to date so that a query need not go through every window.
  private var counts: SortedMap<Cell, Int> = SortedMap()
  /// The live results of which the batch view has a part.
  private(set) var spanning: SortedMap<Cell, [EventRecord.ID]> = SortedMap()

  init(_ configuration: PageViewConfiguration) {
    (architecture, defects) = (configuration.architecture, configuration.defects)
    batch = BatchView(partitions: configuration.inputCount)
  }

  var answer: Answer {
    Answer(offsets: positions.map(\.offset), isSwapped: isSwapped, counts: counts)
  }

  /// How many events of a stream result count on top of the batch view.
  func added(by events: [EventRecord.ID]) -> Int {
    if defects.contains(.seamDoubleCount) { return events.count }
    if defects.contains(.seamGap), events.contains(where: batch.covers) { return 0 }
    return events.count { !batch.covers($0) }
  }

  mutating func apply(_ update: Update) {
    // The old version's offset stays where it was at the swap.
    if isSwapped, update.feed == .live { return }
    assert(update.next.offset > positions[update.feed.rawValue].offset, "an update applies once")
    positions[update.feed.rawValue] = update.next
    let wasSwapped = isSwapped
    var (changed, hasNewSeam): ([Cell], Bool) = ([], false)
    for record in update.records {
      switch (update.feed, architecture) {
      case (.live, _): changed.append(live.apply(record))
      case (.reprocessed, .lambda): if batch.apply(record) { hasNewSeam = true }
      case (.reprocessed, .kappa): changed.append(reprocessed.apply(record))
      }
    }
    if architecture == .kappa { swapIfCaughtUp() }
    if hasNewSeam || isSwapped != wasSwapped {
      (counts, changed) = (batch.counts, Array((isSwapped ? reprocessed : live).events.keys))
    }
    for cell in changed { merge(cell) }
  }

  /// Counts a cell anew, and drops its stream result if the batch view has all of it.
  private mutating func merge(_ cell: Cell) {
    if live.events[cell]?.allSatisfy(batch.covers) == true { live.events[cell] = nil }
    spanning[cell] = live.events[cell].flatMap { $0.contains(where: batch.covers) ? $0 : nil }
    let (base, events) = (batch.counts[cell], (isSwapped ? reprocessed : live).events[cell])
    counts[cell] = events.map { (base ?? 0) + added(by: $0) } ?? base
  }

  private mutating func swapIfCaughtUp() {
    guard let newest = reprocessed.newest else { return }
    if newest >= live.newest ?? .min || defects.contains(.earlySwap) { isSwapped = true }
    if isSwapped { live.events.removeAll() }
  }
}
