import Histories
import Testing

@testable import OrreryServers

/// How invariants read lines, and how the states of replicas are compared.
@Suite struct RoleInvariantTests {
  @Test(
    arguments: [
      ("at term {term}", "became leader at term 16.", ["16"]),
      ("{id} became * term {term}", #"{"msg":"8e9e became leader at term 2"}"#, ["8e9e", "2"]),
      (
        #""index":{index},*"hash":"{hash}""#, #"{"index":7,"size":120,"hash":"9f3c"}"#,
        ["7", "9f3c"]
      ),
      ("zxid {epoch}/{count}", "zxid 3/a1/b", ["3", "a1/b"]),
      ("for {peer} at", "for nobody, then for 10.0.0.2:80 at once", ["10.0.0.2:80"]),
      ("{ term={term} }", "{ term=5 }", ["5"]), ("für {wer}", "stimmt für Zoë!", ["Zoë"]),
      ("term {term}", "term ", nil), ("b * a {x}", "a 1 b ", nil),
      ("term {term} ends", "term 1 2 ends", nil),
    ] as [(String, String, [String]?)])
  func aPatternCapturesWords(pattern: String, line: String, captures: [String]?) {
    #expect(LinePattern(pattern).match(in: Array(line.utf8))?.captures == captures)
  }

  @Test func aMatchHasTheRangeThatThePatternCovers() {
    let line = Array("INFO voted for n2 [log 7] at term 3 (again)".utf8)
    #expect(LinePattern("voted * term {term}").match(in: line)?.range == 5..<35)
  }

  @Test(arguments: [
    ("12:01 a1f3 leads at term 2", "12:07 b7c9 leads at term 2", true),
    ("orders: leads at term 2", "users: leads at term 2", false),
    ("[region 5] leads at term 2", "[region 6] leads at term 2", false),
    ("leads at term 2 shard_id=5", "leads at term 2 shard_id=6", false),
    ("group5 leads at term 2", "group6 leads at term 2", false),
  ])
  func replicaGroupsHaveTermsOfTheirOwn(one: String, other: String, areRivals: Bool) throws {
    #expect((try #require(LeaderTerm(in: one)).key == LeaderTerm(in: other)?.key) == areRivals)
  }

  @Test func anOverlongWordIsNoCapture() {
    #expect(
      LinePattern("= {x}").match(in: Array("= ".utf8) + Array(repeating: 97, count: 300)) == nil)
  }

  @Test(
    arguments: [
      ("12:00:01 8e9e became leader at term 2", "2"), (#"{"attr":{"newEpoch":0x1f}}"#, "0x1f"),
      ("leader_epoch=4 view: 9", "4 9"), ("LEADER ELECTION TOOK - 203 MS", nil),
      ("leads shard 3", nil),
      ("leads in the background 5 s", nil), ("term ended", nil),
    ] as [(String, String?)])
  func onlyANamedNumberIsATerm(line: String, term: String?) {
    #expect(LeaderTerm(in: line)?.numbers.joined(separator: " ") == term)
  }

  @Test(
    arguments: [
      (#"{"a":1,"b":[{"c":1,"d":2}]}"#, #"{"b":[{"d":2,"c":1}],"a":1}"#, nil),
      ("[1,2,3,4]", "[1,4]", "y lacks 2 and 1 more of what x has"),
      ("[1]", "[1,1]", "the length is 1 on x, and 2 on y"),
      ("[1,2]", "[2,1]", "x has 1 at [0], and y has 2"),
      (#"{"a":{"b":1}}"#, #"{"a":{"b":1,"c":1}}"#, #"x lacks "c" of what y has at a"#),
      (#"{"a":{"b":1}}"#, #"{"a":{"b":"1"}}"#, #"x has 1 at a.b, and y has "1""#),
    ] as [(String, String, String?)])
  func theFirstDifferenceIsNamed(one: String, other: String, words: String?) throws {
    #expect(
      StateDifference.words(
        between: try JSON(parsing: one), and: try JSON(parsing: other), of: ("x", "y")) == words)
  }
}
