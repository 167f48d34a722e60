import Determinism
import ProtocolKit
import TestKit
import Testing
import Workloads

@testable import Consensus

/// Raft's rules follow snapshots, and judge them.
struct SnapshotRuleTests {
  /// A sum, which one command restores.
  private struct Sum: ReplicatedApplication {
    var total: UInt64 = 0

    mutating func apply(_ command: UInt64) -> UInt64 {
      total += command
      return total
    }

    func answer(_ query: UInt64) -> UInt64 { total }
    var summary: [UInt64]? { [total] }
    func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(total) }
  }

  private static let configuration = RaftConfiguration(members: .first(3))
  private var rules = RaftInvariants<Sum>(configuration: configuration, nodeCount: 3)

  private static func entries(_ count: Int) -> [RaftEntry<Sum>] {
    Array(
      repeating: RaftEntry(term: RaftTerm(1), payload: .command(.none, sequence: 0, 1)),
      count: count)
  }

  /// A follower whose entries each add one, in the journal records from 1 on.
  private func server(_ node: NodeID, entries: Int, commit: Int = 0) throws -> Raft<Sum> {
    var server = try Raft<Sum>(id: node, configuration: Self.configuration, recovery: .firstStart)
    server.term = RaftTerm(1)
    for (offset, entry) in Self.entries(entries).enumerated() {
      server.log.append(entry, at: JournalPosition(UInt64(offset) + 1))
    }
    var effects = Effects<RaftMessage<Sum>>(isNarrated: false)
    server.commit(upTo: LogIndex(commit), &effects)
    return server
  }

  private mutating func see(_ server: Raft<Sum>, synced: UInt64) throws(InvariantViolation) {
    try rules.observe(server, at: server.id, synced: JournalPosition(synced))
  }

  /// The first two servers have seven entries on disk, of which five are committed.
  init() throws {
    for node in [n1, n2] { try see(server(node, entries: 7), synced: 7) }
    try see(server(n1, entries: 7, commit: 5), synced: 7)
  }

  /// What the rules say when the third server installs a snapshot.
  private mutating func install(upTo index: Int, term: UInt64 = 1, sum: UInt64) throws -> String? {
    var late = try server(n3, entries: 0)
    let snapshot = LogSnapshot<Sum>(index: LogIndex(index), term: RaftTerm(term), summary: [sum])
    var effects = Effects<RaftMessage<Sum>>(isNarrated: false)
    try late.receive(
      .snapshot(InstallSnapshot(term: RaftTerm(2), snapshot: snapshot, round: 1)), from: n1,
      &effects)
    #expect(late.log.start == LogIndex(index))
    do {
      try see(late, synced: 0)
      return nil
    } catch {
      return error.property
    }
  }

  @Test mutating func `an installed snapshot of committed entries breaks nothing`() throws {
    #expect(try install(upTo: 5, sum: 5) == nil)
  }

  @Test mutating func `a snapshot of uncommitted entries is a violation`() throws {
    #expect(try install(upTo: 6, sum: 6) == "state-machine-safety")
  }

  @Test mutating func `a snapshot that ends in another term is a violation`() throws {
    #expect(try install(upTo: 5, term: 2, sum: 5) == "state-machine-safety")
  }

  @Test mutating func `a snapshot with another state is a violation`() throws {
    #expect(try install(upTo: 5, sum: 4) == "equal-state")
  }

  @Test mutating func `a candidate that hides the term of its snapshot is a violation`() throws {
    var candidate = try server(n2, entries: 7, commit: 5)
    candidate.term = RaftTerm(2)
    candidate.role = .candidate(Candidacy(ownVote: JournalPosition(8), quorum: 2))
    try see(candidate, synced: 7)
    let request = RequestVote(term: RaftTerm(2), lastIndex: LogIndex(7), lastTerm: .zero)
    let violation = #expect(throws: InvariantViolation.self) {
      try rules.observeSend(of: .requestVote(request), from: n2, to: n3)
    }
    #expect(violation?.property == "election-restriction")
  }

  @Test func `a snapshot record restores the store and the response of each session`() throws {
    var state = SessionedApplication(KeyValueStore(), maxSessions: 4)
    let swap = RaftEntry<KeyValueStore>.Payload.command(
      SessionID(1), sequence: 1, .compareAndSet(key: 7, expected: nil, new: 3))
    _ = state.apply(.openSession, at: LogIndex(1))
    _ = state.apply(swap, at: LogIndex(2))
    var writer = ByteWriter()
    let taken = try #require(state.snapshot(at: LogIndex(2), term: RaftTerm(1)))
    RaftRecord.snapshot(taken, rest: []).encode(into: &writer)
    var reader = ByteReader(writer.bytes)
    var restored = SessionedApplication(KeyValueStore(), maxSessions: 4)
    if case .snapshot(let read, _) = try RaftRecord<KeyValueStore>(from: &reader) {
      restored.restore(read)
    }
    #expect(reader.isAtEnd && restored.application.values[7] == 3)
    guard case .response(.written) = restored.apply(swap, at: LogIndex(3)) else {
      Issue.record("the retry did not get the first response")
      return
    }
  }

  @Test mutating func `entries stay durable while the snapshot that rewrites them is not synced`()
    throws
  {
    var compacted = try server(n2, entries: 7, commit: 5)
    let snapshot = LogSnapshot<Sum>(index: LogIndex(5), term: RaftTerm(1), summary: [5])
    compacted.begin(behind: snapshot, with: Self.entries(2), at: JournalPosition(8))
    try see(compacted, synced: 7)
    let checks = rules.counts[.durability]
    try see(server(n1, entries: 7, commit: 7), synced: 7)
    #expect(rules.counts[.durability] == checks + 1)
    // A power loss takes the snapshot and leaves the old records.
    rules.observeCrash(of: n2, journalEnd: JournalPosition(7))
    try see(server(n2, entries: 7), synced: 7)
    #expect(rules.ghosts[n2].log.count == 7)
  }

  @Test mutating func `a snapshot that drops committed entries behind it is a violation`() throws {
    try see(server(n1, entries: 7, commit: 7), synced: 7)
    var compacted = try server(n2, entries: 7, commit: 5)
    let snapshot = LogSnapshot<Sum>(index: LogIndex(5), term: RaftTerm(1), summary: [5])
    compacted.begin(behind: snapshot, with: [], at: JournalPosition(8))
    let violation = #expect(throws: InvariantViolation.self) { try see(compacted, synced: 8) }
    #expect(violation?.property == "durability")
  }
}
