import Consensus
import Determinism
import Exploration
import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text
import Workloads

/// Coordinators, those who share a journal, participants, those who do so, consumers and clients.
typealias CommitCluster = Roles<
  Coordinator,
  Roles<
    Shared<Coordinator>,
    Roles<
      Participant,
      Roles<Shared<Participant>, Roles<Consumer, DatabaseClient<CommitMessage>>>
    >
  >
>

/// The cluster with the rules that span its roles.
typealias CommitMachine = Ruled<CommitCluster, CommitInvariants>

extension System {
  /// Accounts on several participants, and a coordinator that commits changes to them atomically.
  public static let twoPhaseCommit = System(
    "two-phase-commit", of: CommitMachine.self,
    summary:
      "Accounts on several participants, with transactions that commit everywhere or nowhere.",
    roles: [
      Role(CommitConfiguration.coordinatorRole, 1...7),
      Role(CommitConfiguration.participantRole, 1...16, groups: 1...8),
      Role(CommitConfiguration.queueRole, 0...1),
      Role(CommitConfiguration.consumerRole, 0...4),
    ],
    workloads: [DatabaseWorkload.name], defects: CommitDefects.slugs,
    judges: Guarantee.allCases.map(\.declaration),
    marks: CommitConfiguration.marks + DatabaseWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try CommitMachine.setup(scenario, defects: defects)
  }
}

extension CommitMachine {
  /// What a scenario makes of the system.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<CommitMachine> {
    let cluster = scenario.cluster
    let queue = cluster.nodes(of: CommitConfiguration.queueRole).first
    // No account pays for what is added to a counter, so there is no order.
    let workload = try DatabaseWorkload(
      scenario, data: queue == nil ? [.accounts, .counter] : [.accounts])
    var configuration = CommitConfiguration(
      coordinators: cluster.members(of: CommitConfiguration.coordinatorRole),
      participants: cluster.groups(of: CommitConfiguration.participantRole))
    configuration.queue = queue
    // A queue beside groups is one as well, of one node.
    if let queue, !configuration.groups.isEmpty { configuration.groups.append(Membership([queue])) }
    configuration.consumers = cluster.nodes(of: CommitConfiguration.consumerRole)
    configuration.accounts = workload.keys
    configuration.roundTrip = scenario.world.links.delay.shortest * 2
    configuration.balance = workload.data == .accounts ? workload.balance : 0
    try scenario.system.read(CommitConfiguration.options, into: &configuration)
    configuration.defects = CommitDefects(named: defects)
    return Setup(
      machine: Configuration(
        configuration, workload: workload, clients: cluster.members(of: ClusterShape.clientRole)),
      judges: workload.judges(promising: Guarantee.allCases, in: scenario.world))
  }
}

extension CommitCluster.Configuration {
  /// Tells every node what it plays.
  init(_ configuration: CommitConfiguration, workload: DatabaseWorkload, clients: Membership) {
    let coordinators = configuration.coordinators.nodes
    let isShared = configuration.variant == .consensus
    let participants = configuration.participants.nodes + (configuration.queue.map { [$0] } ?? [])
    let groups = configuration.groups
    self.init(
      isShared ? [] : coordinators, play: configuration,
      others: .init(
        isShared ? coordinators : [], play: configuration,
        others: .init(
          groups.isEmpty ? participants : [], play: configuration,
          others: .init(
            groups.flatMap(\.nodes), play: configuration,
            others: .init(
              configuration.consumers, play: configuration,
              others: .init(workload: workload, servers: configuration.asked, clients: clients))))))
  }
}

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
    },
    .duration("election_timeout", \.raft.electionTimeout, atLeast: .milliseconds(1)),
    .duration("heartbeat", \.raft.heartbeatInterval, atLeast: .milliseconds(1)),
    ConfigurationOption("snapshot_interval") { (value, configuration) throws(ScenarioError) in
      configuration.raft.snapshotInterval = try value.integer(in: 1...1_000_000)
    },
  ]
}

extension Heuristic {
  /// Reads when somebody loses patience, and what is decided then.
  init(_ value: StrictValue) throws(ScenarioError) {
    self = try value.object { (section) throws(ScenarioError) in
      var heuristic = Heuristic()
      if let value = section.optional("after") { heuristic.after = try value.duration() }
      if let value = section.optional("decides") {
        heuristic.decision = try value.choice(of: "decision")
      }
      return heuristic
    }
  }
}
