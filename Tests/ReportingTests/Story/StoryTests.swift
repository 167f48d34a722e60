import Determinism
import Histories
import ProtocolKit
import Testing

@testable import Checking
@testable import Exploration
@testable import Reporting
@testable import Simulation

/// What a story says, apart from its layout.
@Suite struct StoryTests {
  private let cut = Fault.cut(
    CutFault(shape: .split, group: [NodeID(0)], others: [NodeID(1), NodeID(2)]))

  /// A write that a majority has, and a read at a server that does not know of it.
  private func staleRead() -> ScriptedRun {
    var run = ScriptedRun(servers: 2, clients: 2)
    let key = Value.integer(4)
    let write = run.ask(
      10, at: 3,
      Invocation(process: ProcessID(0), function: "write", key: key, input: .integer(1)))
    let begun = run.fault(
      .cut(CutFault(shape: .isolate, group: [NodeID(0)], others: [NodeID(1)])),
      from: 11, to: 90)
    let wrote = run.message(
      12, "write 1", from: 3, to: 1, sentBy: 1, .told("n1 stores 1"),
      .lost(message: "copy of 1", from: NodeID(0), to: NodeID(1), .cut))
    run.learn(13, at: 3, from: 1, sentBy: wrote, write, .ok(.none))
    let read = run.ask(
      50, at: 4, Invocation(process: ProcessID(1), function: "read", key: key))
    let asked = run.message(51, "read", from: 4, to: 2, sentBy: UInt64(begun) + 3)
    run.learn(52, at: 4, from: 2, sentBy: asked, read, .ok(.none))
    run.explanation = Explanation(
      key: key, operation: read, event: 3, isFirst: true, completedBefore: 1,
      linearization: [write],
      possibleStates: ["1"], possibleStateCount: 1)
    run.essential = EssentialOperations(
      operations: [write, read], forgotten: 5, isSufficient: true)
    return run
  }

