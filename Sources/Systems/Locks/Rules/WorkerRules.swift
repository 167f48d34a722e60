import Determinism
import ProtocolKit

/// The rules of holders.
enum WorkerRule: Int, RuleName {
  case exclusivity, gapless, margin

  var rule: Rule {
    switch self {
    case .exclusivity:
      Rule(
        "lease-exclusivity", "no two clients hold a lease on the same lock at the same instant",
        because:
          """
          A client acts for as long as it believes that its lease is valid. If two leases overlap \
          in real time, both clients enter the critical section.
          """)
    case .gapless:
      WatchRule.gapless.rule
    case .margin:
      Rule(
        "acts-within-lease",
        """
        a worker starts to read or compute only while its remaining lease exceeds the configured \
        margin, and never writes after it has released its lock or learned that it has lost it
        """,
        because: "Without fencing, only the margin keeps a request from arriving after the lease.")
    }
  }
}

/// What the holders of one lock must never do: believe in it at the same true instant.
///
/// A holder believes in its lock while its own clock is before the end of its lease. Two beliefs
/// overlap exactly if the earlier still lasts when the later begins, so it is enough to look at all
/// others after each event of a holder.
struct WorkerRules<Holder: LockHolder>: Invariants, RuleKeeper {
  /// The workers that are judged.
  typealias Machine = Worker<Holder>

  private var beliefs = SortedMap<NodeID, LockGrant>()
  var counts: RuleCounts<WorkerRule>
  private var stages: SortedMap<NodeID, Worker<Holder>.Stage> = SortedMap()
  /// Whether the event that is being judged began a step that needs the lease.
  private var hasBegunStep: Bool = false
  private let margin: Nanoseconds

  var caveats: Caveats { counts.caveats }

  /// True: beliefs are about time.
  static var watchesClocks: Bool { true }

  /// Creates the observer of a cluster before its first event.
  init(configuration: Worker<Holder>.Configuration, nodeCount: Int) {
    let terms: HolderTerms = Holder.terms(in: configuration.holder)
    (margin, counts) = (terms.margin, RuleCounts(waivedBy: terms.defects))
  }

  /// A lease may run out during the work before a write, but a worker that has let go of its lock knows it.
  mutating func observeSend(
    of message: Holder.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    guard let request = message.asStorageRequest, case .write = request.action else { return }
    try require(
      .margin, that: beliefs[sender]?.lock == request.resource,
      otherwise: "a worker wrote without its lock",
      detail: "\(sender) writes \(request.resource.file) after it has released or lost the lock")
  }

  /// Notes what a worker believes; one that gives its lock back believes nothing any more.
  mutating func observe(
    _ worker: Worker<Holder>, at node: NodeID, synced: JournalPosition
  ) {
    beliefs[node] = worker.stage == .releasing ? nil : worker.holder.grant
    guard stages[node] != worker.stage else { return }
    stages[node] = worker.stage
    if case .computing = worker.stage { hasBegunStep = true }
    if worker.stage == .reading { hasBegunStep = true }
  }

  /// Judges whether a watcher went on where it had stopped.
  mutating func observe(
    _ deed: Holder.Message.Observation, by node: NodeID
  ) throws(InvariantViolation) {
    guard let step = deed.asWatched else { return }
    let (first, last) = (step.seen.next, step.behind)
    try require(
      .gapless, that: first > last, otherwise: "a watcher missed an event",
      detail: first == last
        ? "the watch of \(node) skipped the event of revision \(first)"
        : "the watch of \(node) skipped the events of revisions \(first) to \(last)")
  }

  /// Compares what a worker believes with what the others do.
  mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    if hasBegunStep { try judgeMargin(of: node, clocks: clocks) }
    guard let own = beliefs[node], own.lease.remaining(at: node, clocks: clocks) > .zero else {
      return
    }
    for (other, grant) in beliefs where other != node && grant.lock == own.lock {
      counts[.exclusivity] += 1
      guard grant.lease.remaining(at: other, clocks: clocks) > .zero else { continue }
      throw WorkerRule.exclusivity.broken(
        "two holders believed in their leases of one lock at the same time",
        detail: """
          \(other) and \(node) both believe that they hold lock/\(own.lock) at the same instant. \
          \(belief(of: other, in: grant, clocks: clocks)); \
          \(belief(of: node, in: own, clocks: clocks))
          """)
    }
  }

  private mutating func judgeMargin(
    of node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    hasBegunStep = false
    let left = beliefs[node].map { $0.lease.remaining(at: node, clocks: clocks) } ?? .zero
    let margin: Nanoseconds = margin
    try require(
      .margin, that: left > margin, otherwise: "a worker went on without enough of its lease",
      detail: "\(node) goes on although its lease \(left.asLease); the margin is \(margin.inWords)")
  }

  /// By what right a lock is held and for how long, for a reader who follows the grant back.
  private func belief(of node: NodeID, in grant: LockGrant, clocks: some ClockReadings) -> Sentence
  {
    """
    \(node) holds it\(grant.title) for \(grant.lease.remaining(at: node, clocks: clocks).inWords) \
    more by its \(grant.lease.clock) clock
    """
  }

  /// Forgets the belief of a worker that is gone.
  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    beliefs[node] = nil
  }
}

extension Lease {
  /// How much of it is left by the clock of its holder.
  func remaining(at holder: NodeID, clocks: some ClockReadings) -> Nanoseconds {
    end - (clock == .monotonic ? clocks.monotonic(of: holder) : clocks.wall(of: holder))
  }
}
