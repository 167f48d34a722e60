/// The rules of all roles of a cluster, each kept by its own.
///
/// Each role's rules see the machines and the messages of that role. Rules that span roles are laid
/// over the cluster with `Ruled`.
public struct RoleRules<First: StateMachine, Rest: StateMachine>: Invariants
where First.Message == Rest.Message {
  /// The cluster that is judged.
  public typealias Machine = Roles<First, Rest>

  private let configuration: Machine.Configuration
  var first: First.Rules
  var rest: Rest.Rules

  /// What is judged: the first role's rules, then of the others'.
  public static var rules: [Rule] { First.Rules.rules + Rest.Rules.rules }

  /// Whether any role's rules look at clocks.
  public static var watchesClocks: Bool {
    First.Rules.watchesClocks || Rest.Rules.watchesClocks
  }

  /// How often each of them had something to decide.
  public var exercised: [Int] { first.exercised + rest.exercised }

  /// The caveats of all roles.
  public var caveats: Caveats { first.caveats + rest.caveats }

  /// Creates the ghosts of all roles.
  public init(configuration: Machine.Configuration, nodeCount: Int) {
    self.configuration = configuration
    first = First.Rules(configuration: configuration.first, nodeCount: nodeCount)
    rest = Rest.Rules(configuration: configuration.rest, nodeCount: nodeCount)
  }

  /// Shows a message to the rules of its sender.
  public mutating func observeSend(
    of message: First.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    if configuration.playsFirst(sender) {
      try first.observeSend(of: message, from: sender, to: recipient)
    } else {
      try rest.observeSend(of: message, from: sender, to: recipient)
    }
  }

  /// Shows what a machine did to the rules of its role.
  public mutating func observe(
    _ deed: First.Message.Observation, by node: NodeID
  ) throws(InvariantViolation) {
    if configuration.playsFirst(node) {
      try first.observe(deed, by: node)
    } else {
      try rest.observe(deed, by: node)
    }
  }

  /// Shows a machine to the rules of its role.
  public mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    var machine = machine
    try machine.show(to: &self, at: node, synced: synced)
  }

  /// Shows the files of a node to the rules of its role.
  public mutating func observeFiles(
    _ files: FilesOnDisk, at node: NodeID
  ) throws(InvariantViolation) {
    if configuration.playsFirst(node) {
      try first.observeFiles(files, at: node)
    } else {
      try rest.observeFiles(files, at: node)
    }
  }

  /// Shows the clocks after an event to the rules of the node's role.
  public mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    if configuration.playsFirst(node) {
      try first.observeClocks(after: node, clocks: clocks)
    } else {
      try rest.observeClocks(after: node, clocks: clocks)
    }
  }

  /// Learns that a node lost its memory.
  public mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    if configuration.playsFirst(node) {
      first.observeCrash(of: node, journalEnd: journalEnd)
    } else {
      rest.observeCrash(of: node, journalEnd: journalEnd)
    }
  }

  /// Learns that a node lost its disk.
  public mutating func observeWipe(of node: NodeID) {
    if configuration.playsFirst(node) {
      first.observeWipe(of: node)
    } else {
      rest.observeWipe(of: node)
    }
  }

  /// Learns that a node never returns.
  public mutating func observeDeath(of node: NodeID) {
    if configuration.playsFirst(node) {
      first.observeDeath(of: node)
    } else {
      rest.observeDeath(of: node)
    }
  }

  /// Learns that all faults have ended.
  public mutating func observeHeal() {
    first.observeHeal()
    rest.observeHeal()
  }

  /// Judges all roles at the end.
  public mutating func observeEnd() throws(InvariantViolation) {
    try first.observeEnd()
    try rest.observeEnd()
  }
}
