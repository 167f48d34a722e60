import Determinism
import ProtocolKit

/// What the database and the brokers have committed, against which the application is judged.
struct ShopGhost: RuleKeeper, Sendable {
  struct Stream: Sendable {
    /// Version v is at index v - 1.
    var events: ChunkedLog<ChainedEvent> = []
    /// The fold up to version v is at index v.
    var models: ChunkedLog<StreamModel> = [StreamModel()]
    /// Each client's latest event.
    var latest: SortedMap<NodeID, ShopEvent> = SortedMap()
    var published: Int = 0
    /// Up to where audits since the heal have read it, from the start and without a gap.
    var audited: Int = 0
  }

  struct Replica: Sendable {
    /// What it had after its last event; nil after a crash or the start of a rebuild.
    var shown: (model: ReadModel, keys: [Int64])?
    /// How many erasures were committed when it last began from nothing.
    var erasuresAtRebuild: Int = 0
    /// The records of its journal: how far each has come, and whose data it makes readable.
    var disk: [(position: JournalPosition, versions: StreamVersions?, customers: [Int])] = []
    /// Whether it has crashed and not been seen since.
    var isRecovering: Bool = false
    /// Whether it has just removed records from its journal.
    var hasCompacted: Bool = false
    /// How many queries were sent to it since the heal or its last answer.
    var unanswered: Int = 0
  }

  /// Where durable readable data lies, outside the views.
  enum Place: Hashable, Sendable {
    case row(UInt64)
    case record(offset: UInt64, partition: Int)
  }

  /// What the ghost needs of the settings.
  struct Layout: Sendable {
    let streams: Int
    let snapshotEvery: Int
    let eventPartitions: Int
    var projectors: [(node: NodeID, view: ViewKind)] = []
    var reconcilers: [NodeID] = []
    var hasAuditor: Bool = false
    /// Named in findings, so that stories show what they did.
    var handlers: [NodeID] = []
    var tamperers: [NodeID] = []
  }

  let layout: Layout
  var counts: RuleCounts<ShopRule> = RuleCounts()
  var streams: [Stream]
  /// What was committed at the heal.
  var due: StreamVersions?
  var isAuditorDead: Bool = false
  private(set) var deadNodes: [NodeID] = []

  var commands: ChunkedMap<CommandKey, (command: ShopCommand, event: EventKey?)> = ChunkedMap()
  /// The command that each running client has no answer to.
  var waiting: SortedMap<NodeID, CommandKey> = SortedMap()
  var outbox: SortedMap<EventKey, Bool> = SortedMap()

  var flips: ChunkedMap<EventKey, [[Int64]]> = ChunkedMap()
  /// The events with a corrupt record in the topic, and whether a dead letter is still owed.
  var corrupt: ChunkedMap<EventKey, Bool> = ChunkedMap()

  var replicas: SortedMap<NodeID, Replica> = SortedMap()
  var queries: SortedMap<NodeID, (id: RequestID, floor: StreamVersions)> = SortedMap()
  var reconciled: SortedMap<NodeID, StreamVersions> = SortedMap()

  /// What the tamperer has tried to write, by row key.
  var announced: ChunkedMap<UInt64, [[Int64]]> = ChunkedMap()
  var edits: ChunkedMap<EventKey, [(position: UInt64, differs: Bool)]> = ChunkedMap()
  var flagged: ChunkedMap<EventKey, Bool> = ChunkedMap()

  var keys: ChunkedMap<Int, CustomerKey> = ChunkedMap()
  var scanner: PersonalDataScanner = PersonalDataScanner()
  /// The version of each erased customer's erasure.
  var erasures: ChunkedMap<Int, Int> = ChunkedMap()
  var sightings: ChunkedMap<Int, [Place]> = ChunkedMap()
  var readableRows: ChunkedMap<UInt64, [Int]> = ChunkedMap()

  init(_ layout: Layout) {
    self.layout = layout
    streams = Array(repeating: Stream(), count: layout.streams)
    for (node, _) in layout.projectors { replicas[node] = Replica() }
  }

  var committed: StreamVersions { StreamVersions(values: streams.map(\.events.count)) }

  func event(_ key: EventKey) -> ChainedEvent? {
    guard streams.indices.contains(key.stream),
      streams[key.stream].events.indices.contains(key.version - 1)
    else { return nil }
    return streams[key.stream].events[key.version - 1]
  }

  /// The first event up to some versions that others lack.
  func firstMissing(in versions: StreamVersions?, upTo wanted: StreamVersions) -> EventKey? {
    streams.indices.map { EventKey(stream: $0, version: (versions?[$0] ?? 0) + 1) }
      .first(where: wanted.contains)
  }

  mutating func crash(_ node: NodeID, journalEnd: JournalPosition) {
    waiting[node] = nil
    replicas[node]?.shown = nil
    replicas[node]?.isRecovering = true
    replicas[node]?.erasuresAtRebuild = 0
    replicas[node]?.disk.removeAll { $0.position > journalEnd }
  }

  /// A node that never returns owes nothing at the end, and nobody can purge its disk.
  mutating func observeDeath(of node: NodeID) {
    replicas[node] = nil
    deadNodes.append(node)
  }

  mutating func heal() {
    due = committed
    for node in replicas.keys { replicas[node]?.unanswered = 0 }
  }

  /// Everything that was committed by the heal has gone through the whole pipeline.
  mutating func judgeEnd() throws(InvariantViolation) {
    guard let due else { return }
    let stuck = waiting.values.first
    try require(
      .commandAnswer, that: stuck == nil, otherwise: "a command has no answer long after the heal",
      detail: stuck.map { "\($0) was never answered" } ?? "")
    try judgeTopicEnd(due: due)
    try judgeViewsEnd(due: due)
    try judgeErasedCheckpoints(due: due)
    try judgeCheckpointsEnd(due: due)
    if layout.hasAuditor, !isAuditorDead { try judgeAuditEnd(due: due) }
  }
}
