/// Several groups of one protocol side by side, such as shards or replicated participants.
///
/// Each group has a configuration and a ghost of its own; no rule sees more than one of them.
public struct Groups<Member: StateMachine>: StateMachine, Wrapper {
  /// What the members of a group send each other.
  public typealias Message = Member.Message
  /// What a member asks to be woken for.
  public typealias Timer = Member.Timer
  /// The rules of every group.
  public typealias Rules = GroupRules<Member>

  /// Who works together, and what each group is told.
  public struct Configuration: Sendable {
    /// A group and what its members are told.
    public struct Group: Sendable {
      /// The members.
      public let members: Membership
      /// What they are told.
      public let configuration: Member.Configuration

      /// Creates a group.
      public init(_ members: Membership, told configuration: Member.Configuration) {
        self.members = members
        self.configuration = configuration
      }
    }

    /// The groups; no node is in two of them.
    public let groups: [Group]
    private let places: MemberMap<Int>

    /// Creates the configuration of some groups; a node in two of them traps.
    public init(_ groups: [Group]) {
      self.groups = groups
      var places = MemberMap(repeating: -1, of: Membership(groups.flatMap(\.members.nodes)))
      for (place, group) in groups.enumerated() {
        for node in group.members.nodes { places[node] = place }
      }
      self.places = places
    }

    /// The place of the group of a node; a node in no group traps.
    func place(of node: NodeID) -> Int { places[node] }
  }

  /// The member of a group that this node is.
  public internal(set) var wrapped: Member

  /// Creates the member that a node is.
  public init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    wrapped = try Member(
      id: id, configuration: configuration.groups[configuration.place(of: id)].configuration,
      recovery: recovery)
  }

  /// Shows the machine to the rules of its group.
  @inline(__always)
  public mutating func show(
    to rules: inout Rules, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    let place = rules.configuration.place(of: node)
    try wrapped.show(to: &rules.groups[place], at: node, synced: synced)
  }
}

/// The rules of a protocol, kept by each of its groups.
public struct GroupRules<Member: StateMachine>: CompositeRules {
  /// The groups that are judged.
  public typealias Machine = Groups<Member>

  let configuration: Machine.Configuration
  var groups: [Member.Rules]

  /// What is judged: one group's rules.
  public static var rules: [Rule] { Member.Rules.rules }

  /// Whether they ask for a kind of event.
  @inline(__always)
  public static func anyPartWatches(_ interest: RuleInterest) -> Bool {
    Member.Rules.watches(interest)
  }

  /// How often each of them had something to decide, in all groups together.
  public var exercised: [Int] {
    groups.reduce([Int](repeating: 0, count: Self.rules.count)) { sums, group in
      zip(sums, group.exercised).map { $0 + $1 }
    }
  }

  /// The caveats of all groups.
  public var caveats: Caveats { groups.reduce(Caveats()) { $0 + $1.caveats } }

  /// Creates the ghosts of all groups.
  public init(configuration: Machine.Configuration, nodeCount: Int) {
    self.configuration = configuration
    groups = configuration.groups.map {
      Member.Rules(configuration: $0.configuration, nodeCount: nodeCount)
    }
  }

  /// Shows an event to the rules of its node's group, or of every group.
  public mutating func forward(event: RuleEvent<Member.Message>) throws(InvariantViolation) {
    if let node = event.node {
      return try groups[configuration.place(of: node)].observe(event: event)
    }
    for place in groups.indices { try groups[place].observe(event: event) }
  }

  /// Passes on a step without a copy.
  public mutating func observe(step: MachineStep<Member.Message>) throws(InvariantViolation) {
    try groups[configuration.place(of: step.node)].observe(step: step)
  }

  /// Passes on a message without a copy.
  public mutating func observeSend(
    of message: Member.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    try groups[configuration.place(of: sender)].observeSend(
      of: message, from: sender, to: recipient)
  }

  /// Passes on an observation without a copy.
  public mutating func observe(_ deed: Member.Message.Observation, by node: NodeID)
    throws(InvariantViolation)
  {
    try groups[configuration.place(of: node)].observe(deed, by: node)
  }

  /// Passes on the clocks without a copy.
  public mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    try groups[configuration.place(of: node)].observeClocks(after: node, clocks: clocks)
  }
}

extension Groups: Equatable where Member: Equatable {}
extension Groups: Hashable where Member: Hashable {}
