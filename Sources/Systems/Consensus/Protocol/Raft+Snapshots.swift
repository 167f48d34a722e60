import Determinism
import ProtocolKit

/// How a log is kept short: dissertation, chapter 5.
///
/// A snapshot holds all that its entries have decided: the application, the sessions and the configuration.
extension Raft {
  /// Replaces the entries that were applied by what they add up to, when there are many.
  mutating func shorten(_ effects: inout Effects<Message>) {
    guard let interval = configuration.snapshotInterval, !compaction.isUnderWay,
      appliedIndex.number >= log.start.number + interval,
      let term = log.term(at: appliedIndex),
      let snapshot = state.snapshot(at: appliedIndex, term: term)
    else { return }
    effects.mark("snapshot-taken")
    var complete = snapshot
    // A later configuration may still be truncated, and then this one is in force again.
    if let roster { complete.configurations = [roster.version(at: appliedIndex)] }
    if let latest = roster?.latest, latest.index > appliedIndex,
      defects.contains(.snapWrongConfiguration)
    {
      effects.note(
        """
        \(id) takes a snapshot up to entry \(appliedIndex) with the configuration of the later \
        entry \(latest.index)
        """)
      complete.configurations = [latest]
    }
    if defects.contains(.snapDropsSessions) {
      effects.note(
        "\(id) takes a snapshot up to entry \(appliedIndex) without its sessions"
          + "\(about: Subject.sessions(of: id))")
      complete.sessions = []
    }
    write(complete, &effects)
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
    if let version = snapshot.configurations.first { roster = Roster(version) }
    for entry in rest {
      log.append(entry, at: position)
      if let seats = entry.seats { roster?.append(seats, at: log.lastIndex) }
    }
    commitIndex = max(commitIndex, snapshot.index)
    appliedIndex = max(appliedIndex, snapshot.index)
    durableIndex = max(durableIndex, snapshot.index)
  }

  /// Sends a follower what it cannot get entry by entry any more.
  @inline(never)
  mutating func sendSnapshot(
    to peer: NodeID, hasRoom: Bool, mayRepeat: Bool, _ effects: inout Effects<Message>
  ) {
    guard let snapshot = log.snapshot, let round = role.leadership?.round else { return }
    guard features.snapshotChunkSize == nil else {
      return sendInChunks(snapshot, to: peer, mayRepeat: mayRepeat, &effects)
    }
    guard hasRoom || mayRepeat else { return }
    let message = InstallSnapshot(
      term: term, snapshot: snapshot, round: round, addressee: generation(of: peer))
    effects.send(.snapshot(message), to: peer)
    role.leadership?.followers[peer].nextIndex = snapshot.index.next
    role.leadership?.followers[peer].inFlight += 1
  }

  /// Takes over a leader's snapshot, unless we have committed as much.
  mutating func receive(
    _ message: InstallSnapshot<Application>, from leader: NodeID,
    _ effects: inout Effects<Message>
  ) {
    if isMisaddressed(message.addressee, by: leader, &effects) { return }
    stepDownIfBehind(message.term, &effects)
    guard message.term == term else {
      let index = message.snapshot.index
      let refusal = AppendReply(
        term: term, round: 0, outcome: .conflict(at: index, term: nil, first: index),
        generation: generation)
      return promise(.appendReply(refusal), to: leader, &effects)
    }
    guard follow(leader, &effects), let snapshot = assemble(message, from: leader, &effects)
    else { return }
    if snapshot.index < appliedIndex, defects.contains(.snapInstallOlder) {
      effects.note(
        "\(id) restores a snapshot up to entry \(snapshot.index), which it has passed"
          + "\(about: Subject.sessions(of: id))")
      state.restore(snapshot)
    }
    if snapshot.index > commitIndex {
      effects.mark("snapshot-installed")
      effects.note(
        "\(id) installs the snapshot of \(leader) up to entry \(snapshot.index)"
          + "\(about: Subject.sessions(of: id))")
      // Entries behind another one than the leader's are not the leader's either.
      if log.term(at: snapshot.index) != snapshot.term { truncate(from: log.start.next, &effects) }
      if snapshot.term != term, defects.contains(.snapTermRegress) {
        effects.note("\(id) goes back from term \(term) to the snapshot's term \(snapshot.term)")
        term = snapshot.term
      }
      state.restore(snapshot)
      write(snapshot, &effects)
    }
    let reply = AppendReply(
      term: term, round: message.round, outcome: .matched(snapshot.index), generation: generation)
    promise(.appendReply(reply), to: leader, &effects)
  }
}

extension Subject {
  /// A server's session table, which snapshots save and replace.
  static func sessions(of node: NodeID) -> Subject { Subject("sessions", name: "\(node)") }
}
