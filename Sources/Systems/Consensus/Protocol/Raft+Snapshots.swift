import Determinism
import ProtocolKit

/// How a log is kept short: dissertation, chapter 5.
extension Raft {
  /// Replaces the entries that were applied by what they add up to, when there are many.
  mutating func shorten(_ effects: inout Effects<Message>) {
    guard let interval = configuration.snapshotInterval, !compaction.isUnderWay,
      appliedIndex.number >= log.start.number + interval,
      let term = log.term(at: appliedIndex),
      let snapshot = state.snapshot(at: appliedIndex, term: term)
    else { return }
    effects.mark("snapshot-taken")
    write(snapshot, &effects)
  }

  /// Writes a snapshot down with everything that must outlive the journal before it.
  private mutating func write(
    _ snapshot: LogSnapshot<Application>, _ effects: inout Effects<Message>
  ) {
    let rest = log.entries(from: snapshot.index.next, atMost: log.lastIndex.number)
    let old = effects.journalEnd
    isHardStateDirty = true
    writeHardState(&effects, isCopy: true)
    begin(behind: snapshot, with: rest, at: write(.snapshot(snapshot, rest: rest), &effects))
    compaction.supersede(through: old, &effects)
  }

  /// Takes up a snapshot and the entries behind it, which one journal record holds.
  mutating func begin(
    behind snapshot: LogSnapshot<Application>, with rest: [RaftEntry<Application>],
    at position: JournalPosition
  ) {
    log = RaftLog(behind: snapshot, at: position)
    for entry in rest { log.append(entry, at: position) }
    commitIndex = max(commitIndex, snapshot.index)
    appliedIndex = max(appliedIndex, snapshot.index)
    durableIndex = max(durableIndex, snapshot.index)
  }

  /// Sends a follower what it cannot get entry by entry any more.
  mutating func send(
    _ snapshot: LogSnapshot<Application>, to peer: NodeID, in round: UInt64,
    _ effects: inout Effects<Message>
  ) {
    effects.send(
      .snapshot(InstallSnapshot(term: term, snapshot: snapshot, round: round)), to: peer)
    role.leadership?.followers[peer].nextIndex = snapshot.index.next
    role.leadership?.followers[peer].inFlight += 1
  }

  /// Takes over a leader's snapshot, unless we have committed as much.
  mutating func receive(
    _ message: InstallSnapshot<Application>, from leader: NodeID,
    _ effects: inout Effects<Message>
  ) {
    stepDownIfBehind(message.term, &effects)
    let snapshot = message.snapshot
    guard message.term == term else {
      let outcome = AppendReply.Outcome.conflict(
        at: snapshot.index, term: nil, first: snapshot.index)
      return promise(
        .appendReply(AppendReply(term: term, round: 0, outcome: outcome)), to: leader, &effects)
    }
    guard follow(leader, &effects) else { return }
    if snapshot.index > commitIndex {
      effects.mark("snapshot-installed")
      effects.note("\(id) installs the snapshot of \(leader) up to entry \(snapshot.index)")
      // Entries behind another one than the leader's are not the leader's either.
      if log.term(at: snapshot.index) != snapshot.term { truncate(from: log.start.next) }
      state.restore(snapshot)
      write(snapshot, &effects)
    }
    let reply = AppendReply(
      term: term, round: message.round, outcome: .matched(snapshot.index))
    promise(.appendReply(reply), to: leader, &effects)
  }
}
