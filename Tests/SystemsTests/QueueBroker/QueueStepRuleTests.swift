import Consensus
import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import QueueBroker

/// Shows the rules single steps of the brokers `n1` to `n3`, the publisher `n5` and a consumer.
private struct QueueObserver {
  static let consumer = NodeID(5)

  var rules: QueueRules
  var queue: Queue

  init(_ replication: BrokerConfiguration.Replication) {
    var brokers = BrokerConfiguration(groups: [Membership([n1, n2, n3]), Membership([n4])])
    (brokers.replication, brokers.deliveryLimit) = (replication, 1)
    var workload = QueueWorkload()
    (workload.consumers, workload.publishing) = (2, .unconfirmed)
    let clients = Membership([n5, Self.consumer, NodeID(6)])
    rules = QueueRules(
      configuration: QueueCluster.Configuration(brokers, workload: workload, clients: clients),
      nodeCount: 7)
    queue = brokers.queue(of: n1, release: 1)
  }

  static func publish(_ number: UInt64) -> QueueCommand {
    .publish(Publication(message: MessageID(number), publisher: PublisherID(1), sequence: number))
  }

  /// Lets `n1` begin a step.
  mutating func step(
    _ input: MachineInput<BrokerMessage> = .ofHost, at milliseconds: Int64 = 0, end: UInt64 = 0
  ) {
    let now = LocalTime(nanoseconds: 0) + .milliseconds(milliseconds)
    rules.observe(step: MachineStep(input, at: n1, now: now, journalEnd: JournalPosition(end)))
  }

  mutating func apply(_ commands: QueueCommand...) throws {
    for command in commands { _ = queue.apply(command) }
    try rules.observe(.holds(queue), by: n1)
  }

  /// Sends the consumer message 7 as the first delivery of channel 1.
  mutating func deliver(returns: UInt64 = 0) throws {
    let list = DeliveryList(
      channel: ChannelID(1), changedAt: 1, deliveries: [Self.delivery(7, returns: returns)])
    try rules.observeSend(of: .deliveries(list), from: n1, to: Self.consumer)
  }

  static func delivery(_ message: UInt64, returns: UInt64 = 0) -> Delivery {
    Delivery(tag: DeliveryTag(1), message: MessageID(message), place: Place(1), returns: returns)
  }

  static func status(master: NodeID? = nil, epoch: UInt64 = 0, counted: UInt64 = 0, end: UInt64 = 0)
    -> MirrorStatus
  {
    MirrorStatus(
      master: master, reign: Reign(number: epoch, master: n1), counted: counted, end: end)
  }

  /// Starts the mirror `n1`, and lets it hear that `n2` lives and has nothing.
  mutating func startMirror(hearingAt milliseconds: Int64) throws {
    step(.start)
    try rules.observe(.recovered(Self.status()), by: n1)
    let sign = MirrorSign(
      master: nil, reign: Reign(number: 0, master: n1), end: 0, durable: 0, followers: 0)
    step(.message(.mirrors(.sign(sign)), from: n2), at: milliseconds)
  }

  mutating func end(as status: MirrorStatus, writing end: UInt64) throws {
    try rules.observe(.stepped(status, until: JournalPosition(end)), by: n1)
  }
}

/// Each rule about a single step fires on a wrong one, and lets its twin pass.
struct QueueStepRuleTests {
  private let open = QueueCommand.open(QueueObserver.consumer, life: 0, prefetch: 1)

  private func broken(
    _ replication: BrokerConfiguration.Replication = .quorum,
    _ script: (inout QueueObserver) throws -> Void
  ) throws -> String? {
    var observer = QueueObserver(replication)
    do { try script(&observer) } catch let violation as InvariantViolation {
      return violation.property
    }
    return nil
  }

  @Test(arguments: [(1, nil), (2, "delivery-limit-is-kept")])
  func `a message comes back only up to the limit`(returns: UInt64, rule: String?) throws {
    #expect(try broken { try $0.deliver(returns: returns) } == rule)
  }

  @Test(arguments: [(false, nil), (true, "commands-as-specified")])
  func `a queue drops a repeat only if it is configured to`(drops: Bool, rule: String?) throws {
    let found = try broken {
      $0.queue = Queue(Queue.Settings(recognisesMessages: drops))
      try $0.apply(QueueObserver.publish(7), QueueObserver.publish(7))
    }
    #expect(found == rule)
  }

  @Test(arguments: [(true, nil), (false, "dead-letter-arrives-first")])
  func `a dead letter leaves after its confirm`(isConfirmed: Bool, rule: String?) throws {
    let rejection = Settlement(
      consumer: QueueObserver.consumer, channel: ChannelID(1), tag: DeliveryTag(1),
      outcome: .rejected)
    let confirm = ServiceReply<Queue>(id: RequestID(1), body: .response(.published(MessageID(7))))
    let found = try broken {
      try $0.apply(open, QueueObserver.publish(7), .settle(rejection))
      if isConfirmed { try $0.rules.observeSend(of: .reply(confirm), from: n4, to: n1) }
      try $0.apply(.moved(1))
    }
    #expect(found == rule)
  }

