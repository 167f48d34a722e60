import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Leaderless
@testable import Workloads

/// One schedule for each known bug of quorums: it shows with the bug, and not without.
struct QuorumDefectTests {
  @Test(arguments: [false, true])
  func `a clock that is ahead wins over a later write`(isPlanted: Bool) throws {
    var dynamo = try DynamoCluster { register(&$0, isPlanted ? .wallClockTimes : []) }
    dynamo.servers.setWallClock(of: dynamo.nodes[0], to: .seconds(5))
    try dynamo.ask(.write(key: 0, value: 1), at: 0)
    try dynamo.ask(.write(key: 0, value: 2), at: 1)
    #expect(try dynamo.read(at: 2) == .contents([isPlanted ? 1 : 2]))
  }

  @Test func `of two writes in one millisecond each replica keeps another`() throws {
    let isFound = try expect("replaced-by-successor") { isPlanted in
      var dynamo = try DynamoCluster {
        register(&$0, isPlanted ? .tieBreakByArrival : [])
        $0.times = .wall
      }
      try dynamo.begin(.write(key: 0, value: 1), at: 0)
      try dynamo.begin(.write(key: 0, value: 2), at: 1)
      try dynamo.servers.settle()
      #expect(dynamo.held(at: 0) == dynamo.held(at: 1))
    }
    #expect(isFound)
  }

  @Test(arguments: [false, true])
  func `a read shows what the next one misses`(isPlanted: Bool) throws {
    var dynamo = try DynamoCluster {
      register(&$0, isPlanted ? .repairAfterAnswer : [])
      $0.times = .hybrid
    }
    let (first, second) = (dynamo.nodes[0], dynamo.nodes[1])
    try dynamo.ask(.write(key: 0, value: 1), at: 0)
    try dynamo.writeAlone(.write(key: 0, value: 2), at: 0)
    try dynamo.begin(.read(key: 0), at: 0)
    try dynamo.servers.deliver(from: first, to: second)
    try dynamo.servers.deliver(from: second, to: first)
    #expect(dynamo.answers.map(\.body) == (isPlanted ? [.contents([2])] : []))
    dynamo.servers.dropAll()
    #expect(try dynamo.read(at: 2, among: [1, 2]) == .contents([1]))
  }

  @Test(arguments: [false, true])
  func `a write that was called failed shows later`(isPlanted: Bool) throws {
    var dynamo = try DynamoCluster {
      register(&$0, isPlanted ? .partialWriteFails : [])
      $0.times = .hybrid
    }
    try dynamo.writeAlone(.write(key: 0, value: 1), at: 0)
    try dynamo.fire(at: 0) { $0.isDeadline }
    #expect(dynamo.answers.map(\.body) == [isPlanted ? .failed : .unknown])
    #expect(try dynamo.read(at: 1) == .contents([1]))
  }

  @Test func `a write is acknowledged though only a stand-in and one replica have it`() throws {
    let isFound = try expect("acknowledged-is-kept") { isPlanted in
      var dynamo = try DynamoCluster(5) {
        register(&$0, isPlanted ? .standInsCount : [])
        $0.times = .hybrid
      }
      try dynamo.ask(.write(key: 0, value: 1), at: 0, among: [0])
      try dynamo.fire(at: 0) { $0.isForStandIns }
      try dynamo.servers.settle([0, 3, 4].map { dynamo.nodes[$0] })
      #expect(dynamo.answers.isEmpty)
    }
    #expect(isFound)
  }
}

/// One schedule for each known bug about deletions that are forgotten.
struct DeletionDefectTests {
  private func cluster(
    _ defect: DynamoDefects, _ isPlanted: Bool, servers: Int = 3
  ) throws -> DynamoCluster {
    try DynamoCluster(servers) {
      register(&$0, isPlanted ? defect : [])
      $0.grace = .milliseconds(200)
    }
  }

