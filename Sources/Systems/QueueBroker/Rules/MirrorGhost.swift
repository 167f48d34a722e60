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
  /// From the last one that is synced on.
  var marks: [Mark] = []
  var synced: JournalPosition = .start
  /// Where the copy ends that it last took over from a master.
  var replacedAt: JournalPosition = .start

  /// What the present step has brought and sent.
  var heard: (message: BrokerMessage, sender: NodeID)?
  var sign: MirrorSign?
  var answers: [(client: NodeID, request: RequestID)] = []

  /// How many commands of its present copy are on the disk.
  var durable: UInt64 {
    guard let mark = marks.first, mark.position <= synced, replacedAt <= synced else { return 0 }
    return mark.end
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

  mutating func sends(_ message: BrokerMessage, to recipient: NodeID) {
    if case .mirrors(.sign(let sign)) = message { self.sign = sign }
    guard case .reply(let reply) = message, case .response(let response) = reply.body else {
      return
    }
    if case .holds = response { return }
    answers.append((recipient, reply.id))
  }

  mutating func sync(through position: JournalPosition) {
    synced = position
    while marks.count > 1, marks[1].position <= position { marks.removeFirst() }
  }

  /// The mirrors that it has heard within a span.
  func live(at now: LocalTime, within span: Nanoseconds) -> [(node: NodeID, sign: MirrorSign)] {
    peers.compactMap { now - $1.at <= span ? ($0, $1.sign) : nil }
  }
}
