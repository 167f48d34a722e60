import Determinism
import ProtocolKit
import Testing

@testable import Sharding

struct ShardStoreTests: ShardingFixtures {
  @Test(arguments: [0..<0, 0..<256, 127..<129, 128..<256, 255..<256, 3..<128])
  func `a slot set has the slots of its range`(range: Range<Int>) {
    #expect(SlotSet(range).slots == Array(range))
  }

  @Test func `a retry is recognised after its key has moved`() throws {
    let shared = configuration()
    var source = ShardStore(group: 0, configuration: shared)
    var destination = ShardStore(group: 1, configuration: shared)
    let map = shared.map(after: shared.firstMap, for: [1])
    _ = source.apply(.write(write(1)))
    _ = source.apply(.adopt(map))
    #expect(source.apply(.write(write(2))) == .outcome(.refused))
    let transfer = try #require(source.ownership.outgoing.first)
    #expect(destination.apply(.install(transfer)) == .outcome(.refused))
    _ = destination.apply(.adopt(map))
    #expect(destination.apply(.write(write(1))) == .outcome(.refused))
    _ = destination.apply(.install(transfer))
    #expect(destination.apply(.write(write(1))) == .outcome(.applied))
    #expect(destination.rows[0]?.version == 1)
  }

  @Test func `a group that awaits data does not take the next map`() {
    let shared = configuration()
    var store = ShardStore(group: 1, configuration: shared)
    let first = shared.map(after: shared.firstMap, for: [1])
    for map in [first, shared.map(after: first, for: [0])] { _ = store.apply(.adopt(map)) }
    #expect(store.ownership.map == first)
  }

  @Test func `a snapshot keeps frozen slots and pending index updates`() throws {
    let shared = configuration(index: .global)
    var store = ShardStore(group: 0, configuration: shared)
    var restored = store
    for key in 0..<8 { _ = store.apply(.write(write(key + 1, key: key))) }
    _ = store.apply(.adopt(shared.map(after: shared.firstMap, for: [0, 1])))
    var writer = ByteWriter()
    try #require(store.summary?.first).encode(into: &writer)
    var reader = ByteReader(writer.bytes)
    _ = restored.apply(try GroupCommand(from: &reader))
    #expect(restored.ownership == store.ownership && restored.data == store.data)
  }
}
