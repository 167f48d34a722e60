import Determinism
import LogBroker
import ProtocolKit
import Replication
import Scenarios
import Simulation
import SystemKit
import Text

/// The database, the log, and the application on top of them.
typealias ShopCluster = Roles6<
  Embedded<DatabaseLink<ReplicatedDatabase, ShopMessage>>,
  Embedded<LogLink<ReplicatedLog, ShopMessage>>,
  Indirect<Projector>, Indirect<CommandHandler>, Indirect<OutboxRelay>,
  Roles4<Indirect<ShopClient>, Indirect<Reconciler>, Indirect<Auditor>, Indirect<Tamperer>>
>

/// The application's roles beside the views.
enum ShopRole: String, CaseIterable {
  case handler, relay, reconciler, auditor, tamperer

  /// All roles of the system; transactions span tables, so the database has one shard.
  static let all: [System.Role] =
    ReplicatedDatabase.roles.map { System.Role($0.name, size: $0.size) } + ReplicatedLog.roles
    + allCases.map { System.Role($0.rawValue, size: $0.size) }
    + ViewKind.allCases.map { System.Role($0.rawValue, size: ($0 == .orders ? 1 : 0)...4) }

  private var size: ClosedRange<Int> {
    switch self {
    case .handler, .relay: 1...8
    case .reconciler: 0...4
    case .auditor, .tamperer: 0...1
    }
  }
}

extension ShopCluster.Configuration {
  /// Reads the roles and the sections of a scenario's options.
  init(_ scenario: Scenario, workload: ShopWorkload, defects: [String]) throws(ScenarioError) {
    let sections = try scenario.sections(["database", "log", "store", "views", "damage"])
    let database = try ReplicatedDatabase.Configuration(serversOf: sections[0], defects: defects)
    try sections[0].refuse(ShopSettings.complaint(about: database), in: "database")
    let log = try ReplicatedLog.Configuration(sections[1], defects: defects)
    try sections[1].refuse(ShopSettings.complaint(about: log), in: "log")
    let cluster = scenario.cluster
    let nodes = { (role: ShopRole) in cluster.nodes(of: role.rawValue) }
    var settings = ShopSettings(servers: database.servers, log: log, streams: workload.products + 1)
    settings.requestTimeout = database.requestTimeout
    try sections[2].system.read(ShopSettings.storeOptions, into: &settings)
    try sections[3].system.read(ShopSettings.viewOptions, into: &settings)
    try sections[4].system.read(ShopSettings.damageOptions, into: &settings)
    if !settings.tampering.isEmpty, nodes(.tamperer).isEmpty {
      try sections[4].refuse(
        .init("tamper", text: "needs a node that does it", hint: "add the role tamperer: 1"))
    }
    settings.projectors = ViewKind.allCases.flatMap { view in
      cluster.nodes(of: view.rawValue).map { ($0, view) }
    }
    (settings.auditor, settings.reconcilers) = (nodes(.auditor).first, nodes(.reconciler))
    settings.tamperers = nodes(.tamperer)
    settings.faultsEnd = LocalTime(nanoseconds: 0) + scenario.world.chaos
    settings.defects = EventSourcingDefects(named: defects)
    let client = ShopClient.Configuration(
      workload: workload, settings: settings, handlers: Membership(nodes(.handler)),
      clients: scenario.clientMembers)
    self.init(
      database.nodes, play: database, and: log.nodes, play: log,
      and: settings.projectors.map(\.node), play: settings, and: nodes(.handler), play: settings,
      and: nodes(.relay), play: settings,
      others: .init(
        cluster.clients, play: client, and: nodes(.reconciler), play: settings,
        and: nodes(.auditor), play: settings, others: settings))
  }

  var database: ReplicatedDatabase.Configuration { first }
  var settings: ShopSettings { rest.rest.first }
  var handlers: [NodeID] { rest.rest.rest.rest.rest.first.handlers.nodes }
}