  @Test func `a replica that missed the deletion brings the value back`() throws {
    let isFound = try expect("no-resurrection") { isPlanted in
      var dynamo = try cluster(.forgetsUnrepaired, isPlanted)
      try dynamo.ask(.write(key: 0, value: 1), at: 0)
      try dynamo.ask(.delete(key: 0), at: 0, among: [0, 1])
      dynamo.servers.dropAll()
      try dynamo.goRounds(10, among: [0, 1])
      dynamo.servers.dropAll()
      try dynamo.goRounds(20)
      #expect(dynamo.held(at: 2) == nil)
    }
    #expect(isFound)
  }

  @Test func `a stand-in brings back what had been deleted`() throws {
    let isFound = try expect("no-resurrection") { isPlanted in
      var dynamo = try cluster(.forgetsBeforeHints, isPlanted, servers: 4)
      // The third replica misses a write, which the stand-in keeps for it.
      try dynamo.ask(.write(key: 0, value: 1), at: 0, among: [0, 1])
      dynamo.servers.dropAll()
      try dynamo.fire(at: 0) { $0.isForStandIns }
      try dynamo.servers.settle([0, 1, 3].map { dynamo.nodes[$0] })
      dynamo.servers.dropAll()
      try dynamo.ask(.delete(key: 0), at: 0, among: [0, 1, 2])
      dynamo.servers.dropAll()
      // The stand-in answers everybody, but cannot reach the replica for which it keeps the write.
      for _ in 0..<12 {
        try dynamo.goRounds(1, among: [0, 1, 2])
        dynamo.servers.drop(from: dynamo.nodes[3], to: dynamo.nodes[2])
        try dynamo.servers.settle([0, 1, 3].map { dynamo.nodes[$0] })
        try dynamo.servers.settle([0, 1, 2].map { dynamo.nodes[$0] })
      }
      dynamo.servers.dropAll()
      try dynamo.goRounds(2)
    }
    #expect(isFound)
  }

  @Test(arguments: [false, true])
  func `a replica confirms a tombstone without noting its time`(isPlanted: Bool) throws {
    var dynamo = try cluster(.purgeForgetsTime, isPlanted)
    dynamo.servers.setWallClock(of: dynamo.nodes[0], to: .seconds(10))
    try dynamo.ask(.delete(key: 0), at: 0, among: [0, 1])
    dynamo.servers.dropAll()
    var broken: String?
    do {
      for _ in 0..<2 {
        try dynamo.fire(at: 1) { $0 == .round }
        try dynamo.servers.settle()
        dynamo.servers.now = dynamo.servers.now + .milliseconds(250)
      }
    } catch let violation as InvariantViolation {
      broken = violation.property
    }
    #expect(broken == (isPlanted ? "purge-is-confirmed" : nil))
  }

  @Test(arguments: [false, true])
  func `a write loses against a tombstone that its quorum has purged`(isPlanted: Bool) throws {
    var dynamo = try cluster(.purgeForgetsTime, isPlanted)
    if isPlanted { dynamo.servers.ignoredProperty = "purge-is-confirmed" }
    let nodes = dynamo.nodes
    dynamo.servers.setWallClock(of: nodes[0], to: .seconds(10))
    try dynamo.ask(.delete(key: 0), at: 0, among: [0, 1])
    dynamo.servers.dropAll()
    try dynamo.fire(at: 1) { $0 == .round }
    try dynamo.servers.settle()
    // After the second survey only the replica that asked purges the tombstone.
    dynamo.servers.now = dynamo.servers.now + .milliseconds(250)
    try dynamo.fire(at: 1) { $0 == .round }
    try dynamo.servers.settle([nodes[1], nodes[0]])
    try dynamo.servers.settle([nodes[1], nodes[2]])
    dynamo.servers.dropAll()
    #expect(try dynamo.ask(.write(key: 0, value: 1), at: 2, among: [1, 2])?.body == .done)
    #expect(try dynamo.read(at: 0, among: [0, 1]) == .contents(isPlanted ? [] : [1]))
  }

