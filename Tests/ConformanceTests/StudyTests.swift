import Determinism
import Exploration
import ProtocolKit
import Simulation
import TestKit
import Testing

/// A run that somebody studies is the run of its seed, wherever it stands and whatever was done to it.
@Suite struct StudyTests {
  private func study(_ name: String, seed: UInt64) throws -> StudiedRun {
    try #require(try Repository.experiment(named: name).study(seed: seed))
  }

  @Test(arguments: [("raft/swarm", UInt64(7)), ("fencing/swarm", 3)])
  func `going back and forth leads through the events of the run`(name: String, seed: UInt64) throws
  {
    let record = try Repository.experiment(named: name).run(seed: seed, recording: .events)
    let digests = record.recorder.digests
    var (run, dice) = (try study(name, seed: seed), Dice(seed: seed))
    for _ in 0..<5 {
      let target = dice.below(digests.count)
      run.go(to: EventID(UInt64(target) + 1))
      #expect(run.world.digest.value == digests[target])
      #expect(run.event == record.recorder.events[target])
      #expect(run.past.eventCount == UInt64(target))
    }
    run.go(to: EventID(.max))
    #expect(run.world.eventCount == record.outcome.events)
    #expect(run.ending?.event.number == record.outcome.events)
    #expect(run.judged().outcome.verdict == record.outcome.verdict)
    run.go(to: .genesis)
    #expect(run.event == nil && run.world.eventCount == 0)
  }

  @Test func `a violated rule is where the run ends`() throws {
    let (name, seed) = ("raft/defects/raft-stale-vote-reply", UInt64(0xce17_718b_df39_4cef))
    let finding = try Repository.experiment(named: name).run(seed: seed).outcome.finding
    var run = try study(name, seed: seed)
    run.go(to: EventID(.max))
    #expect(run.ending?.violation?.property == finding?.property)
    #expect(run.judged().outcome.finding == finding)
    run.go(to: EventID(run.world.eventCount - 1))
    #expect(run.judged().outcome.finding == nil)
  }

  @Test func `landmarks are events, times, places in the protocol and states`() throws {
    var run = try study("raft/steady", seed: 1)
    let isElected = run.go(on: .mark("leader-elected"))
    #expect(isElected)
    #expect(run.world.marks["leader-elected"] == 1 && run.past.marks["leader-elected"] == nil)
    let leader = try #require(run.event?.node)
    #expect(run.world.view(of: leader).isLeading)
    _ = run.go(on: .event { $0.kind == .deliver && $0.node == leader })
    #expect(run.event?.kind == .deliver && run.event?.node == leader)
    let instant = run.world.now + .milliseconds(100)
    run.go(to: instant)
    #expect(run.world.now <= instant && instant - run.world.now < .milliseconds(10))
    let isDown = run.go(on: .status(leader, .down))
    #expect(!isDown)
    #expect(run.ending?.event.number == run.world.eventCount)
  }

  @Test func `what is done by hand happens again wherever the run is looked at from`() throws {
    var run = try study("raft/steady", seed: 1)
    _ = run.go(on: .mark("leader-elected"))
    let leader = try #require(run.event?.node)
    let values = ParameterValues([("node", .node(leader))], of: FaultKind.crash.scripted)
    run.intervene(.begin(.crash, with: values, for: .milliseconds(300)))
    #expect(run.world.view(of: leader).status == .down)
    run.go(to: EventID(run.world.eventCount + 500))
    let message = try #require(run.world.messagesUnderWay.first)
    run.intervene(.drop(message.id))
    let (digest, count) = (run.world.digest, run.world.eventCount)
    run.go(to: EventID(5))
    run.go(to: EventID(count))
    #expect(run.world.digest == digest)
    run.go(to: EventID(.max))
    #expect(run.record(.none).outcome.digest == run.world.digest)
    // The end lies elsewhere once the past is another.
    run.go(to: EventID(count))
    let other = run
    run.intervene(.delay(try #require(run.world.messagesUnderWay.first).id, by: .milliseconds(9)))
    #expect(run.interventions.count == 3 && other.interventions.count == 2)
    #expect(run.ending == nil && other.ending != nil)
  }
}
