import ProtocolKit
import TestKit
import Testing

@testable import AtomicCommit

/// One schedule for each known bug of atomic commit: it shows with the bug, and not without.
struct CommitDefectTests {
  private func breaks(
    _ property: String, _ defect: CommitDefects,
    with variant: CommitConfiguration.Variant = .presumedAbort,
    in script: (inout CommitScript) throws -> Void
  ) throws -> Bool {
    try expect(property) { isPlanted in
      var cluster = try CommitScript(planting: isPlanted ? defect : [], variant: variant)
      try script(&cluster)
    }
  }

  @Test func `a commitment is told before it is on the disk`() throws {
    #expect(
      try breaks("promises-are-durable", .decisionNotLogged) { cluster in
        try cluster.transferUpToVotes()
        try cluster.decide()
      })
  }

  @Test func `a one-phase commit is reported as failed because its outcome was evicted`() throws {
    #expect(
      try expect("users-hear-the-truth") { isPlanted in
        var cluster = try CommitScript(planting: isPlanted ? .outcomeEvicted : []) { $0.memory = 1 }
        try cluster.transfer(to: 2)
        try cluster.nodes.deliver(from: n1, to: n2)
        try cluster.nodes.deliver(from: n2, to: n1)
        try cluster.nodes.deliver(from: n1, to: n2)
        try cluster.nodes.sync(n2)
        cluster.nodes.dropAll()
        try cluster.transfer(to: 2, user: 2)
        try cluster.nodes.settle()
        try cluster.nodes.fire(cluster.first, at: n1)
        try cluster.nodes.settle()
      })
  }

  @Test func `a participant rolls back what it promised when it starts again`() throws {
    #expect(
      try breaks("same-decision", .forgottenPrepare) { cluster in
        try cluster.transferUpToVotes()
        cluster.nodes.losePower(n2)
        try cluster.nodes.restart(n2)
        try cluster.nodes.settle()
      })
  }

  @Test func `a participant that has voted aborts on its own`() throws {
    #expect(
      try breaks("same-decision", .unilateralAbort) { cluster in
        try cluster.transferUpToVotes()
        try cluster.nodes.fire(cluster.first, at: n2)
        try cluster.nodes.settle()
      })
  }

  @Test func `a commitment is forgotten that a participant has not heard of`() throws {
    #expect(
      try breaks("same-decision", .forgottenEarly) { cluster in
        try cluster.transferUpToVotes()
        try cluster.decide()
        cluster.nodes.drop(from: n1, to: n2)
        try cluster.nodes.settle([n1, n3])
        try cluster.nodes.fire(cluster.first, at: n2)
        try cluster.nodes.settle()
      })
  }

  @Test func `who asks again is told of a failure that is none`() throws {
    #expect(
      try breaks("users-hear-the-truth", .timeoutIsFailure) { cluster in
        try cluster.transfer()
        try cluster.transfer()
        try cluster.nodes.settle()
      })
  }

  @Test func `who takes up a journal does not lock what is in doubt`() throws {
    #expect(
      try breaks("locked-until-the-end", .locksNotRebuilt) { cluster in
        try cluster.transferUpToVotes()
        cluster.nodes.losePower(n2)
        cluster.nodes.dropAll()
        try cluster.nodes.restart(n2)
        cluster.nodes.dropAll()
        try cluster.transfer(user: 2)
        try cluster.askParticipants()
      })
  }

  @Test func `locks are released with the vote`() throws {
    #expect(
      try breaks("locked-until-the-end", .earlyRelease) { cluster in
        try cluster.transferUpToVotes()
        try cluster.transfer(user: 2)
        try cluster.askParticipants()
      })
  }

  @Test func `nobody wrote down who was asked to vote, and commitment is presumed`() throws {
    #expect(
      try breaks("promises-are-durable", .collectingNotLogged, with: .presumedCommit) { cluster in
        try cluster.transferUpToVotes()
        cluster.nodes.losePower(n1)
        cluster.nodes.dropAll()
        try cluster.nodes.restart(n1)
        try cluster.nodes.fire(cluster.first, at: n2)
        try cluster.nodes.settle()
      })
  }

  @Test func `a participant that decides alone does an operation again`() throws {
    #expect(
      try breaks("users-hear-the-truth", .doneAgain) { cluster in
        try cluster.transfer(to: 2)
        try cluster.nodes.deliver(from: n1, to: n2)
        try cluster.nodes.deliver(from: n2, to: n1)
        try cluster.nodes.deliver(from: n1, to: n2)
        try cluster.nodes.sync(n2)
        cluster.nodes.losePower(n1)
        cluster.nodes.dropAll()
        try cluster.nodes.restart(n1)
        try cluster.transfer(to: 2)
        try cluster.nodes.settle()
      })
  }
}
