import ProtocolKit

/// The number of an interned value: a machine, a letter, a local state, a ghost, a history or a step.
typealias ID = UInt32

/// All that belongs to one node: its machine, and what surrounds it.
struct LocalState: Hashable, Sendable {
  let node: NodeID
  /// Nil before the first start, and after a crash.
  var machine: ID?
  /// The raw values of the timers that are set, in ascending order.
  var timers: [UInt64] = []
  var journal: UntimedJournal = UntimedJournal()
  var incarnation: Int = 0
  var operationCount: Int = 0

  /// The position of its next operation.
  ///
  /// Each node numbers its own. Positions in the common history would tell states apart by the order of concurrent
  /// invocations, since clients keep them.
  var nextOperation: Int { (node.denseIndex << 32) + operationCount }

  /// Ends the process, if there is one.
  mutating func crash() {
    if machine != nil { incarnation += 1 }
    (machine, timers) = (nil, [])
    journal.forgetSyncs()
  }

  /// Carries out what a handler has asked for besides messages.
  mutating func carryOut(_ requests: Requests) {
    for request in requests.journal { journal.carryOut(request) }
    for request in requests.timers {
      timers.removeAll { $0 == request.timer }
      if request.delay != nil { timers.append(request.timer) }
    }
    timers.sort()
    for case .invoke in requests.clientEvents { operationCount += 1 }
  }
}

/// A journal as the simulator has it: one sync at a time, and the next covers all that was asked for meanwhile.
struct UntimedJournal: Hashable, Sendable {
  private var records: [[UInt8]] = []
  /// How many records at the front were forgotten.
  private var compacted: UInt64 = 0
  private var isSyncWanted: Bool = false
  private(set) var synced: JournalPosition = .start
  /// What the sync under way will make durable.
  private(set) var syncUnderWay: JournalPosition?

  var end: JournalPosition { JournalPosition(compacted + UInt64(records.count)) }

  /// How many records a loss of power could take.
  var unsyncedCount: Int { Int(end.count - max(synced.count, compacted)) }

  var survivors: [Recovery.Record] {
    zip((compacted + 1)..., records).map {
      Recovery.Record(position: JournalPosition($0), bytes: $1)
    }
  }

  mutating func carryOut(_ request: JournalRequest) {
    switch request {
    case .append(let bytes): records.append(bytes)
    case .sync where syncUnderWay == nil: syncUnderWay = end
    case .sync: isSyncWanted = true
    case .truncate(let position):
      records = Array(records.prefix(Int(clamping: max(position.count, compacted) - compacted)))
      (synced, syncUnderWay) = (min(synced, end), syncUnderWay.map { min($0, end) })
    case .compact(let position):
      let dropped: UInt64 = max(min(position, end).count, compacted) - compacted
      records.removeFirst(Int(dropped))
      compacted += dropped
    }
  }

  mutating func finishSync() {
    synced = max(synced, syncUnderWay ?? synced)
    (syncUnderWay, isSyncWanted) = (isSyncWanted ? end : nil, false)
  }

  mutating func forgetSyncs() { (syncUnderWay, isSyncWanted) = (nil, false) }

  /// Loses the last records; those that are left have reached the disk.
  mutating func losePower(taking count: Int) {
    records.removeLast(count)
    synced = end
  }
}

/// A message in the network.
struct Letter: Hashable, Sendable {
  let sender: NodeID
  let recipient: NodeID
  let message: ID

  var link: UInt32 { UInt32(sender.index) << 16 | UInt32(recipient.index) }
}

/// Something that happens to one node.
struct Input: Hashable {
  enum Kind: UInt8 { case start, letter, timer, sync, crash, powerLoss }

  let kind: Kind
  /// The letter, the place of the timer among those that are set, or the number of records lost.
  var number: UInt32 = 0

  var code: UInt32 { number << 3 | UInt32(kind.rawValue) }
}

/// What a handler is called with.
enum Call {
  case start
  case message(Letter)
  case timer(UInt64)
  case synced(JournalPosition)
}

/// Why a search ends before it has visited every state.
indirect enum Halt: Error {
  /// A rule or a closure is broken, by a step or by a state at rest.
  case violation(InvariantViolation, isAtRest: Bool)
  /// The judge rejects a history.
  case history
  /// The search cannot or may not go on, which says nothing against the model.
  case inconclusive(String)
}
