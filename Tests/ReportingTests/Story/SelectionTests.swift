import Determinism
import Histories
import ProtocolKit
import Testing

@testable import Checking
@testable import Exploration
@testable import Reporting
@testable import Simulation

/// Which events a story shows although no short chain of messages leads to them, and which it hides.
@Suite struct SelectionTests {
  private func saga(_ number: Int) -> Subject { Subject("saga", name: "s\(number)") }

  private func steps(_ run: ScriptedRun) throws -> [String] {
    try #require(Story(run.record)).happened.map(\.text)
  }

  @Test func `the one rare note about a hot key is shown, at whichever node`() throws {
    let key = Subject("key", name: 0)
    var run = ScriptedRun()
    for time in Int64(0)..<200 {
      run.timer(time, at: 1, .told("n1 serves k\(key)"))
      if time == 20 { run.timer(time, at: 3, .told("n3 purges the tombstone of k\(key)")) }
      if time == 30 { run.timer(time, at: 3, .told("n3 serves k\(key)")) }
    }
    run.detail = "\(NodeID(0)) and \(NodeID(1)) resurrected k\(key)"
    let told = try steps(run)
    #expect(told.first == "n3 purges the tombstone of k0.")
    #expect(told.count < 12)
  }

  @Test func `a saga that only shared an fsync is left out, a vote in another term is not`() throws
  {
    var run = ScriptedRun()
    let other = run.timer(1, at: 1, .told("n1 starts \(saga(2))"))
    run.message(2, "book s1", from: 1, to: 2, sentBy: other, .told("n2 books \(saga(1))"))
    run.detail = "\(NodeID(1)) booked \(saga(1)) twice"
    #expect(try steps(run) == ["n2 receives \"book s1\" from n1. n2 books s1."])

    var election = ScriptedRun()
    let (old, new) = (Subject("term", name: 4), Subject("term", name: 5))
    let vote = election.timer(1, at: 1, .told("n1 votes in term \(old)"))
    election.message(2, "vote in term 4", from: 1, to: 2, sentBy: vote, .told("n2 leads \(new)"))
    election.detail = "\(NodeID(1)) leads term \(new)"
    #expect(try steps(election).first == "n1 votes in term 4.")
  }

  @Test func `of a batch only the notes about the same value are shown, each once`() throws {
    let key = Subject("key", name: 0)
    let (lost, other) = (Subject("value", name: 7), Subject("value", name: 8))
    var run = ScriptedRun()
    run.timer(
      1, at: 1, .told("n1 acks \(other) of k\(key)"), .told("n1 acks \(lost) of k\(key)"),
      .told("n1 acks \(lost) of k\(key)"))
    run.detail = "\(lost) of k\(key) is lost"
    #expect(try steps(run) == ["n1 acks 7 of k0."])
  }

  @Test func `a lost message of another saga in the same batch is not told`() throws {
    var run = ScriptedRun()
    let (from, to) = (NodeID(0), NodeID(1))
    run.timer(
      1, at: 1, .told("n1 retries \(saga(1))"), .told("n1 retries \(saga(2))"),
      .lost(message: "pay s2", from: from, to: to, .chance),
      .lost(message: "book s1", from: from, to: to, .chance))
    run.detail = "\(saga(1)) is lost"
    #expect(try steps(run) == ["n1 retries s1. Its \"book s1\" to n2 is lost in the network."])
  }

  @Test func `a rare event at a node of the story is shown, though it names no subject`() throws {
    var run = ScriptedRun()
    for time in Int64(0)..<100 { run.timer(time, at: 3, .told("n3 starts \(saga(9))")) }
    run.timer(100, at: 1, .told("n1 starts \(saga(1))"))
    run.timer(101, at: 1, .told("n1 shrinks its quorum"))
    run.timer(102, at: 2, .told("n2 shrinks its quorum"))
    run.timer(103, at: 1, .told("n1 ends \(saga(1))"))
    run.detail = "\(saga(1)) is lost"
    #expect(try steps(run) == ["n1 starts s1.", "n1 shrinks its quorum.", "n1 ends s1."])
  }

