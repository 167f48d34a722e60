import Determinism
import ProtocolKit

/// A replica of the register of Attiya, Bar-Noy and Dolev (1995), which serves one request at a time.
///
/// Both reads and writes ask a majority for the latest version and then store one at a majority. Any two majorities
/// meet, so no operation misses one that ended before it began.
struct QuorumReplica: RegisterServer {
  struct Version: Hashable, Sendable, CustomStringConvertible {
    let stamp: Stamp
    let value: Int?

    var description: String { "\(value?.description ?? "nil") at \(stamp)" }
  }

  enum Peer: Hashable, Sendable, CustomStringConvertible {
    case query(request: Int)
    case report(request: Int, Version)
    case store(request: Int, Version)
    case stored(request: Int)

    var description: String {
      switch self {
      case .query: "query"
      case .report(_, let version): "has \(version)"
      case .store(_, let version): "store \(version)"
      case .stored: "stored"
      }
    }
  }

  private enum Phase: Hashable, Sendable {
    case idle
    /// `write` is nil for a read.
    case querying(request: Int, client: NodeID, write: Int?, reports: SortedMap<NodeID, Version>)
    case storing(request: Int, client: NodeID, answer: Message, holders: NodeSet)
  }

  private let id: NodeID
  private let servers: Membership
  /// The known bug compares only rounds, so that two writes can tie.
  private let breaksTies: Bool
  private var version: Version
  private var phase: Phase = .idle

  init(id: NodeID, servers: Membership, hasDefect: Bool) {
    (self.id, self.servers, breaksTies) = (id, servers, !hasDefect)
    version = Version(stamp: Stamp(round: 0, owner: id), value: nil)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    switch message {
    case .write(let request, let value): begin(request, of: sender, write: value, &effects)
    case .read(let request): begin(request, of: sender, write: nil, &effects)
    case .peer(.query(let request)):
      effects.send(.peer(.report(request: request, version)), to: sender)
    case .peer(.report(let request, let version)):
      count(version, from: sender, for: request, &effects)
    case .peer(.store(let request, let version)):
      adopt(version, &effects)
      effects.send(.peer(.stored(request: request)), to: sender)
    case .peer(.stored(let request)): count(holder: sender, for: request, &effects)
    case .written, .value: break
    }
  }

  private func isNewer(_ new: Version, than old: Version) -> Bool {
    breaksTies ? new.stamp > old.stamp : new.stamp.round > old.stamp.round
  }

  private mutating func adopt(_ new: Version, _ effects: inout Effects<Message>) {
    guard isNewer(new, than: version) else { return }
    version = new
    effects.note("\(id) stores \(new.description)")
  }

  private mutating func begin(
    _ request: Int, of client: NodeID, write: Int?, _ effects: inout Effects<Message>
  ) {
    guard phase == .idle else { return }
    phase = .querying(request: request, client: client, write: write, reports: SortedMap())
    for peer in servers.others(than: id) { effects.send(.peer(.query(request: request)), to: peer) }
    count(version, from: id, for: request, &effects)
  }

  private mutating func count(
    _ report: Version, from replica: NodeID, for request: Int, _ effects: inout Effects<Message>
  ) {
    guard case .querying(request, let client, let write, var reports) = phase else { return }
    reports[replica] = report
    phase = .querying(request: request, client: client, write: write, reports: reports)
    guard reports.count == servers.majority else { return }
    let latest: Version = reports.reduce(reports[id] ?? report) {
      isNewer($1.value, than: $0) ? $1.value : $0
    }
    let next: Version =
      write == nil
      ? latest : Version(stamp: Stamp(round: latest.stamp.round + 1, owner: id), value: write)
    let answer: Message =
      write == nil ? .value(request: request, next.value) : .written(request: request)
    phase = .storing(request: request, client: client, answer: answer, holders: NodeSet())
    for peer in servers.others(than: id) {
      effects.send(.peer(.store(request: request, next)), to: peer)
    }
    adopt(next, &effects)
    count(holder: id, for: request, &effects)
  }

  private mutating func count(holder: NodeID, for request: Int, _ effects: inout Effects<Message>) {
    guard case .storing(request, let client, let answer, var holders) = phase else { return }
    holders.insert(holder)
    phase = .storing(request: request, client: client, answer: answer, holders: holders)
    guard holders.count == servers.majority else { return }
    effects.send(answer, to: client)
    phase = .idle
  }
}
