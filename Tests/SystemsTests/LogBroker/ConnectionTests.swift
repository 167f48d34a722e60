import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

/// Ordered connections, between a client's end that the test plays and the leader `n1`.
struct ConnectionTests {
  private static let client = NodeID(40)

  private struct Link {
    var script: LogScript
    var connections = ClientConnections(.producer, incarnation: 0, isOrdered: true)

    init() throws {
      script = try LogScript {
        ($0.replicationFactor, $0.leastInSync) = (1, 1)
        $0.connections = .ordered
      }
    }

    /// The records in the leader's log.
    var log: [Int64] {
      guard let log = script.broker(n1)?.replicas[0].log else { return [] }
      return log.batches(from: log.start, to: log.end).flatMap(\.records).map(\.intent)
    }

    /// Sends a record without idempotence, and returns what is on the wire.
    mutating func send(_ record: Int64) throws -> LogMessage {
      let request = ProduceRequest(
        id: RequestID(UInt64(record)), partition: LogScript.partition, acknowledgement: .none,
        batch: RecordBatch(records: [Record(key: 0, intent: record, value: nil)]))
      var effects = Effects<LogMessage>(isNarrated: false)
      connections.send(.produce(request), to: n1, &effects)
      for deed in effects.observations { try script.nodes.rules?.observe(deed, by: client) }
      return effects.envelopes[0].message
    }

    mutating func deliver(_ messages: LogMessage...) throws {
      for message in messages { try script.nodes.hand(message, from: client, to: n1) }
    }

    mutating func hearResets() {
      for letter in script.nodes.takeOutgoing() {
        if case .reset(let connection) = letter.message {
          _ = connections.reconnect(to: n1, on: connection)
        }
      }
    }
  }

  @Test func `reordered and duplicated requests are appended in order and once`() throws {
    var link = try Link()
    let (first, second, third) = (try link.send(1), try link.send(2), try link.send(3))
    try link.deliver(third, second, third)
    #expect(link.log == [])
    try link.deliver(first, first, second)
    #expect(link.log == [1, 2, 3])
  }

  @Test func `a missing request resets the connection and cuts off what follows`() throws {
    var link = try Link()
    let (first, late, third) = (try link.send(1), try link.send(2), try link.send(3))
    try link.deliver(first, third)
    try link.script.pass(.milliseconds(50))
    link.hearResets()
    let fourth = try link.send(4)
    try link.deliver(late, third, fourth)
    #expect(link.log == [1, 4])
  }

  @Test func `a connection does not outlive its broker`() throws {
    var link = try Link()
    let first = try link.send(1)
    try link.deliver(first)
    try link.script.settle()
    link.script.nodes.crash(n1)
    try link.script.restart(n1)
    try link.script.pass(.milliseconds(300))
    try #require(link.script.leader == n1)
    try link.deliver(first)
    link.hearResets()
    let second = try link.send(2)
    try link.deliver(second)
    #expect(link.log == [1, 2])
  }

  @Test func `a producer repeats at once what a reset has cut off`() {
    let settings = Producer.Settings(
      acknowledgement: .all, isIdempotent: true, inFlight: 5, batchSize: 1, timeout: .seconds(30),
      isOrdered: true)
    var producer = Producer(
      id: ProducerID(1), settings: settings, brokers: Membership([n1]), incarnation: 0)
    var effects = Effects<LogMessage>(isNarrated: false)
    producer.write([(LogScript.partition, Record(key: 0, intent: 1, value: nil))], &effects)
    #expect(producer.patience(at: effects.now + .seconds(29)) == .seconds(1))
    let connection = ConnectionID(channel: .producer, life: 0, number: 1)
    producer.reconnect(to: n2, on: connection, &effects)
    #expect(effects.envelopes.count == 1)
    for _ in 0..<2 { producer.reconnect(to: n1, on: connection, &effects) }
    #expect(effects.envelopes.count == 2)
  }

  @Test func `a request of an earlier life of the client is dropped`() throws {
    var link = try Link()
    let old = try link.send(1)
    link.connections = ClientConnections(.producer, incarnation: 1, isOrdered: true)
    let new = try link.send(2)
    try link.deliver(new, old)
    #expect(link.log == [2])
  }

  @Test(arguments: [[1, 0], [0, 0]])
  func `the rule fires when requests bypass the connection`(order: [Int]) throws {
    #expect(
      try expect("appended-in-send-order") { isBypassed in
        var link = try Link()
        let sent = [try link.send(1), try link.send(2)]
        for place in order {
          guard case .framed(_, let request) = sent[place] else { return }
          try link.deliver(isBypassed ? request : sent[place])
        }
      })
  }
}
