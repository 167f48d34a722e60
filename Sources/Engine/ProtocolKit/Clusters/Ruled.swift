/// A cluster with rules that see all its roles, on top of those that each role keeps by itself.
///
/// For what no single role can judge: that a commit implies a vote of every participant, that a
/// resource accepts no token that was never granted.
public struct Ruled<Cluster: StateMachine, Extra: Invariants>: StateMachine, Wrapper
where Extra.Machine == Cluster {
  /// What the nodes send each other.
  public typealias Message = Cluster.Message
  /// What a node asks to be woken for.
  public typealias Timer = Cluster.Timer
  /// What every node is told.
  public typealias Configuration = Cluster.Configuration
  /// The rules of the roles, and those that span them.
  public typealias Rules = JointRules<Cluster, Extra>

  /// The node in the role that it plays.
  public internal(set) var wrapped: Cluster

  /// Creates the machine for this place in the cluster.
  public init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    wrapped = try Cluster(id: id, configuration: configuration, recovery: recovery)
  }

  /// Shows the machine to both kinds of rules.
  @inline(__always)
  public mutating func show(
    to rules: inout Rules, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    try wrapped.show(to: &rules.own, at: node, synced: synced)
    if Extra.watchesMachines { try rules.extra.observe(wrapped, at: node, synced: synced) }
  }
}

/// The rules of a cluster's roles, and those that span them.
public struct JointRules<Cluster: StateMachine, Extra: Invariants>: CompositeRules
where Extra.Machine == Cluster {
  /// The cluster that is judged.
  public typealias Machine = Ruled<Cluster, Extra>

  var own: Cluster.Rules
  var extra: Extra

  /// What is judged: the roles' rules, then of those that span them.
  public static var rules: [Rule] { Cluster.Rules.rules + Extra.rules }

  /// Whether any of them asks for a kind of event.
  @inline(__always)
  public static func anyPartWatches(_ interest: RuleInterest) -> Bool {
    Cluster.Rules.watches(interest) || Extra.watches(interest)
  }

  /// How often each of them had something to decide.
  public var exercised: [Int] { own.exercised + extra.exercised }

  /// The caveats of both.
  public var caveats: Caveats { own.caveats + extra.caveats }

  /// Creates the ghosts of both.
  public init(configuration: Machine.Configuration, nodeCount: Int) {
    own = Cluster.Rules(configuration: configuration, nodeCount: nodeCount)
    extra = Extra(configuration: configuration, nodeCount: nodeCount)
  }

  /// Shows an event to both.
  public mutating func forward(event: RuleEvent<Cluster.Message>) throws(InvariantViolation) {
    try own.observe(event: event)
    try extra.observe(event: event)
  }

  /// Passes on a step without a copy.
  public mutating func observe(step: MachineStep<Cluster.Message>) throws(InvariantViolation) {
    try own.observe(step: step)
    try extra.observe(step: step)
  }

  /// Passes on a message without a copy.
  public mutating func observeSend(
    of message: Cluster.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    try own.observeSend(of: message, from: sender, to: recipient)
    try extra.observeSend(of: message, from: sender, to: recipient)
  }

  /// Passes on an observation without a copy.
  public mutating func observe(_ deed: Cluster.Message.Observation, by node: NodeID)
    throws(InvariantViolation)
  {
    try own.observe(deed, by: node)
    try extra.observe(deed, by: node)
  }

  /// Passes on the clocks without a copy.
  public mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    try own.observeClocks(after: node, clocks: clocks)
    try extra.observeClocks(after: node, clocks: clocks)
  }
}

extension Ruled: Equatable where Cluster: Equatable {}
extension Ruled: Hashable where Cluster: Hashable {}

extension JointRules: Equatable where Cluster.Rules: Equatable, Extra: Equatable {}
extension JointRules: Hashable where Cluster.Rules: Hashable, Extra: Hashable {}
