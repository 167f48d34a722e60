/// A machine that can show its state as an operator would look at it.
///
/// Only `orrery report` and `orrery study` ask, so a campaign pays nothing for it. The machine may be nested in
/// roles, groups or a host: the outermost one that conforms speaks for the node.
public protocol StateViewProvider {
  /// The state at this moment.
  var stateView: StateView { get }
}

/// A node's role, a few facts, its data and its logs.
public struct StateView: Sendable {
  /// A name with its value.
  public typealias Fact = (name: String, value: String)

  /// One entry of a log.
  public struct Entry: Hashable, Sendable {
    /// The term or epoch in which it was written, if the log has them.
    public let term: UInt64?
    /// Its content.
    public let text: String

    /// Creates an entry.
    public init(_ text: String, term: UInt64? = nil) {
      (self.text, self.term) = (text, term)
    }
  }

  /// A replica of a log; those with one name in one group of nodes are shown aligned by index.
  public struct Log: Sendable {
    /// The name of the log, such as a partition's.
    public let name: String
    /// This replica's part in it, such as `leader, epoch 4`; may be empty.
    public let status: String
    /// The indices that the replica retains.
    public let indices: Range<Int>
    /// The last index that the replica knows to be committed.
    public let committed: Int?
    /// The last index that is synced to disk; nil if that is not tracked.
    public let synced: Int?
    /// The entry at one of `indices`, or nil for a hole; viewers ask only for those that they show.
    public let entry: @Sendable (Int) -> Entry?

    /// Creates the view of a replica.
    public init(
      _ name: String, status: String = "", indices: Range<Int>, committed: Int? = nil,
      synced: Int? = nil, entry: @escaping @Sendable (Int) -> Entry?
    ) {
      (self.name, self.status, self.indices) = (name, status, indices)
      (self.committed, self.synced, self.entry) = (committed, synced, entry)
    }
  }

  /// What the node is now, such as `leader`.
  public var role: String
  /// The few values that matter most, such as the term.
  public var facts: [Fact]
  /// Stored values by key; rows with one name are shown side by side for all nodes.
  public var rows: [Fact]
  /// The logs of which it has a replica.
  public var logs: [Log]

  /// Creates a view.
  public init(role: String, facts: [Fact] = [], rows: [Fact] = [], logs: [Log] = []) {
    (self.role, self.facts, self.rows, self.logs) = (role, facts, rows, logs)
  }
}

/// Reflection sees only the fields of the machine inside, so its view is passed on.
extension Indirect: StateViewProvider where Machine: StateViewProvider {
  /// The view of the machine.
  public var stateView: StateView { wrapped.stateView }
}
