import Determinism
import ProtocolKit
import Workloads

/// What servers and clients of a leaderless database send each other.
enum DynamoMessage: DatabaseMessage {
  /// What servers tell the rules.
  typealias Observation = ReplicaDeed

  /// A client asks any server it likes.
  case request(DatabaseRequest<CausalToken>)
  /// The coordinator answers the client.
  case reply(DatabaseReply<CausalToken>)
  /// A server that is no replica of the key lets one coordinate a write.
  case passedOn(DatabaseRequest<CausalToken>, client: NodeID)
  /// A coordinator asks what a replica holds.
  case fetch(RequestID, key: UInt64)
  /// The replica's answer.
  case held(RequestID, Cell)
  /// A coordinator wants a cell to be taken in: by a replica, or by a stand-in for one.
  case store(RequestID, KeyedCell, replica: NodeID?)
  /// It is on the disk; from release 2 on with the latest time that the replica knows.
  case stored(RequestID, latest: HybridTime?)
  /// A stand-in gives a replica what it missed.
  case handoff(KeyedCell)
  /// The replica has it on its disk.
  case handedOff(KeyedCell)
  /// Digests of branches of the tree over the keys that both have: those that differ are looked into.
  case compare([BranchDigest])
  /// All that one of two replicas holds in a leaf that differs; the other side answers once.
  case exchange(leaf: UInt64, [KeyedCell], isAnswer: Bool)
  /// A server that wants to forget a deletion asks all servers whether anything older is left.
  case survey(KeyedCell)
  /// Nothing older is left here, and this deletion is on the disk if the key is kept here.
  case surveyed(KeyedCell)
  /// Nothing older is left anywhere: the deletion can go.
  case forget(KeyedCell)
  /// The server that leads a change of the ring wants all servers at this stage.
  case enter(RingStage)
  /// Nothing here works at an earlier stage any more.
  case entered(RingStage)
  /// A proposer opens a ballot about a key, or proposes something in it.
  case ballot(BallotQuestion)
  /// The acceptor's answer.
  case ballotAnswer(BallotAnswer)

  /// The reply in this message, if it is one.
  var asReply: DatabaseReply<CausalToken>? {
    if case .reply(let reply) = self { reply } else { nil }
  }
}

/// A cell with its key.
struct KeyedCell: Equatable, Sendable {
  /// The key.
  let key: UInt64
  /// What is held under it.
  let cell: Cell
}

extension KeyedCell: Visitable, CustomStringConvertible {
  /// Shows both.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, cell)
  }

  /// What the key holds.
  var description: String { "k\(key): \(cell)" }
}

extension DynamoMessage: Visitable {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let request): visitor.visit(case: 1, request)
    case .reply(let reply): visitor.visit(case: 2, reply)
    case .passedOn(let request, let client):
      visitor.visit(case: 3, request)
      visitor.visit(client)
    case .fetch(let id, let key):
      visitor.visit(case: 4, id)
      visitor.visit(key)
    case .held(let id, let cell):
      visitor.visit(case: 5, id)
      visitor.visit(cell)
    case .store(let id, let keyed, let replica):
      visitor.visit(case: 6, id)
      visitor.visit(keyed, replica)
    case .stored(let id, let latest):
      visitor.visit(case: 7, id)
      if let latest { visitor.visit(latest) }
    case .handoff(let keyed): visitor.visit(case: 8, keyed)
    case .handedOff(let keyed): visitor.visit(case: 9, keyed)
    case .compare(let digests): visitor.visit(case: 10, digests)
    case .exchange(let leaf, let cells, let isAnswer):
      visitor.visit(case: 11, leaf)
      visitor.visit(cells, isAnswer)
    case .survey(let keyed): visitor.visit(case: 12, keyed)
    case .surveyed(let keyed): visitor.visit(case: 13, keyed)
    case .forget(let keyed): visitor.visit(case: 14, keyed)
    case .enter(let stage): visitor.visit(case: 15, stage.rawValue)
    case .entered(let stage): visitor.visit(case: 16, stage.rawValue)
    case .ballot(let question): visitor.visit(case: 17, question)
    case .ballotAnswer(let answer): visitor.visit(case: 18, answer)
    }
  }
}