  @Test(arguments: [(301, nil), (300, "closes-only-overdue")])
  func `a channel is closed after the visibility timeout`(time: Int64, rule: String?) throws {
    let found = try broken {
      try $0.apply(open, QueueObserver.publish(7))
      $0.step(at: time)
      try $0.rules.observe(.closes(QueueObserver.consumer), by: n1)
    }
    #expect(found == rule)
  }

  @Test(arguments: [(7, nil), (8, "takes-what-was-delivered")])
  func `a consumer takes the message that came with a tag`(message: UInt64, rule: String?) throws {
    let found = try broken {
      try $0.deliver()
      let deed = QueueObservation.takes(QueueObserver.delivery(message), on: ChannelID(1))
      try $0.rules.observe(deed, by: QueueObserver.consumer)
    }
    #expect(found == rule)
  }

  @Test(arguments: [(8, nil), (7, "retries-as-configured")])
  func `a publisher without confirms sends a message once`(next: UInt64, rule: String?) throws {
    let found = try broken {
      for number in [7, next] {
        let request = ServiceRequest<Queue>(
          id: RequestID(number), body: .command(.none, sequence: 0, QueueObserver.publish(number)))
        try $0.rules.observeSend(of: .request(request), from: n5, to: n1)
      }
    }
    #expect(found == rule)
  }

  @Test(arguments: [(true, nil), (false, "upgrade-is-announced")])
  func `a busy queue learns of an upgrade`(isAnnounced: Bool, rule: String?) throws {
    let found = try broken {
      try $0.rules.observe(.starts(release: 2), by: n2)
      $0.rules.observeHeal()
      if isAnnounced { try $0.apply(.runs(n2, release: 2)) }
      for _ in 0...100 { try $0.apply(open) }
      try $0.rules.observeEnd()
    }
    #expect(found == rule)
  }

  @Test(arguments: [
    (151, 1, nil), (150, 1, "mirror-roles-have-cause"), (151, 0, "mirror-is-durable"),
  ])
  func `a mirror takes over after the silence, and writes that down`(
    time: Int64, records: UInt64, rule: String?
  ) throws {
    let found = try broken(.mirrored) {
      try $0.startMirror(hearingAt: time)
      try $0.end(as: QueueObserver.status(master: n1, epoch: 1), writing: records)
    }
    #expect(found == rule)
  }

  @Test(arguments: [(0, nil), (1, "mirror-commits-with-all")])
  func `a master commits nothing that is not synced`(counted: UInt64, rule: String?) throws {
    let found = try broken(.mirrored) {
      try $0.startMirror(hearingAt: 151)
      try $0.end(as: QueueObserver.status(master: n1, epoch: 1), writing: 1)
      $0.step(at: 152)
      try $0.end(
        as: QueueObserver.status(master: n1, epoch: 1, counted: counted, end: 1), writing: 2)
    }
    #expect(found == rule)
  }

  @Test(arguments: [(0, nil), (1, "mirror-is-durable")])
  func `a mirror restarts in the epoch that its journal kept`(end: UInt64, rule: String?) throws {
    let found = try broken(.mirrored) {
      try $0.startMirror(hearingAt: 151)
      try $0.end(as: QueueObserver.status(master: n1, epoch: 1), writing: 1)
      $0.step(.start, end: end)
      try $0.rules.observe(.recovered(QueueObserver.status()), by: n1)
    }
    #expect(found == rule)
  }

  @Test func `the rules of Raft judge the brokers that vote`() throws {
    var cluster = try QueueScript()
    let vote = BrokerMessage.quorum(.voteReply(term: RaftTerm(1), isGranted: true))
    let violation = #expect(throws: InvariantViolation.self) {
      try cluster.nodes.rules?.observeSend(of: vote, from: n2, to: n3)
    }
    #expect(violation?.property == "broker-raft-one-vote-per-term")
  }

  @Test func `they see the timers of Raft as its own, and those of the broker as its host's`() {
    func isOwn(_ timer: Broker<Raft<Queue>>.Timer) -> Bool {
      let step = MachineStep<BrokerMessage>(.timer(RawTimer(rawValue: timer.rawValue)), at: n1)
      guard case .timer(let raw) = step.embedded(Raft<Queue>.unwrap).input else { return false }
      return Raft<Queue>.Timer(rawValue: raw.rawValue) == .election
    }
    #expect(isOwn(.inner(.election)) && !isOwn(.own(.tick)))
  }
}
