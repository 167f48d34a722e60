import Determinism
import Histories
import ProtocolKit
import Testing

@testable import Maelstrom
@testable import OrreryDrivers
@testable import OrreryServers

@Suite struct ProtocolTests {
  @Test(arguments: [
    (Topology.grid, [[3, 1], [4, 2, 0], [1], [0, 4], [1, 3]]),
    (.line, [[1], [0, 2], [1, 3], [2, 4], [3]]),
    (.total, [[1, 2, 3, 4], [0, 2, 3, 4], [0, 1, 3, 4], [0, 1, 2, 4], [0, 1, 2, 3]]),
    (.tree, [[1, 2], [0, 3, 4], [0], [1], [1]]),
    (.tree3, [[1, 2, 3], [0, 4], [0], [0], [1]]),
    (.tree4, [[1, 2, 3, 4], [0], [0], [0], [0]]),
  ])
  func `five nodes have Maelstrom's neighbours`(topology: Topology, expected: [[Int]]) {
    #expect((0..<5).map { topology.neighbours(of: $0, among: 5) } == expected)
  }

  @Test(arguments: Topology.allCases)
  func `a topology is symmetric and connected at every size`(topology: Topology) {
    for count in 1...31 {
      let lists = (0..<count).map { topology.neighbours(of: $0, among: count) }
      for (node, list) in lists.enumerated() {
        #expect(list.allSatisfy { $0 != node && lists[$0].contains(node) })
        #expect(node == 0 || list.contains { $0 < node })
      }
    }
  }

  @Test func `only a defined code other than timeout and crash is definite`() {
    let definite = (Int64(-1)...1_001).filter { ErrorCode(rawValue: $0)?.isDefinite == true }
    #expect(definite == [1, 10, 11, 12, 14, 20, 21, 22, 30])
  }

  @Test func `names lead to their hosts, and others nowhere`() {
    let directory = Directory(servers: [NodeID(2), NodeID(3)], clientCount: 2)
    let names = ["n0", "n1", "c0", "c2", "seq-kv", "n2", "c3", "c01", "c+1", "", "client"]
    #expect(
      names.map { directory.host(of: $0)?.denseIndex } == [2, 3, 0, 0, 1]
        + Array(repeating: nil, count: 6))
  }

  @Test(arguments: [
    #"{"b":[],"a":{},"7":null,"07":[true,-1,2.50,1e400,123456789012345678901234567890]}"#,
    #""tab\t, quote\", \u001b and é""#,
  ])
  func `a body is passed on as it was written`(text: String) throws {
    #expect(try JSON(parsing: text).line == text)
  }

  @Test(arguments: [
    "", "{} {}", "{'a':1}", "[1,]", "{\"a\":NaN}", String(repeating: "[", count: 9_999),
  ])
  func `a line that is not one JSON value is refused`(text: String) {
    #expect(throws: HistoryError.self) { try JSON(parsing: text) }
  }

  @Test func `numbers in names and message IDs are not values`() {
    let text = #"01/01 00:00:12 n3 got {"msg_id":4,"in_reply_to":5,"values":[40,41]} 7ms"#
    #expect(Mentions.numbers(in: text) == [40, 41])
  }

  @Test func `a finding keeps the line that names a panic`() {
    var log = StandardErrorLog()
    for line in ["old", "panic: nil map"] + (1...20).map({ "\tframe \($0)" }) { log.add(line) }
    #expect(
      log.quote(calling: "stderr").text.hasPrefix(
        "its stderr ends with [panic: nil map | ... | frame 15 |"))
  }
}
