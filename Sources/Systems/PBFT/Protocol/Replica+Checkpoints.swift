import Consensus
import Determinism
import ProtocolKit

/// Checkpoints and garbage collection (section 4.3), and state transfer (section 4.4).
extension Replica {
  mutating func takeCheckpoint(_ effects: inout Effects<Message>) {
    let checkpoint = Checkpoint(sequence: executed, snapshot: store.snapshot, requests: requests)
    let vote = key.sign(checkpoint.vote)
    slots[existing: executed].checkpoint = checkpoint
    slots[existing: executed].add(vote)
    multicast(.vote(vote), &effects)
    countCheckpointVotes(at: executed, &effects)
  }

  mutating func countCheckpointVotes(at sequence: Int, _ effects: inout Effects<Message>) {
    guard var checkpoint = slots[sequence]?.checkpoint,
      let proof = slots[sequence]?.signatures(of: checkpoint.vote, quorum: configuration.quorum)
    else { return }
    checkpoint.proof = proof
    effects.mark("checkpoint-stable")
    adopt(checkpoint, &effects)
  }

  mutating func receive(_ checkpoint: Checkpoint, _ effects: inout Effects<Message>) {
    guard checkpoint.sequence > stable.sequence else { return }
    guard checkpoint.isStable(quorum: configuration.quorum) else {
      return effects.mark("proof-rejected")
    }
    adopt(checkpoint, &effects)
  }

  /// Jumps to the stable checkpoint if execution has not reached it.
  mutating func transferStateIfBehind(_ effects: inout Effects<Message>) {
    guard executed < stable.sequence else { return }
    effects.mark("state-transferred")
    effects.note("\(id) installs stable checkpoint \(stable.sequence) by state transfer")
    restoreStableState(&effects)
    dropExecutedRequests(&effects)
  }

  mutating func restoreStableState(_ effects: inout Effects<Message>) {
    store.restore(stable.snapshot)
    (executed, requests) = (stable.sequence, stable.requests)
    effects.observe(.restored(stable))
  }

  /// Discards the certificates up to a checkpoint, whose proof takes their place in view changes.
  private mutating func adopt(_ checkpoint: Checkpoint, _ effects: inout Effects<Message>) {
    assert(checkpoint.sequence > stable.sequence, "the low watermark only rises")
    apply(.stable(checkpoint), at: effects.journalEnd)
    compactLog(&effects)
    transferStateIfBehind(&effects)
  }
}
