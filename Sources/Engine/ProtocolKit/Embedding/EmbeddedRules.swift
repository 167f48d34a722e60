/// A machine that contains another one, whose rules it keeps with `Rules = EmbeddedRules<Self>`.
public protocol EmbeddingHost: StateMachine {
  /// What is embedded, and how its messages are wrapped.
  associatedtype Link: Embedding where Link.Outer == Message

  /// The machine inside.
  var embedded: Embedded<Link> { get set }

  /// The configuration of each group of inner machines; every group has its own ghost state.
  static func groups(in configuration: Configuration) -> [Link.Inner.Configuration]

  /// The index of a node's group; any value for a node that plays another role.
  static func group(of node: NodeID, in configuration: Configuration) -> Int
}

extension EmbeddingHost {
  /// The first: most hosts have one group.
  public static func group(of node: NodeID, in configuration: Configuration) -> Int { 0 }
}

extension EmbeddingHost where Rules == EmbeddedRules<Self> {
  /// Shows the inner machine to the rules of its group, without copying it.
  @inline(__always)
  public mutating func show(
    to rules: inout EmbeddedRules<Self>, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    let group = rules.group(of: node)
    do throws(InvariantViolation) {
      try embedded.inner.show(to: &rules.groups[group], at: node, synced: synced)
    } catch {
      throw EmbeddedRules<Self>.lifted(error)
    }
  }
}

/// The rules of an embedded machine, lifted to its host.
///
/// They see the inner machine and the unwrapped messages and observations, as they would alone.
public struct EmbeddedRules<Machine: EmbeddingHost>: CompositeRules {
  typealias Link = Machine.Link
  typealias Inner = Machine.Link.Inner.Rules

  var groups: [Inner]
  /// The group of each node; empty where there is one group.
  let places: [Int]

  /// The inner rules, with the embedding's prefix.
  public static var rules: [Rule] {
    Inner.rules.map { Rule(Link.rulePrefix + $0.slug, $0.statement, because: $0.rationale) }
  }

  /// Whether the inner rules ask for a kind of event.
  @inline(__always)
  public static func anyPartWatches(_ interest: RuleInterest) -> Bool { Inner.watches(interest) }

  /// How often each rule had something to decide, in all groups together.
  public var exercised: [Int] {
    groups.reduce([Int](repeating: 0, count: Inner.rules.count)) { sums, group in
      zip(sums, group.exercised).map { $0 + $1 }
    }
  }

  /// The caveats of all groups; without a group the rules are absent.
  public var caveats: Caveats {
    var caveats = groups.reduce(Caveats()) { $0 + $1.caveats }
    if groups.isEmpty { caveats.absent = Inner.properties }
    return caveats.prefixed(Link.rulePrefix)
  }

  /// Creates the ghost state of every group.
  public init(configuration: Machine.Configuration, nodeCount: Int) {
    groups = Machine.groups(in: configuration).map {
      Inner(configuration: $0, nodeCount: nodeCount)
    }
    places = (0..<(groups.count > 1 ? nodeCount : 0)).map {
      Machine.group(of: NodeID($0), in: configuration)
    }
  }

  @inline(__always)
  func group(of node: NodeID) -> Int { places.isEmpty ? 0 : places[node.denseIndex] }

  /// A violation under the name that its rule has in the host.
  static func lifted(_ violation: InvariantViolation) -> InvariantViolation {
    InvariantViolation(
      property: Link.rulePrefix + violation.property, kind: violation.kind,
      detail: violation.detail)
  }

  /// Asks the rules of one group.
  @inline(__always)
  mutating func ask(
    _ group: Int, _ question: (inout Inner) throws(InvariantViolation) -> Void
  ) throws(InvariantViolation) {
    do throws(InvariantViolation) {
      try question(&groups[group])
    } catch {
      throw Self.lifted(error)
    }
  }

  /// Shows the inner machine to the rules of its group.
  public mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    try ask(group(of: node)) { (rules) throws(InvariantViolation) in
      try rules.observe(machine.embedded.inner, at: node, synced: synced)
    }
  }

  /// Shows the inner side of an event to the rules of its node's group, or of every group.
  public mutating func forward(event: RuleEvent<Machine.Message>) throws(InvariantViolation) {
    guard let inner = event.unwrapped(through: Link.self) else { return }
    let own: Int? = event.node.map(group(of:))
    for group in own.map({ $0..<$0 + 1 }) ?? groups.indices {
      try ask(group) { (rules) throws(InvariantViolation) in try rules.observe(event: inner) }
    }
  }

  /// Shows the inner side of a step to the rules of the node's group.
  public mutating func observe(step: MachineStep<Machine.Message>) throws(InvariantViolation) {
    guard Inner.watchesSteps else { return }
    try ask(group(of: step.node)) { (rules) throws(InvariantViolation) in
      try rules.observe(step: step.embedded { Link.unwrap($0) })
    }
  }

  /// Shows an inner message to the rules of its sender's group.
  public mutating func observeSend(
    of message: Machine.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    guard let message = Link.unwrap(message) else { return }
    try ask(group(of: sender)) { (rules) throws(InvariantViolation) in
      try rules.observeSend(of: message, from: sender, to: recipient)
    }
  }

  /// Shows an inner observation to the rules of the node's group.
  public mutating func observe(
    _ deed: Machine.Message.Observation, by node: NodeID
  ) throws(InvariantViolation) {
    guard let deed = Link.unwrap(observation: deed) else { return }
    try ask(group(of: node)) { (rules) throws(InvariantViolation) in
      try rules.observe(deed, by: node)
    }
  }

  /// Shows the clocks after an event to the rules of the node's group.
  public mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    guard Inner.watchesClocks else { return }
    try ask(group(of: node)) { (rules) throws(InvariantViolation) in
      try rules.observeClocks(after: node, clocks: clocks)
    }
  }
}

extension EmbeddedRules: Equatable where Machine.Link.Inner.Rules: Equatable {}
extension EmbeddedRules: Hashable where Machine.Link.Inner.Rules: Hashable {}
