public import Determinism

/// A message that can vouch for a record in its sender's journal, as a vote or an acknowledgement does.
public protocol Promising: WireMessage {
  /// What the machines append to their journals.
  associatedtype Record: BinaryCodable

  /// Recognises a record that backs what the message says; nil if it promises nothing.
  var promise: ((Record) -> Bool)? { get }
}

/// The rule that what a node says is on its disk: no promise is sent before a record that backs it is synced.
///
/// It follows the journal as the simulator sees it, so machines report nothing. Make it a machine's `Rules`, or lay it
/// over other rules with `Ruled`. The machine must name its `Message`, which the compiler cannot infer here.
public struct DurablePromises<Machine: StateMachine>: Invariants, RuleKeeper
where Machine.Message: Promising {
  private typealias Record = Machine.Message.Record

  /// The name of the rule.
  @nonexhaustive public enum Name: Int, RuleName {
    /// `said-is-durable`.
    case saidIsDurable

    /// The rule.
    public var rule: Rule {
      Rule(
        "said-is-durable", "a node sends a promise only after the record behind it is synced",
        because: "Others act on a promise at once, and a power loss takes back what is not synced.")
    }
  }

  /// How many promises were judged.
  public var counts: RuleCounts<Name> = RuleCounts()
  private var unsynced: [DurableGhost<Record>]
  /// Every record that has been durable: a snapshot that replaces one keeps its promise.
  private var durable: [[Record]]
  /// False behind a wrapper that passes on sends but no steps: nothing can be decided there.
  private var seesSteps: Bool = false

  /// True: a step tells how far the journal is synced.
  public static var watchesSteps: Bool { true }
  /// True.
  public static var watchesJournals: Bool { true }
  /// False.
  public static var watchesMachines: Bool { false }

  /// Creates the ghost of empty journals.
  public init(configuration: Machine.Configuration, nodeCount: Int) {
    unsynced = Array(repeating: DurableGhost(), count: nodeCount)
    durable = Array(repeating: [], count: nodeCount)
  }

  /// Learns what has become durable.
  public mutating func observe(step: MachineStep<Machine.Message>) {
    seesSteps = true
    let place: Int = step.node.denseIndex
    while let record = unsynced[place].takeDurable(through: step.synced) {
      durable[place].append(record)
    }
  }

  /// Follows a journal; a record of another type, such as another role's, backs no promise.
  public mutating func observeJournal(
    _ request: JournalRequest, end: JournalPosition, at node: NodeID
  ) {
    switch request {
    case .append(let bytes):
      var reader: ByteReader = ByteReader(bytes)
      guard let record = try? Record(from: &reader), reader.isAtEnd else { return }
      unsynced[node.denseIndex].write(record, at: end)
    case .truncate: unsynced[node.denseIndex].crash(journalEnd: end)
    case .sync, .compact: break
    }
  }

  /// Judges a promise.
  public mutating func observeSend(
    of message: Machine.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    guard seesSteps, let isBacking = message.promise else { return }
    counts[.saidIsDurable] += 1
    // Most promises are about the latest records.
    guard durable[sender.denseIndex].lastIndex(where: isBacking) == nil else { return }
    let isWritten: Bool = unsynced[sender.denseIndex].pending.contains { isBacking($0.entry) }
    let flaw: String = isWritten ? "before its record is synced" : "without a record that backs it"
    throw Name.saidIsDurable.broken(
      "a node sends a promise \(flaw)",
      detail: "\(sender) sends \(message.description) to \(recipient) \(flaw)")
  }

  /// Nothing: the journal tells all.
  public mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition) {}

  /// Forgets what the crash has taken.
  public mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    unsynced[node.denseIndex].crash(journalEnd: journalEnd)
  }

  /// Forgets the whole journal.
  public mutating func observeWipe(of node: NodeID) {
    unsynced[node.denseIndex].wipe()
    durable[node.denseIndex] = []
  }
}

extension DurablePromises: Equatable where Machine.Message.Record: Equatable {}
extension DurablePromises: Hashable where Machine.Message.Record: Hashable {}
