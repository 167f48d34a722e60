import Consensus
import Determinism
import ProtocolKit

/// The latest executed requests of each client, so that a replayed request takes no effect.
///
/// The paper keeps one timestamp per client; here a client may have several requests in flight.
struct ExecutedRequests: BinaryCodable, Visitable {
  private static let window: Int = 16

  /// Ascending; once a list is full, every older request counts as executed.
  private var latest: SortedMap<NodeID, [UInt64]> = SortedMap()

  init() {}

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    for _ in 0..<(try reader.readOrdinal()) {
      let client = try NodeID(from: &reader)
      latest[client] = try reader.readList()
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(latest.count)
    for (client, numbers) in latest {
      visitor.visit(client, numbers)
    }
  }

  func contains(_ caller: Proposal.Caller) -> Bool {
    guard let numbers = latest[caller.client] else { return false }
    let number = caller.request.number
    return numbers.contains(number) || numbers.count == Self.window && number < numbers[0]
  }

  /// Adds a request; returns false if it counts as executed already.
  mutating func insert(_ caller: Proposal.Caller) -> Bool {
    guard !contains(caller) else { return false }
    var numbers = latest[caller.client] ?? []
    let number = caller.request.number
    numbers.insert(number, at: numbers.firstIndex { $0 > number } ?? numbers.count)
    if numbers.count > Self.window { numbers.removeFirst() }
    latest[caller.client] = numbers
    return true
  }
}

/// The replicated state at a sequence number; stable once a quorum has signed its digest.
struct Checkpoint: BinaryCodable, Visitable {
  let sequence: Int
  var snapshot: ReplicatedStore.Snapshot
  let requests: ExecutedRequests
  var proof: [Signed<Vote>] = []

  /// The statement that vouches for this state.
  var vote: Vote {
    var digest = Digest()
    digest.visit(snapshot)
    digest.visit(requests)
    return Vote(phase: .checkpoint, view: 0, sequence: sequence, digest: digest.value)
  }

  /// The initial state needs no proof, and is never installed.
  func isStable(quorum: Int) -> Bool { sequence == 0 || vote.isProven(by: proof, quorum: quorum) }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(sequence)
    visitor.visit(snapshot, requests, proof)
  }
}

extension Checkpoint {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      sequence: try reader.readOrdinal(), snapshot: try .init(from: &reader),
      requests: try .init(from: &reader), proof: try reader.readList())
  }
}
