import ProtocolKit

/// Known bugs of Paxos implementations, as switches.
struct PaxosDefects: DefectSet {
  let rawValue: UInt32

  /// Accepting a ballot does not raise the promise (Brooker, "The Bug in Paxos Made Simple").
  static let acceptNoPromiseBump: Self = Self(rawValue: 1 << 0)
  /// Phase 1 starts behind the candidate's last vote, so gaps before it are filled blindly.
  ///
  /// Paxos Made Simple, section 3, runs phase 1 for the gaps too.
  static let gapNoopUnsafe: Self = Self(rawValue: 1 << 1)
  /// The first reported vote is adopted, not the highest (against P2c in Paxos Made Simple).
  static let wrongValuePick: Self = Self(rawValue: 1 << 2)
  /// The promise is not written to the write-ahead log (against Paxos Made Simple, section 2.5).
  static let amnesiaPromise: Self = Self(rawValue: 1 << 3)
  /// Ballots lack the proposer's identity (against Paxos Made Simple, section 2.5).
  static let ballotCollision: Self = Self(rawValue: 1 << 4)
  /// A snapshot prunes the promise together with the decided slots (after scylladb issue 6154).
  static let prunePromised: Self = Self(rawValue: 1 << 5)
  /// The leader executes a chosen slot while an earlier one is still open.
  static let applyPastHole: Self = Self(rawValue: 1 << 6)
  /// Phase 1 uses the small phase 2 quorum too, so the two need not intersect (Flexible Paxos).
  static let quorumMiss: Self = Self(rawValue: 1 << 7)

  /// Each of them breaks the rule with its first write or snapshot, long before a lower ballot arrives.
  static let waivers: [DefectWaiver<Self>] = [
    DefectWaiver(
      [.acceptNoPromiseBump, .amnesiaPromise, .prunePromised],
      waives: [PaxosRule.promiseCoversVotes])
  ]

  static let catalogue: [(slug: String, defect: PaxosDefects)] = [
    ("paxos-accept-no-promise-bump", .acceptNoPromiseBump),
    ("multipaxos-gap-noop-unsafe", .gapNoopUnsafe),
    ("paxos-wrong-value-pick", .wrongValuePick),
    ("paxos-amnesia-promise", .amnesiaPromise),
    ("paxos-ballot-collision", .ballotCollision),
    ("paxos-prune-promised", .prunePromised),
    ("multipaxos-apply-past-hole", .applyPastHole),
    ("flexpaxos-quorum-miss", .quorumMiss),
  ]
}