extension DynamoMessage: CustomStringConvertible {
  /// The message in words.
  var description: String {
    switch self {
    case .request(let request): "\(request)"
    case .reply(let reply): "\(reply)"
    case .passedOn(let request, let client): "\(request), for \(client)"
    case .fetch(_, let key): "read k\(key)"
    case .held(_, let cell): "read result: \(cell)"
    case .store(_, let keyed, nil): "store \(keyed)"
    case .store(_, let keyed, let replica?): "store a hint for \(replica), \(keyed)"
    case .stored: "write ack"
    case .handoff(let keyed): "hinted handoff of \(keyed)"
    case .handedOff(let keyed): "handoff ack for \(keyed)"
    case .compare(let digests):
      "anti-entropy: \(digests.count, of: "Merkle tree hash", plural: "Merkle tree hashes")"
    case .exchange(let leaf, let cells, _):
      "anti-entropy: \(cells.isEmpty ? "leaf \(leaf) is empty" : Sentence.list(cells.map(\.description)))"
    case .survey(let keyed): "may the tombstone of k\(keyed.key) be purged?"
    case .surveyed(let keyed): "the tombstone of k\(keyed.key) may be purged"
    case .forget(let keyed): "purge the tombstone of k\(keyed.key)"
    case .enter(let stage): "ring change: enter stage \(stage)"
    case .entered(let stage): "ring change: entered stage \(stage)"
    case .ballot(let question): "\(question)"
    case .ballotAnswer(let answer): "\(answer)"
    }
  }
}

/// What a server did that its rules must know.
enum ReplicaDeed: Sendable {
  /// A coordinator made a version for a user who had seen others.
  case wrote(key: UInt64, Version, seen: VersionVector)
  /// A replica holds this under a key from now on; its journal has it up to this place.
  case kept(KeyedCell, until: JournalPosition)
  /// A stand-in keeps this for a replica from now on.
  case standsIn(for: NodeID, KeyedCell, until: JournalPosition)
  /// A replica has forgotten a deletion.
  case forgot(KeyedCell)
  /// A replica has purged a tombstone by age; its journal says so up to `until`.
  case purged(KeyedCell, until: JournalPosition)
  /// A server that has left the ring, or part of it, has dropped a key.
  case released(key: UInt64)
  /// A server is at this stage of a change of the ring from now on.
  case entered(RingStage)
  /// A coordinator told a user that a version is written, on so many disks.
  case acknowledged(key: UInt64, Version, copies: Int)
  /// A replica promised or accepted a ballot about a key, where it remembered to have promised another one.
  case voted(key: UInt64, Acceptor, remembering: HybridTime?, until: JournalPosition)
  /// Replicas agreed in a ballot on what a key holds, after what it held before.
  case agreed(key: UInt64, HybridTime, from: Version?, to: Version?)
  /// A server changed its store; the journal has the change up to this place.
  case recorded(ReplicaStore.Change, until: JournalPosition)
  /// A coordinator gave a write its time, knowing of these earlier times.
  case timed(HybridTime, after: [HybridTime?])
  /// A server answers a survey: nothing older than this tombstone is left there.
  case confirms(KeyedCell, to: NodeID)
  /// A coordinator spreads a cell for a request with this deadline.
  case spreads(KeyedCell, deadline: LocalTime)
  /// A coordinator has received a client's read.
  case beginsRead(key: UInt64, client: NodeID, RequestID)
  /// It has answered that read with a cell.
  case endsRead(Cell, client: NodeID, RequestID)
  /// A coordinator answered a read that waits for so many copies.
  case returned(KeyedCell, copies: Int)
  /// The quorum of that read had only stand-ins.
  case readWithoutReplica
  /// A stand-in has given back, or given up, what it kept for a replica.
  case dropsHint(ReplicaStore.HintID, ReplicaStore.Hint)
}
