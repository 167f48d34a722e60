import Foundation
import OrreryTesting

/// The kit beside Foundation, and what it spares a system's author.
struct KitTests {
  private enum Gossip: Hashable, WireMessage {
    case ping, pong
    case ack(sequence: Int, from: NodeID)
    case table([String: Int], Set<Int>)
    case payload(Data, ratio: Double?)
  }

  private func digest(_ message: some WireMessage) -> Digest {
    var digest = Digest()
    digest.absorb(message)
    return digest
  }

  @Test func `names of Foundation and of Swift keep their meaning`() {
    let clock: any Clock<Duration> = ContinuousClock()
    #expect(clock is ContinuousClock)
    #expect(Operation.self == Foundation.Operation.self)
    #expect(type(of: History().operations.first) == HistoryOperation?.self)
  }

  @Test func `messages that differ in any field have different digests`() {
    let long = Data(repeating: 0, count: 100)
    let messages: [Gossip] = [
      .ping, .pong, .ack(sequence: 1, from: NodeID(0)), .ack(sequence: -1, from: NodeID(0)),
      .ack(sequence: 1, from: NodeID(1)), .table([:], []), .table(["a": 1], []),
      .table(["a": 2], []), .table(["a\": 1, \"b": 1], []), .table(["a": 1, "b": 1], []),
      .table([:], [1]), .payload(long, ratio: nil), .payload(long, ratio: 0.5),
      .payload(long.dropLast() + [1], ratio: nil),
    ]
    #expect(Set(messages.map(digest)).count == messages.count)
  }

  @Test func `equal messages have one digest, whatever their hash order or address`() {
    let make = { (capacity: Int) -> [Gossip] in
      var (table, set) = (
        [String: Int](minimumCapacity: capacity), Set<Int>(minimumCapacity: capacity)
      )
      for number in 0..<20 { (table["\(number)"], _) = (number, set.insert(number)) }
      return [.table(table, set), .payload(Data(repeating: 7, count: 100), ratio: 1)]
    }
    let (one, other) = (make(20), make(2_000))
    #expect(one.map(digest) == other.map(digest))
  }

  @Test func `a message describes itself`() {
    struct Empty: WireMessage {}
    #expect(Gossip.pong.description == "pong")
    #expect(Gossip.ack(sequence: 3, from: NodeID(1)).description == "ack(sequence: 3, from: n2)")
    #expect(
      Gossip.table(["b": 2, "a": 1], [2, 1]).description == #"table(["a": 1, "b": 2], [1, 2])"#)
    #expect([Empty().description, Number(value: 4).description] == ["Empty", "Number(value: 4)"])
  }

  @Test func `a class has its inherited fields, and may refer to itself`() {
    class Base: @unchecked Sendable { var term = 1 }
    final class Link: Base, WireMessage, @unchecked Sendable { weak var next: Link? }
    let (one, other) = (Link(), Link())
    (one.next, other.next, other.term) = (one, other, 2)
    #expect(digest(one) != digest(other))
    #expect(one.description.hasPrefix("Link(next: Link(next: "))
  }

  @Test func `a wrapped number is a message as it is`() {
    struct Term: WrappedNumber, WireMessage {
      let number: UInt64
      init(_ number: UInt64) { self.number = number }
    }
    #expect(digest(Term(1)) != digest(Term(2)))
  }

  @Test func `a timer draws its delay between two durations`() throws {
    var node = ScriptedNode<Number>(NodeID(0))
    let delays = try (0..<8).map { _ in
      node.perform {
        $0.setTimer(Failover.Timer.silence, between: .seconds(0.25), and: .seconds(0.5))
      }
      return try #require(node.timers[0])
    }
    #expect(delays.allSatisfy { $0 >= .milliseconds(250) && $0 <= .milliseconds(500) })
    #expect(Set(delays).count > 1)
  }

  @Test func `a timer takes a duration`() {
    var node = ScriptedNode<Number>(NodeID(0))
    node.perform { $0.setTimer(Failover.Timer.silence, after: .seconds(0.25)) }
    #expect(node.timers[0] == .milliseconds(250))
    #expect(Nanoseconds(duration: .seconds(Int64.max)).count == .max)
  }

  @Test func `a generator follows from the seed`() {
    let numbers = { (seed: UInt64) -> [Int] in
      var node = ScriptedNode<Number>(NodeID(0), seed: seed)
      var generator = node.perform { $0.randomGenerator() }
      return Array(0..<20).shuffled(using: &generator)
    }
    #expect(numbers(1) == numbers(1))
    #expect(numbers(1) != numbers(2))
  }
}
