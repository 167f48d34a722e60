import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Ledgers

/// How much of the metadata a client asks for.
struct MetadataListTests {
  @Test(
    arguments: [(nil, 63, nil), (nil, 64, 64), (true, 3, 3), (false, 100, nil)]
      as [(Bool?, UInt64, UInt64?)])
  func `a long list is read incrementally by default`(option: Bool?, closed: UInt64, first: UInt64?)
  {
    var ledgers = LedgerConfiguration(bookies: Membership([n1, n2, n3]), metadata: n4)
    ledgers.readsIncrementally = option
    let node = NodeID(40)
    var client = LedgerClient(
      id: node,
      configuration: .init(
        workload: LedgerWorkload(), ledgers: ledgers, clients: Membership([node])),
      incarnation: 0)
    let known = (0..<closed).map {
      Ledger(id: LedgerID($0), author: 0, state: .closed(.zero), fragments: [])
    }
    var requests = RequestCounter(incarnation: 0)
    client.hear(MetadataReply(id: requests.next(), ledgers: known))
    var effects = Effects<LedgerMessage>(isNarrated: false)
    client.askMetadata(&effects)
    let asked = effects.envelopes.compactMap {
      if case .ask(let request) = $0.message { request } else { nil }
    }
    #expect(asked.map(\.first?.number) == [first])
  }
}