  @Test func `a lost write is told from what clients saw to why that is impossible`() throws {
    let story = try #require(Story(staleRead().record))
    #expect(story.headline == "A read returned nothing although something had been written.")
    #expect(story.key == "4")
    #expect(story.clients.map(\.node) == ["n3", "n4"])
    #expect(story.clients.map(\.text) == ["write 1", "read"])
    #expect(story.clients.map(\.answer) == ["ok", "nil"])
    #expect(story.clients.map(\.is_impossible) == [false, true])
    #expect(
      story.happened.map(\.text) == [
        "n3 invokes write 1.",
        "F1 partitions n1 from n2, for 79.0 ms.",
        "n1 receives \"write 1\" from n3. n1 stores 1. Its \"copy of 1\" to n2 is lost (F1).",
        "n3 completes write 1 -> ok (reply from n1).",
        "n4 invokes read.",
        "n4 completes read -> nil (reply from n2).",
      ])
    #expect(
      story.why == [
        "\"write 1\" ended at 13.0 ms, before \"read -> nil\" began at 50.0 ms.",
        "So every linearization has them in this order.",
        "When the read took effect, key 4 could only be 1, so it cannot return nil.",
        "No placement of the 5 other operations makes the history valid.",
      ])
    #expect(story.faults.map(\.name) == ["F1"])
    #expect(story.diagram.borders.map(\.pairs) == [[["n2", "n1"], ["n1", "n2"]]])
  }

  @Test func `a broken rule is told with the reason why it is one`() throws {
    var run = ScriptedRun()
    run.timer(1, at: 2, .told("n2 begins"))
    run.detail = "\(NodeID(1)) broke it"
    let story = try #require(Story(run.record))
    #expect(story.headline == "n2 broke it.")
    #expect(story.why == ["It matters."])
    #expect(story.clients.isEmpty && story.key == nil && story.needed == nil)
  }

  @Test func `only faults that play a part have a name`() throws {
    var run = ScriptedRun()
    _ = run.fault(cut, from: 1, to: 3)
    let early = run.add(3, .faultEnds, at: 1, cause: 1, .fault(cut, number: 0, lasts: .zero))
    _ = run.fault(.crash(CrashFault(node: NodeID(2))), from: 4, to: 20)
    _ = run.fault(.pause(PauseFault(node: NodeID(1))), from: 5, to: 20)
    run.timer(6, at: 2, .told("n2 acts"))
    #expect(early == 2)
    let untested = try #require(Story(run.record))
    #expect(untested.faults.map(\.text) == ["pause n2"])
    var (never, mostly) = (Ablation.Tally(), Ablation.Tally())
    for number in 0..<16 {
      never.add(with: .same, without: .none)
      mostly.add(with: .same, without: number == 0 ? .none : .same)
    }
    let report = Ablation(
      trials: [
        Ablation.Trial(item: .fault(1), effect: .none, tally: never),
        Ablation.Trial(
          item: .trouble(.reordering), effect: .other(property: "p", kind: "k"), tally: mostly),
      ], together: [.fault(2), .trouble(.loss)], withoutTogether: 5, withTogether: 6,
      earlierFaults: 1, runs: 3)
    let tested = try #require(Story(run.record) { _ in report })
    #expect(tested.faults.map(\.text) == ["crash n3"])
    let needed = try #require(tested.needed)
    #expect(
      needed.alone.map(\.text) == ["F1 crash n3", "message reordering"])
    #expect(needed.alone.map(\.without) == [0, 15] && needed.alone.map(\.with) == [16, 16])
    #expect(needed.alone.map(\.role) == [.needed, .needless] && needed.tries == 6)
    #expect(needed.alone.map(\.instead) == [nil, "p: k"])
    #expect(needed.together[0].hasPrefix("pause n2 at "))
    #expect(
      needed.together[1] == "message loss" && needed.without_together == 5)
  }

  @Test func `a needed fault is in the story, however long ago it ended`() throws {
    var run = ScriptedRun(servers: 2, clients: 1)
    run.end(3, of: run.fault(.crash(CrashFault(node: NodeID(0))), from: 1, to: 3))
    let read = run.ask(900, at: 3, Invocation(process: ProcessID(0), function: "read"))
    run.learn(901, at: 3, from: 2, sentBy: 0, read, .ok(.integer(1)))
    run.essential = EssentialOperations(operations: [read], forgotten: 0, isSufficient: false)
    #expect(try #require(Story(run.record)).faults.isEmpty)
    var tally = Ablation.Tally()
    for _ in 0..<16 { tally.add(with: .same, without: .none) }
    let blame = Ablation(trials: [.init(item: .fault(0), effect: .none, tally: tally)])
    let story = try #require(Story(run.record) { _ in blame })
    #expect(story.needed?.decided.map(\.text) == ["F1 crash n1"])
    #expect(story.happened.first?.text.hasPrefix("F1 ") == true)
  }

  @Test func `a story names the role of each node, and counts a long run in seconds`() throws {
    var run = ScriptedRun(servers: 3, clients: 1)
    let sent = run.timer(412_345, at: 4, .told("n4 begins"))
    run.message(412_346, from: 4, to: 1, sentBy: sent, .told("n1 is wrong"))
    let lines = StoryText(try #require(Story(run.record)), width: 80).lines.map(\.text)
    #expect(lines.contains("NODES  n1 to n3: server; n4: client"))
    #expect(lines.contains("   1. 412.3450 s  n4 begins."))
    let words = lines.map { $0.split(separator: " ") }
    let lanes = try #require(words.firstIndex(of: ["s", "n1", "n4"]))
    #expect(words[lanes + 1] == ["server", "client"])
  }

  @Test func `a violation is tested from the first event of its story`() throws {
    var since: Instant?
    var run = ScriptedRun()
    run.timer(7, at: 3, .told("n3 does something else"))
    let first = run.timer(8, at: 1)
    run.message(9, from: 1, to: 2, sentBy: first, .told("n2 is wrong"))
    _ = Story(run.record) { instant in
      since = instant
      return nil
    }
    #expect(since == .start + .milliseconds(8))
    run.isAboutAll = true
    _ = Story(run.record) { instant in
      since = instant
      return nil
    }
    #expect(since == .start)
  }

  @Test func `quiet parts are folded with what happened and got lost in them`() throws {
    var run = ScriptedRun()
    let first = run.timer(10, at: 1, .told("n1 begins"))
    for time in Int64(20)..<25 {
      run.timer(
        time, at: 3, .lost(message: "m", from: NodeID(2), to: NodeID(0), .chance))
    }
    run.message(100, from: 1, to: 2, sentBy: first, .told("n2 ends it"))
    let rows = try #require(Story(run.record)).diagram.rows
    #expect(rows.map(\.kind) == [.timer, .gap, .message])
    #expect(rows[1].label == "5 events, 5 lost" && rows[1].ns == 90_000_000)
  }

  @Test func `a message that something overtook tells when it was sent`() throws {
    var run = ScriptedRun()
    let vote = run.timer(1, at: 1, .told("n1 votes in term \(Subject("term", name: 1))"))
    run.timer(5, at: 2, .told("n2 is in term \(Subject("term", name: 2))"))
    run.message(9, "vote", from: 1, to: 2, sentBy: vote, .told("n2 counts it"))
    run.detail = "\(NodeID(1)) counts in term \(Subject("term", name: 2))"
    let story = try #require(Story(run.record))
    #expect(
      story.happened.last?.text == "n2 receives \"vote\" from n1 (sent at 1.0 ms). n2 counts it.")
  }

  @Test func `the records for other programs have three cells on one line`() throws {
    var run = staleRead()
    run.timer(53, at: 4, .told("n4 says\ttwo\nlines"))
    for record in try #require(Story(run.record)).records {
      #expect(record.count == 3)
      #expect(!record.joined().contains { $0 == "\t" || $0 == "\n" })
    }
  }
}
