import Determinism
import ProtocolKit

/// What an observer remembers of one mirror: what it was given, what it sent, and its journal.
struct MirrorGhost: Sendable {
  /// What the mirror had when its journal ended at a position.
  struct Mark: Sendable {
    let position: JournalPosition
    let reign: Reign
    let end: UInt64
  }

  /// A request that a master has made a command of.
  struct Waiter: Sendable {
    let client: NodeID
    let request: RequestID
    let number: UInt64
  }

  /// How it ended its last step.
  var status: MirrorStatus?
  var masterlessSince: LocalTime = LocalTime(nanoseconds: 0)
  /// The last heartbeat that it was given of each other mirror.
  var peers: SortedMap<NodeID, (sign: MirrorSign, at: LocalTime)> = SortedMap()
  var waiters: [Waiter] = []
  private(set) var onDisk: Mark?
  /// The last sync of which this process has been told.
  private var synced: JournalPosition = .start
  private var unsynced: DurableGhost<Mark> = DurableGhost()
  /// Where the copy ends that it last recovered, or took over from a master.
  var replacedAt: JournalPosition = .start

  /// What the present step has brought and sent.
  var heard: (message: BrokerMessage, sender: NodeID)?
  var answers: [(client: NodeID, request: RequestID)] = []

  /// How many commands of its present copy are on the disk.
  var durable: UInt64 {
    guard let onDisk, replacedAt <= synced else { return 0 }
    return onDisk.end
  }

  /// The heartbeat that the present step has brought.
  var heardSign: (sign: MirrorSign, sender: NodeID)? {
    guard case (.mirrors(.sign(let sign)), let sender)? = heard else { return nil }
    return (sign, sender)
  }

  /// The update that the present step has brought.
  var heardUpdate: (update: MirrorUpdate, sender: NodeID)? {
    guard case (.mirrors(.update(let update)), let sender)? = heard else { return nil }
    return (update, sender)
  }

  /// What the end of its journal holds.
  var written: Mark? { unsynced.pending.last?.entry ?? onDisk }

  /// Takes note of what a step brings.
  mutating func begin(_ step: MachineStep<BrokerMessage>) {
    heard = nil
    switch step.input {
    case .start:
      let (old, end) = (self, step.journalEnd)
      self = MirrorGhost()
      (unsynced, replacedAt, masterlessSince) = (old.unsynced, end, step.now)
      unsynced.crash(journalEnd: end)
      if let mark = old.onDisk, mark.position <= end { onDisk = mark }
    case .message(let message, let sender):
      heard = (message, sender)
      if case .mirrors(.sign(let sign)) = message { peers[sender] = (sign, step.now) }
    case .synced(let position):
      synced = position
      while let mark = unsynced.takeDurable(through: position) { onDisk = mark }
    case .timer, .fileSynced, .syncFailed, .ofHost: break
    }
  }

  /// Takes note of how it starts; returns what it had written, unless a crash has torn that step.
  mutating func recover(as status: MirrorStatus) -> Mark? {
    defer { write(status, at: replacedAt) }
    self.status = status
    return written?.position == replacedAt ? written : nil
  }

  mutating func write(_ status: MirrorStatus, at position: JournalPosition) {
    unsynced.write(Mark(position: position, reign: status.reign, end: status.end), at: position)
  }

  mutating func note(_ reply: ServiceReply<Queue>, to client: NodeID) {
    guard case .response(let response) = reply.body else { return }
    if case .holds = response { return }
    answers.append((client, reply.id))
  }

  /// The mirrors that it has heard within a span.
  func live(at now: LocalTime, within span: Nanoseconds) -> [(node: NodeID, sign: MirrorSign)] {
    peers.compactMap { now - $1.at <= span ? ($0, $1.sign) : nil }
  }
}
