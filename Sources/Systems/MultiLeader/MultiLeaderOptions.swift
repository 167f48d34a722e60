import Determinism
import Exploration
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text
import Workloads

/// What a scenario says about replicas and their clients.
struct MultiLeaderOptions: ValidatedConfiguration {
  /// Which replicas clients ask.
  enum Front: String, Hashable, Sendable, CaseIterable {
    case leader
    case follower
  }

  /// The names of what clients can do.
  static let workloads = [DatabaseWorkload.name] + EditingWorkload.Document.allCases.map(\.rawValue)

  private var replicas: MultiLeaderConfiguration
  private var front = Front.leader
  private var database = DatabaseWorkload()
  /// What editors do; nil where clients use the database by itself.
  private var editing: EditingWorkload?
  private let clients: Membership

  /// Reads a scenario.
  init(_ scenario: Scenario, defects: [String]) throws(ScenarioError) {
    replicas = MultiLeaderConfiguration(leaders: scenario.cluster.members(of: "leader"))
    replicas.followers = scenario.cluster.nodes(of: "follower")
    replicas.defects = MultiLeaderDefects(named: defects)
    clients = scenario.clientMembers
    if try scenario.workload(among: Self.workloads) == DatabaseWorkload.name {
      database = try DatabaseWorkload(scenario)
      replicas.schema = Schema(database)
    } else {
      let workload = try EditingWorkload(scenario)
      editing = workload
      replicas.schema.conflicts = .crdt
      replicas.schema.kind = workload.document == .rooms ? .register : .collection
    }
    try scenario.system.read(Self.all, into: &self)
    judges = editing?.judges ?? judges(in: scenario.world)
  }

  /// What is asked about what users of the database saw.
  private func judges(in world: Scenario.World) -> [HistoryJudge] {
    let promised = replicas.promises(to: database, servedByFollowers: front == .follower)
    let judges = database.judges(promising: promised, in: world) {
      replicas.waiver(of: $0, for: database)
    }.losingElements(if: replicas.schema.conflicts == .lastWriteWins && database.mix.deletions == 0)
    guard database.data == .counter else { return judges }
    let isExact = replicas.schema.conflicts == .crdt && database.writesTo == .home
    return judges + [
      FinalCount.judge(isPromised: isExact, settling: world.quiet / 4)
        .waived(by: replicas.waiver(of: .convergence, for: database))
    ]
  }

  /// What is asked about what clients saw.
  private(set) var judges: [HistoryJudge] = []

  /// What every node is told.
  var machine: MultiLeaderMachine.Configuration {
    let servers = front == .leader ? replicas.leaders : Membership(replicas.followers)
    let editor = Editor.Configuration(
      workload: editing ?? EditingWorkload(.text), leaders: replicas.leaders, editors: clients)
    let users = DatabaseClient<MultiLeaderMessage>.Configuration(
      workload: database, servers: servers, clients: clients)
    return MultiLeaderMachine.Configuration(
      replicas.leaders.nodes + replicas.followers, play: replicas,
      and: editing == nil ? [] : clients.nodes, play: editor, others: users)
  }

  /// What is wrong with what replicas are told, or with whom clients ask.
  var complaint: ConfigurationComplaint? {
    guard front == .follower, replicas.followers.isEmpty else { return replicas.complaint }
    return ConfigurationComplaint(
      "served_by", text: "needs followers",
      hint: "add follower: \(replicas.leaders.count) to the roles")
  }

  /// What scenarios can set.
  private static let all: [ConfigurationOption<MultiLeaderOptions>] = [
    .choice("conflicts", \.replicas.schema.conflicts),
    .choice("topology", \.replicas.topology),
    .choice("clock", \.replicas.clock),
    .choice("delivery", \.replicas.delivery),
    .choice("served_by", \.front),
    .duration("clock_unit", \.replicas.clockUnit, atLeast: Nanoseconds(1)),
    .duration("exchange", \.replicas.exchangeInterval, atLeast: .milliseconds(1)),
    .integer("changes_per_message", \.replicas.maxChangesPerMessage, in: 1...10_000),
    .integer("snapshot_every", \.replicas.snapshotInterval, in: 2...1_000_000),
    // With small messages that overtake each other, a small buffer lets a replica fall behind for good.
    .integer("max_waiting", \.replicas.maxWaiting, in: 1...1_000_000).withoutExtremes(),
  ]
}

extension MultiLeaderConfiguration {
  /// The places that replicas can reach.
  static let marks = [
    "request-waits", "request-refused", "change-early", "delta-refused", "concurrent-write-lost",
    "later-write-lost",
  ]
}
