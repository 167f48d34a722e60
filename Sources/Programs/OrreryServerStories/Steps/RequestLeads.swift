import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Reporting

/// Selects the requests that may explain a failed test or a hang, which have no written number to follow.
///
/// It concludes nothing: a write that was sent twice shows as two steps, each with the line that has sent it.
struct RequestLeads {
  /// How many statements of a transaction are taken, with its commit.
  private static let mostStatements: Int = 4
  /// How many requests are taken that a server has made for a request of its caller.
  private static let mostWork: Int = 6
  /// How many different requests are taken from the last ones of a failing node, and among how many.
  private static let (mostLast, mostExamined): (Int, Int) = (3, 200)
  /// Two writes of a record show that it was stored twice.
  private static let mostStores: Int = 2
  /// For how many failing nodes the last requests are taken.
  private static let mostNodes: Int = 2

  /// The few that a reader should see first.
  private(set) var main: [CapturedMessage] = []
  private(set) var others: [CapturedMessage] = []
  private let story: ServerStory

  private var run: CapturedRun { story.run }

  init(in story: ServerStory) {
    self.story = story
    let property: String? = run.record.outcome.finding?.property
    guard story.failure.isLiveness || property == Finding.testProperty else {
      if story.calls.isEmpty { takeLastRequests() }
      return
    }
    if let record = story.consumedRecord { follow(record) }
    let start: Moment = story.named.first?.moment ?? .boot
    if let found = RepeatedWrite.all(in: story).first(where: { start < $0.writes[1].sent }) {
      (main, others) = (main + found.writes, others + found.tries + found.work)
    }
    let mentioned: [FailedExchange] = (story.clue?.requests ?? []).compactMap {
      FailedExchange($0, in: run)
    }
    for exchange in [story.struckExchange, mentioned.first].compactMap(\.self) { follow(exchange) }
    let waits: LockWaits = LockWaits(in: story)
    (main, others) = (main + waits.chain, others + waits.followUp)
    if story.failure.isLiveness { run.requests.indices.forEach { takeLostSubscription(of: $0) } }
    if story.failure.isLiveness || story.clue == nil && story.failure.nodes.allSatisfy(run.isServer)
    {
      takeLastRequests()
    }
  }

  /// Takes a request that went wrong with its transaction, what its sender sent next, and the call that this served.
  private mutating func follow(_ exchange: FailedExchange) {
    let (node, server): (Int, Int) = (exchange.flow.key.client, exchange.flow.key.server)
    let later: [CapturedMessage] = run.requests[node].filter {
      exchange.moment < $0.sent && $0.sent <= story.end
        && run.role(of: $0.recipient) == run.role(of: server)
    }
    let served: CapturedMessage? = run.capture.messages.last {
      $0.isRequest && $0.recipient == node && $0.received ?? run.end <= exchange.moment
        && exchange.moment <= $0.reply?.sent ?? run.end
    }
    others += later.prefix(1) + [served].compactMap(\.self)
    guard let failed = exchange.request else { return }
    let again: CapturedMessage? = later.first { $0.text == failed.text }
    let tries: [CapturedMessage] = [failed, again].compactMap(\.self)
    main += tries + (again == nil ? [served].compactMap(\.self) : [])
    others += tries.filter(\.isCommit).flatMap(statements)
    guard again != nil, let start = failed.received, let number = failed.lastNumber else { return }
    others += run.requests[failed.recipient].lazy.filter {
      start < $0.sent && $0.role == .ordinary
        && ArraySlice($0.text.utf8).index(ofNumber: number) != nil
    }.prefix(Self.mostWork)
  }

  /// The last requests of the transaction that a commit ends.
  private func statements(before commit: CapturedMessage) -> [CapturedMessage] {
    Array(
      run.requests[commit.sender].filter { $0.flow == commit.flow && $0.sent < commit.sent }
        .reversed().prefix { !$0.beginsTransaction && !$0.isCommit }.prefix(Self.mostStatements - 1)
    )
  }

  /// Takes the fetches and the writes of a Kafka record, with the offset commits and the rebalances around them.
  private mutating func follow(_ record: ConsumedRecord) {
    let stored: [ConsumedRecord.Write] = record.effectiveWrites.grouped(
      by: \.write.delivery.sent.serial
    ).prefix(Self.mostStores).map(\.[0].write)
    var commits: [CapturedMessage] = []
    for delivery in [record.deliveries.first, record.deliveries.last].compactMap(\.self)
      + stored.map(\.delivery)
    {
      let (consumer, fetched): (Int, Moment) = (delivery.recipient, delivery.sent)
      let write: ConsumedRecord.Write? = record.writes.first { $0.delivery === delivery }
      let death: Moment? = run.capture.states.first {
        $0.node == consumer && $0.state == .down && fetched < $0.moment
      }?.moment
      let own: [CapturedMessage] = run.requests[consumer].filter {
        $0.operation == "OffsetCommit" && fetched < $0.sent && $0.sent < death ?? story.end
      }
      // Earlier commits may be for earlier records of the same fetch.
      let turn: Moment = write?.request.sent ?? death ?? .boot
      commits += [own.last { $0.sent < turn }, own.first { turn < $0.sent }].compactMap(\.self)
      let joined: CapturedMessage? = run.requests[consumer].last {
        ["SyncGroup", "ConsumerGroupHeartbeat"].contains($0.operation ?? "") && $0.sent < fetched
      }
      others += [delivery.request, write?.request, write?.completion, joined].compactMap(\.self)
    }
    let resumption: CapturedMessage? = run.capture.messages.first {
      $0.operation == "OffsetFetch" && $0.isRequest && record.deliveries[0].sent < $0.sent
    }
    main +=
      stored.isEmpty
      ? [record.deliveries.last?.request, commits.first].compactMap(\.self) : stored.map(\.request)
    others += commits + [resumption].compactMap(\.self)
  }

  /// Takes a node's last subscription if that connection has ended, and how the next connection began.
  private mutating func takeLostSubscription(of node: Int) {
    guard
      let last = run.requests[node].last(where: {
        $0.sent < story.end && $0.meaning.effect == .subscribes
      }),
      let close = run.capture.flows[last.flow].history.end?.moment
    else { return }
    main.append(last)
    others += run.requests[node].filter { close < $0.sent && $0.recipient == last.recipient }
      .prefix(1)
  }

  private mutating func takeLastRequests() {
    for node in story.failure.nodes.prefix(Self.mostNodes) {
      let end: Moment = story.failure.waits.first?.survey.moment ?? story.end
      others += run.requests[node].filter { $0.sent < end && $0.role == .ordinary }
        .suffix(Self.mostExamined).reversed().grouped { "\($0.shape) \($0.reply?.shape ?? "")" }
        .prefix(Self.mostLast).map { $0[0] }
    }
  }
}
