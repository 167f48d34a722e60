import Determinism
import Histories
import ProtocolKit

/// What every client of ledgers needs: questions to the metadata and to bookies, each with a number of its own.
struct LedgerClient: Sendable {
  /// What every client is told.
  struct Configuration: Sendable {
    let workload: LedgerWorkload
    let ledgers: LedgerConfiguration
    let clients: Membership
  }

  let configuration: Configuration
  /// How histories know the client.
  var history: SequentialClient
  private var requests: RequestCounter
  /// All ledgers, as the metadata said last.
  private(set) var known: [Ledger] = []
  /// Where each ledger begins in the log, up to the first that is not closed.
  private var starts: [UInt64] = [0]

  init(id: NodeID, configuration: Configuration, incarnation: Int) {
    self.configuration = configuration
    requests = RequestCounter(incarnation: incarnation)
    history = SequentialClient(
      place: configuration.clients.place(of: id), of: configuration.clients.count,
      incarnation: incarnation)
  }

  /// Where a ledger begins in the log, if all before it are closed.
  func place(of ledger: LedgerID) -> UInt64? {
    let index = min(Int(ledger.number), known.count)
    return index < starts.count ? starts[index] : nil
  }

  /// Asks what ledgers there are, or wants one to be changed.
  mutating func askMetadata(changing change: Ledger? = nil, _ effects: inout Effects<LedgerMessage>)
  {
    var request = MetadataRequest(id: requests.next(), change: change)
    let closed = starts.count - 1
    if configuration.ledgers.readsIncrementally ?? (closed >= LedgerConfiguration.shortList) {
      request.first = LedgerID(UInt64(closed))
    }
    effects.send(.ask(request), to: configuration.ledgers.metadata)
  }

  /// Asks bookies about a ledger.
  mutating func ask(
    _ questions: [(BookieRequest.Body, to: NodeID)], about ledger: LedgerID,
    _ effects: inout Effects<LedgerMessage>
  ) {
    for (body, bookie) in questions {
      let request = BookieRequest(id: requests.next(), ledger: ledger, body: body)
      effects.send(.request(request), to: bookie)
    }
  }

  /// Takes note of what the metadata say; an answer that was overtaken says less than is known.
  mutating func hear(_ reply: MetadataReply) {
    let first = Int(reply.first?.number ?? 0)
    // An answer to an earlier life may begin behind what this one knows.
    guard first < starts.count else { return }
    let isNews =
      first + reply.ledgers.count > known.count
      || zip(reply.ledgers, known[first...]).contains { $0.version > $1.version }
    guard isNews else { return }
    known.replaceSubrange(first..., with: reply.ledgers)
    starts.removeLast(starts.count - first - 1)
    for ledger in reply.ledgers {
      guard let end = ledger.end else { return }
      starts.append(starts[starts.count - 1] + end.number)
    }
  }
}