  @Test(arguments: [false, true])
  func `a stand-in keeps a tombstone that read repair gave it`(isPlanted: Bool) throws {
    var dynamo = try DynamoCluster(4) {
      register(&$0, isPlanted ? .standInsKeepTombstones : [])
      ($0.quorum, $0.readRepair, $0.grace) = (.sloppy, .later, .milliseconds(200))
    }
    try dynamo.ask(.delete(key: 0), at: 0)
    try dynamo.ask(.read(key: 0), at: 0, among: [0])
    dynamo.servers.dropAll()
    try dynamo.fire(at: 0) { $0.isForStandIns }
    try dynamo.servers.settle()
    try dynamo.goRounds(20)
    #expect((dynamo.held(at: 3) != nil) == isPlanted)
  }

  @Test(arguments: [false, true])
  func `a sloppy quorum counts a replica that is leaving`(isPlanted: Bool) throws {
    let leaver = try DynamoCluster(4).nodes[1]
    var dynamo = try DynamoCluster(4) {
      $0.rules.defects = isPlanted ? .leaverCounts : []
      ($0.quorum, $0.leaving, $0.changeAt) = (.sloppy, leaver, .zero)
    }
    try dynamo.fire(at: 1) { $0 == .round }
    try dynamo.servers.settle()
    let reply = try dynamo.ask(.add(key: 0, element: 1), at: 0, among: [0, 1])
    #expect((reply?.body == .done) == isPlanted)
  }
}

/// One schedule for each known bug about siblings.
struct SiblingDefectTests {
  @Test func `a replica with a new disk makes versions that others take for old ones`() throws {
    let isFound = try expect("acknowledged-is-kept") { isPlanted in
      var dynamo = try DynamoCluster { $0.rules.defects = isPlanted ? .reusedActor : [] }
      let known = try dynamo.ask(.add(key: 0, element: 1), at: 0)?.token
      try dynamo.ask(.add(key: 0, element: 2), at: 0, knowing: known ?? CausalToken())
      dynamo.servers.wipe(dynamo.nodes[0])
      try dynamo.servers.restart(dynamo.nodes[0])
      try dynamo.ask(.add(key: 0, element: 3), at: 0)
      #expect(try dynamo.read(at: 1) == .contents([1, 2, 3]))
    }
    #expect(isFound)
  }

  @Test func `a clock that was cut short takes a replaced version for a sibling`() throws {
    let isFound = try expect("siblings-are-concurrent") { isPlanted in
      var dynamo = try DynamoCluster { $0.rules.defects = isPlanted ? .prunedClocks : [] }
      var known = CausalToken()
      for place in [0, 1, 1, 2, 2] {
        let element = Int64(known.sight(of: 0)?.contents.count ?? 0)
        // One replica misses everything but its own writes.
        let reached = place == 0 ? [0, 1, 2] : [1, 2]
        let reply = try dynamo.ask(
          .add(key: 0, element: element), at: place, among: reached, knowing: known)
        known.merge(reply?.token ?? CausalToken())
        dynamo.servers.dropAll()
      }
      #expect(try dynamo.read(at: 0) == .contents([0, 1, 2, 3, 4]))
      #expect(dynamo.held(at: 1)?.versions.count == 1)
    }
    #expect(isFound)
  }

  @Test func `who has never looked into the cart empties it`() throws {
    let isFound = try expect("replaced-by-successor") { isPlanted in
      var dynamo = try DynamoCluster { $0.rules.defects = isPlanted ? .blindWriteReplaces : [] }
      try dynamo.ask(.add(key: 0, element: 1), at: 0)
      try dynamo.ask(.add(key: 0, element: 2), at: 1)
      #expect(try dynamo.read(at: 2) == .contents([1, 2]))
    }
    #expect(isFound)
  }
}

extension DynamoCluster {
  /// Lets a write reach its coordinator's own disk and no other replica.
  mutating func writeAlone(_ action: DatabaseAction, at place: Int) throws {
    _ = servers.takeOutgoing()
    try begin(action, at: place)
    try servers.sync(nodes[place])
    servers.dropAll()
  }
}