  @Test func `an anomaly's first sentence is the headline, and its values are the topic`() throws {
    var run = ScriptedRun(servers: 2, clients: 1)
    let add = run.ask(
      1, at: 3, Invocation(process: ProcessID(0), function: "add", input: .integer(121)))
    run.timer(2, at: 2, .told("n2 discards \(Subject("value", name: 121))"))
    run.timer(3, at: 2, .told("n2 discards \(Subject("value", name: 122))"))
    run.learn(4, at: 3, from: 1, sentBy: 0, add, .ok(.none))
    run.essential = EssentialOperations(operations: [add], forgotten: 0, isSufficient: false)
    let anomaly = Anomaly(
      "lost", operations: [add],
      structuredText: "element 121 of \(process: ProcessID(0)) was lost. No read returns it")
    (run.anomaly, run.detail) = (anomaly, Sentence(anomaly.text))
    let story = try #require(Story(run.record))
    #expect(story.headline == "Element 121 of n3 was lost.")
    #expect(story.why == ["No read returns it.", "It matters."])
    #expect(story.happened.map(\.event) == [1, 2, 4])
  }

  @Test func `only references are renamed, and only a mentioned transaction gets its name`() throws
  {
    var run = ScriptedRun(servers: 2, clients: 1)
    let adds = [Int64(1), 3].map { time in
      let add = run.ask(
        time, at: 3, Invocation(process: ProcessID(0), function: "add", input: .integer(time)))
      run.learn(time + 1, at: 3, from: 1, sentBy: 0, add, .ok(.none))
      return add
    }
    run.essential = EssentialOperations(operations: adds, forgotten: 0, isSufficient: false)
    let anomaly = Anomaly(
      "lost", operations: adds,
      structuredText: "\(transaction: 1) of \(process: ProcessID(0)) lost \"T0 of process 0\"")
    (run.anomaly, run.detail) = (anomaly, Sentence(anomaly.text))
    let story = try #require(Story(run.record))
    #expect(story.headline == "T1 of n3 lost \"T0 of process 0\".")
    #expect(story.clients.map { $0.readable_text ?? $0.text } == ["add 1", "add T1 3"])
  }

  @Test func `a restart between two steps of a node is shown, blamed or not`() throws {
    var run = ScriptedRun()
    run.timer(1, at: 2, .told("n2 grants \(saga(1))"))
    for (node, time) in [(1, Int64(2)), (2, 4)] {
      let crash = run.fault(.crash(CrashFault(node: NodeID(node))), from: time, to: time + 1)
      run.end(time + 1, of: crash)
    }
    run.timer(6, at: 2, .told("n2 grants \(saga(1))"))
    run.detail = "\(saga(1)) was granted twice"
    let story = try #require(Story(run.record) { _ in Ablation(trials: []) })
    #expect(story.faults.map(\.text) == ["crash n2"])
  }

  @Test func `a read of a failed write says so`() throws {
    var run = ScriptedRun(servers: 1, clients: 1)
    let write = run.ask(
      1, at: 2, Invocation(process: ProcessID(0), function: "write", input: .integer(8)))
    run.learn(2, at: 2, from: 1, sentBy: 0, write, .fail)
    let read = run.ask(3, at: 2, Invocation(process: ProcessID(0), function: "read"))
    run.learn(4, at: 2, from: 1, sentBy: 0, read, .ok(.integer(8)))
    run.explanation = Explanation(
      key: nil, operation: read, event: 3, isFirst: true, completedBefore: 1, linearization: [],
      possibleStates: ["nil"], possibleStateCount: 1)
    run.essential = EssentialOperations(operations: [read], forgotten: 1, isSufficient: true)
    let story = try #require(Story(run.record))
    #expect(story.headline == "A read returned 8, whose write was reported as failed.")
    #expect(story.clients.map(\.answer) == ["failed", "8"])
    #expect(story.happened.map(\.text).contains("n2 completes write 8 -> failed (reply from n1)."))
  }

  @Test func `long quotations are abridged, short ones are not`() {
    let long = String(repeating: "x", count: 101)
    #expect(
      StoryWords.clippingQuotes("n1 logs \"\(long)\".") == "n1 logs \"\(long.prefix(60))...\".")
    #expect(StoryWords.clippingQuotes("a \" \(long)") == "a \" \(long)")
  }
}
