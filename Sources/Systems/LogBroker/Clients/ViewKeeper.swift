import Determinism
import Histories
import ProtocolKit

/// A client that knows the last value of every key by reading all partitions from their beginning, and then
/// does so again: caches and indexes are made like this.
///
/// A deletion outlives what it deletes only for so long, and on each broker by itself. So a client that takes longer,
/// or goes on with another broker, begins the partition again.
struct ViewKeeper: StateMachine {
  typealias Message = LogMessage
  typealias Configuration = ProducerClient.Configuration

  enum Timer: UInt64, Sendable {
    /// The next view.
    case think = 1
    /// Time to ask again.
    case retry
  }

  /// What it knows of a partition so far.
  private struct Draft: Sendable {
    var reader: PartitionReader
    var view = LogView()
    /// Who tells it, and since when.
    var source: (broker: NodeID, since: LocalTime)?
    /// Where the partition ended when it began.
    var goal: Offset?

    var isDone: Bool { goal.map { reader.position >= $0 } ?? false }
  }

  private let configuration: Configuration
  private var client: SequentialClient
  private var requests: RequestCounter
  private var drafts: [Draft] = []

  private var workload: LogWorkload { configuration.workload }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.configuration = configuration
    let place = configuration.clients.place(of: id)
    client = SequentialClient(
      place: place, of: configuration.clients.count, incarnation: recovery.incarnation)
    requests = RequestCounter(incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) { think(&effects) }

  private func think(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.think, between: workload.thinkShortest, and: workload.thinkLongest)
  }

  private func draft(of partition: PartitionID) -> Draft {
    Draft(
      reader: PartitionReader(
        of: partition, isolation: .committed,
        asking: configuration.brokers.wrapping(partition.place)))
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    if timer == .think {
      drafts = configuration.partitions.map { draft(of: $0) }
      client.invoke(Self.viewing, key: .none, &effects)
    }
    ask(&effects)
  }

  private mutating func ask(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.retry, after: configuration.backoff.betweenFetches)
    let patience: Nanoseconds = configuration.backoff.patience(workload.timeout)
    for place in drafts.indices where !drafts[place].isDone {
      drafts[place].reader.ask(
        as: requests.next(), patience: patience, failover: configuration.failover, &effects)
    }
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    guard client.isBusy, case .fetched(let reply) = message,
      let place = drafts.firstIndex(where: { $0.reader.partition == reply.partition }),
      let items = drafts[place].reader.hear(reply, among: configuration.brokers, &effects)
    else { return }
    guard case .batches = reply.content else { return }
    let source = drafts[place].source ?? (sender, effects.now)
    guard source.broker == sender, effects.now - source.since < configuration.deletionRetention
    else {
      effects.mark("view-begun-again")
      drafts[place] = draft(of: reply.partition)
      return
    }
    drafts[place].source = source
    drafts[place].goal = drafts[place].goal ?? reply.highWatermark
    for item in items { drafts[place].view.take(item.record, at: item.offset) }
    finish(&effects)
  }

  private mutating func finish(_ effects: inout Effects<Message>) {
    guard drafts.allSatisfy(\.isDone) else { return ask(&effects) }
    for draft in drafts {
      effects.observe(.viewed(draft.reader.partition, draft.view, upTo: draft.reader.position))
    }
    effects.cancelTimer(Timer.retry)
    client.complete(.ok(.integer(Int64(drafts.reduce(0) { $0 + $1.view.count }))), &effects)
    think(&effects)
  }

  /// What histories call it; only rules know what it should see.
  static let viewing = "view"
}
