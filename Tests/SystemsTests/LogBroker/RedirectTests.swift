import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

/// Clients between two brokers that name each other, on a network that duplicates their refusals.
struct RedirectTests {
  private let brokers: Membership = Membership([n1, n2])
  private let capacity: Int = RedirectBudget.capacity

  /// Refuses each request with a copy from either broker until the client stops; returns how many it has sent.
  private func chase(
    _ effects: inout Effects<LogMessage>,
    refusing: (LogMessage, NodeID, inout Effects<LogMessage>) -> Void
  ) -> Int {
    var sent = 0
    while !effects.envelopes.isEmpty, sent < 10 * capacity {
      let requests = effects.envelopes
      effects.removeAll()
      sent += requests.count
      for request in requests {
        for hint in [n2, n1] { refusing(request.message, hint, &effects) }
      }
    }
    return sent
  }

  @Test func `a producer's chase ends, and goes on at the pace of its retries`() {
    var producer = Producer(
      id: ProducerID(1), settings: LogWorkload().settings, brokers: brokers, incarnation: 0)
    var effects = Effects<LogMessage>(isNarrated: false)
    let record = Record(key: 0, intent: 1, value: .removed)
    producer.write([(PartitionID(.events, place: 0), record)], &effects)
    var sent: [Int] = []
    for _ in 0..<3 {
      sent.append(
        chase(&effects) { request, other, effects in
          guard case .produce(let produce) = request else { return }
          _ = producer.hear(
            ProduceReply(id: produce.id, outcome: .notLeader(hint: other)), &effects)
        })
      producer.retry(&effects)
    }
    #expect(sent == [capacity + 1, 9, 9])
  }

  @Test func `so does a consumer's chase of its coordinator`() {
    var group = GroupClient(MemberID(n3, incarnation: 0), brokers: brokers, isOrdered: false)
    var effects = Effects<LogMessage>(isNarrated: false)
    var requests = RequestCounter(incarnation: 0)
    group.ask(.join(after: .none, keeping: []), as: requests.next(), &effects)
    var sent: [Int] = []
    for _ in 0..<3 {
      sent.append(
        chase(&effects) { request, other, effects in
          guard case .group(let asked) = request else { return }
          _ = group.hear(GroupReply(id: asked.id, body: .notCoordinator(hint: other)), &effects)
        })
      group.askAgain(&effects)
    }
    #expect(sent == [capacity + 1, 9, 9])
  }
}
