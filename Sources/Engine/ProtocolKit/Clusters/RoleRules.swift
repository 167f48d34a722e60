/// The rules of all roles of a cluster, each kept by its own.
///
/// Each role's rules see the machines and the messages of that role. Rules that span roles are laid
/// over the cluster with `Ruled`.
public struct RoleRules<First: StateMachine, Rest: StateMachine>: CompositeRules
where First.Message == Rest.Message {
  /// The cluster that is judged.
  public typealias Machine = Roles<First, Rest>

  private let configuration: Machine.Configuration
  var first: First.Rules
  var rest: Rest.Rules

  /// What is judged: the first role's rules, then of the others'.
  public static var rules: [Rule] { First.Rules.rules + Rest.Rules.rules }

  /// Whether any role's rules ask for a kind of event.
  @inline(__always)
  public static func anyPartWatches(_ interest: RuleInterest) -> Bool {
    First.Rules.watches(interest) || Rest.Rules.watches(interest)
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

  /// Shows an event to the rules of its node's role, or of all roles.
  public mutating func forward(event: RuleEvent<First.Message>) throws(InvariantViolation) {
    let isFirst: Bool? = if let node = event.node { configuration.playsFirst(node) } else { nil }
    if isFirst != false { try first.observe(event: event) }
    if isFirst != true { try rest.observe(event: event) }
  }

  /// Passes on a step without a copy.
  public mutating func observe(step: MachineStep<First.Message>) throws(InvariantViolation) {
    if configuration.playsFirst(step.node) { return try first.observe(step: step) }
    try rest.observe(step: step)
  }

  /// Passes on a message without a copy.
  public mutating func observeSend(
    of message: First.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    if configuration.playsFirst(sender) {
      return try first.observeSend(of: message, from: sender, to: recipient)
    }
    try rest.observeSend(of: message, from: sender, to: recipient)
  }

  /// Passes on an observation without a copy.
  public mutating func observe(_ deed: First.Message.Observation, by node: NodeID)
    throws(InvariantViolation)
  {
    if configuration.playsFirst(node) { return try first.observe(deed, by: node) }
    try rest.observe(deed, by: node)
  }

  /// Passes on the clocks without a copy.
  public mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    if configuration.playsFirst(node) {
      return try first.observeClocks(after: node, clocks: clocks)
    }
    try rest.observeClocks(after: node, clocks: clocks)
  }
}
