import Consensus
import Determinism
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text
import Workloads

extension CommitConfiguration {
  /// The role of the node that decides.
  static let coordinatorRole = "coordinator"
  /// The role of the nodes that keep accounts.
  static let participantRole = "participant"

  /// The role of the node that keeps messages about orders.
  static let queueRole = "queue"
  /// The role of the nodes that take them.
  static let consumerRole = "consumer"

  /// The places that coordinator and participants can reach.
  static let marks = [
    "votes-requested", "prepared", "vote-counted", "ready", "commit-decided", "ended", "blocked",
    "transaction-aborted", "in-doubt", "peer-helped", "lock-awaited", "wounded",
    "ended-without-coordinator", "heuristic-decision", "heuristic-damage", "journal-taken-up",
    "snapshot-taken", "snapshot-installed", "message-consumed",
  ]

  /// Reads the roles and options of a scenario, for users who do this.
  init(_ scenario: Scenario, serving workload: DatabaseWorkload) throws(ScenarioError) {
    let cluster = scenario.cluster
    self.init(
      coordinators: cluster.members(of: Self.coordinatorRole),
      participants: cluster.groups(of: Self.participantRole))
    queue = cluster.nodes(of: Self.queueRole).first
    // A queue beside groups is one as well, of one node.
    if let queue, !groups.isEmpty { groups.append(Membership([queue])) }
    consumers = cluster.nodes(of: Self.consumerRole)
    accounts = workload.keys
    roundTrip = scenario.world.links.delay.shortest * 2
    balance = workload.data == .accounts ? workload.balance : 0
    try scenario.system.read(Self.options, into: &self)
  }

  /// What scenarios can set.
  static let options: [ConfigurationOption<CommitConfiguration>] = [
    .choice("commit", \.variant),
    .choice("lone", \.lone),
    .choice("deadlocks", \.deadlocks),
    .choice("termination", \.termination),
    .duration("resend", \.resend, atLeast: .milliseconds(1)),
    .duration("patience", \.patience, atLeast: .milliseconds(2)),
    .duration("inquiry", \.inquiry, atLeast: .milliseconds(1)),
    .integer("memory", \.memory, in: 1...1_000_000),
    .integer("journal_length", \.journalLength, in: 1...1_000_000),
    .integer("guarantors", \.guarantors, in: 0...14),
    ConfigurationOption("doubt_bound") { (value, configuration) throws(ScenarioError) in
      configuration.doubtBound = try value.duration()
    },
    ConfigurationOption("heuristic") { (value, configuration) throws(ScenarioError) in
      configuration.heuristic = try Heuristic(value)
    }.withoutExtremes(),
    .duration("election_timeout", \.raft.electionTimeout, atLeast: .milliseconds(1)),
    .duration("heartbeat", \.raft.heartbeatInterval, atLeast: .milliseconds(1)),
    ConfigurationOption("snapshot_interval") { (value, configuration) throws(ScenarioError) in
      configuration.raft.snapshotInterval = try value.integer(in: 1...1_000_000)
    } written: {
      $0.raft.snapshotInterval.map { .integer($0) }
    },
  ]
}

extension Heuristic: ValidatedConfiguration {
  /// Reads when somebody loses patience, and what is decided then.
  init(_ value: StrictValue) throws(ScenarioError) {
    self = try value.object { (section) throws(ScenarioError) in
      var heuristic = Heuristic()
      try section.read(
        [.duration("after", \.after), .choice("decides", \.decision)], into: &heuristic)
      return heuristic
    }
  }
}
