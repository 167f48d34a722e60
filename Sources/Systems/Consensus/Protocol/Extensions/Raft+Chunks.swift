import Determinism
import ProtocolKit

/// How a snapshot travels in chunks, one at a time: dissertation, figure 5.3.
extension Raft {
  /// Begins a transfer to a follower, or repeats its current chunk.
  mutating func sendInChunks(
    _ snapshot: LogSnapshot<Application>, to peer: NodeID, mayRepeat: Bool,
    _ effects: inout Effects<Message>
  ) {
    let next = role.leadership?.followers[peer].nextIndex ?? .zero
    if tenure.snapshots[peer]?.snapshot.index ?? .zero < next {
      tenure.snapshots[peer] = (snapshot, 0)
    } else if !mayRepeat {
      return
    }
    sendChunk(to: peer, &effects)
  }

  /// Goes on where a follower says; going back waits for the heartbeat, so that duplicates do not multiply.
  mutating func sendChunk(
    _ wanted: Int, of index: LogIndex, wantedBy peer: NodeID, in peerTerm: RaftTerm,
    _ effects: inout Effects<Message>
  ) {
    stepDownIfBehind(peerTerm, &effects)
    guard peerTerm == term, role.isLeader else { return }
    guard let (snapshot, chunk) = tenure.snapshots[peer], snapshot.index == index else { return }
    hear(from: peer, round: 0, at: effects.now)
    tenure.snapshots[peer] = (snapshot, wanted)
    if wanted > chunk { sendChunk(to: peer, &effects) }
  }

  private func sendChunk(to peer: NodeID, _ effects: inout Effects<Message>) {
    guard let (whole, chunk) = tenure.snapshots[peer], let size = features.snapshotChunkSize,
      let round = role.leadership?.round
    else { return }
    let (first, end, keys) = (chunk * size, (chunk + 1) * size, whole.summary.count)
    let part = LogSnapshot<Application>(
      index: whole.index, term: whole.term,
      summary: Array(whole.summary.prefix(end).dropFirst(first)),
      sessions: Array(whole.sessions.prefix(max(0, end - keys)).dropFirst(max(0, first - keys))),
      configurations: whole.configurations)
    var message = InstallSnapshot(term: term, snapshot: part, round: round)
    message.addressee = generation(of: peer)
    message.chunk = (UInt32(chunk), isLast: end >= keys + whole.sessions.count)
    effects.send(.snapshot(message), to: peer)
  }

  /// Adds a chunk to those in memory; returns the snapshot once it is whole, and otherwise asks for more.
  @inline(never)
  mutating func assemble(
    _ message: InstallSnapshot<Application>, from leader: NodeID, _ effects: inout Effects<Message>
  ) -> LogSnapshot<Application>? {
    let part = message.snapshot
    guard let (number, isLast) = message.chunk, part.index > commitIndex else { return part }
    // Two leaders' snapshots of one index need not list their contents alike, so their chunks are not mixed.
    if incoming?.term != term || incoming?.index != part.index { incoming = (term, part.index, []) }
    if incoming?.parts.count == Int(number) {
      incoming?.parts.append(part)
      if number > 0 { effects.mark("snapshot-chunk-received") }
      if isLast, let parts = incoming.take()?.parts {
        return LogSnapshot(
          index: part.index, term: part.term, summary: parts.flatMap { $0.summary },
          sessions: parts.flatMap { $0.sessions }, configurations: part.configurations)
      }
    }
    effects.send(
      .chunkWanted(term: term, chunk: incoming?.parts.count ?? 0, snapshot: part.index), to: leader)
    return nil
  }
}
