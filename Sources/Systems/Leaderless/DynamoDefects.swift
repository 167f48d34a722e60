import ProtocolKit

/// Known bugs of leaderless databases, as switches.
struct DynamoDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// Creates a set of defects.
  init(rawValue: UInt32) {
    self.rawValue = rawValue
  }

  /// A write gets the time of its coordinator's wall clock, whatever the coordinator knows to be later.
  ///
  /// Kingsbury, *Jepsen: Cassandra* (2013); Kleppmann, *Designing Data-Intensive Applications*, fig. 8-3.
  static let wallClockTimes = DynamoDefects(rawValue: 1 << 0)
  /// Of two versions with equal times the one that arrives last stays.
  ///
  /// scylladb/scylladb#14182 and #14183 tell how many rules it takes to have no tie left.
  static let tieBreakByArrival = DynamoDefects(rawValue: 1 << 1)
  /// A read answers before what it has seen is on a write quorum.
  ///
  /// Attiya, Bar-Noy and Dolev, *Sharing Memory Robustly in Message-Passing Systems* (1995).
  static let repairAfterAnswer = DynamoDefects(rawValue: 1 << 2)
  /// A write that reached too few replicas is reported as failed, though it is not rolled back.
  static let partialWriteFails = DynamoDefects(rawValue: 1 << 3)
  /// A stand-in counts towards a strict write quorum.
  ///
  /// DeCandia and others, *Dynamo* (2007), section 4.6, gives exactly this as a feature: a sloppy quorum.
  static let standInsCount = DynamoDefects(rawValue: 1 << 4)
  /// Deletions are forgotten after the grace period, though no server asked whether all replicas know them.
  ///
  /// scylladb/scylladb#3560 and #8970.
  static let forgetsUnrepaired = DynamoDefects(rawValue: 1 << 5)
  /// Deletions are forgotten although a stand-in still keeps what they had deleted.
  ///
  /// scylladb/scylladb#23712 and #24415.
  static let forgetsBeforeHints = DynamoDefects(rawValue: 1 << 6)
  /// A replica that has lost what it held under a key counts its versions from one again, under its old name.
  ///
  /// basho/riak_kv#679, #1040 and #1094.
  static let reusedActor = DynamoDefects(rawValue: 1 << 7)
  /// What is known of all but the busiest actors is forgotten to keep clocks short.
  ///
  /// basho/riak_core#613.
  static let prunedClocks = DynamoDefects(rawValue: 1 << 8)
  /// A user who writes without having read is taken for one who has seen everything.
  static let blindWriteReplaces = DynamoDefects(rawValue: 1 << 9)
  /// A proposer looks at what replicas hold, and not at what they have accepted and is not committed yet.
  ///
  /// Lamport, *Paxos Made Simple* (2001), section 2.2, P2c.
  static let openProposalsIgnored = DynamoDefects(rawValue: 1 << 10)
  /// A promise is given before it is on the disk.
  ///
  /// Chandra, Griesemer and Redstone, *Paxos Made Live* (2007), section 5.1.
  static let promisesBeforeDisk = DynamoDefects(rawValue: 1 << 11)
  /// A read, or a comparison that fails, is answered without a proposal: what was accepted before comes later.
  ///
  /// CASSANDRA-12126, scylladb/scylladb#6299.
  static let answersUnproposed = DynamoDefects(rawValue: 1 << 12)
  /// Who accepts a ballot that it has not promised still accepts earlier ones.
  ///
  /// scylladb/scylladb#6139; Brooker, *The Bug in Paxos Made Simple* (2021).
  static let acceptsWithoutPromise = DynamoDefects(rawValue: 1 << 13)
  /// What was promised about a key is forgotten once a transaction is committed.
  ///
  /// scylladb/scylladb#6154.
  static let prunedPromises = DynamoDefects(rawValue: 1 << 14)
  /// Writes without a condition take the short way, beside transactions about the same key.
  ///
  /// CASSANDRA-13767.
  static let plainWrites = DynamoDefects(rawValue: 1 << 15)
  /// Only replicas purge a tombstone, although read repair gives it to the stand-ins of a sloppy quorum too.
  static let standInsKeepTombstones: DynamoDefects = DynamoDefects(rawValue: 1 << 16)
  /// A sloppy quorum counts a replica that the ring change is about to take the key from.
  static let leaverCounts: DynamoDefects = DynamoDefects(rawValue: 1 << 17)
  /// A replica that missed a delete confirms the tombstone without noting its time.
  static let purgeForgetsTime: DynamoDefects = DynamoDefects(rawValue: 1 << 18)
  /// A joining server counts for reads before its keys have been streamed to it.
  ///
  /// What Cassandra's pending ranges prevent.
  static let joinerServesEmpty: DynamoDefects = DynamoDefects(rawValue: 1 << 19)

  /// The rules that would catch a bug at its first step, before the damage that its scenario shows.
  static let waivers: [DefectWaiver<DynamoDefects>] = [
    DefectWaiver(.wallClockTimes, waives: [DynamoRule.timesFollowCauses]),
    DefectWaiver(.repairAfterAnswer, waives: [DynamoRule.readIsDurable]),
    DefectWaiver([.forgetsUnrepaired, .forgetsBeforeHints], waives: [DynamoRule.purgeIsConfirmed]),
    DefectWaiver(.reusedActor, waives: [DynamoRule.uniqueDots]),
    DefectWaiver(.prunedClocks, waives: [DynamoRule.saidIsDurable, DynamoRule.hintsAreKept]),
    DefectWaiver(
      .promisesBeforeDisk, waives: [DynamoRule.saidIsDurable, DynamoRule.readIsDurable]),
    DefectWaiver(.acceptsWithoutPromise, waives: [DynamoRule.acceptedIsPromised]),
  ]

  /// Every defect with the name that scenarios use.
  static let catalogue: [(slug: String, defect: DynamoDefects)] = [
    ("ll-lww-skew-loss", .wallClockTimes),
    ("ll-tie-break-arrival", .tieBreakByArrival),
    ("ll-quorum-read-nonlinear", .repairAfterAnswer),
    ("ll-failed-write-visible", .partialWriteFails),
    ("ll-sloppy-quorum-stale", .standInsCount),
    ("ll-tombstone-gc-resurrect", .forgetsUnrepaired),
    ("ll-hint-after-gc", .forgetsBeforeHints),
    ("ll-vv-actor-reuse-doomstone", .reusedActor),
    ("ll-vv-prune-siblings", .prunedClocks),
    ("ll-readrepair-drops-context", .blindWriteReplaces),
    ("lwt-open-proposal-ignored", .openProposalsIgnored),
    ("lwt-promise-before-disk", .promisesBeforeDisk),
    ("lwt-read-without-repair", .answersUnproposed),
    ("lwt-accept-without-promise", .acceptsWithoutPromise),
    ("lwt-promise-pruned", .prunedPromises),
    ("lwt-plain-writes", .plainWrites),
    ("ll-stand-in-keeps-tombstone", .standInsKeepTombstones),
    ("ll-sloppy-counts-leaver", .leaverCounts),
    ("ll-purge-forgets-time", .purgeForgetsTime),
    ("ring-join-serves-empty", .joinerServesEmpty),
  ]
}
