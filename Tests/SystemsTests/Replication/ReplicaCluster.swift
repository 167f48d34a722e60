import Determinism
import ProtocolKit
import TestKit

@testable import Consensus
@testable import Replication
@testable import Workloads

/// Servers of a replicated database in a script, with a coordination service that answers at once.
struct ReplicaCluster {
  typealias Reply = DatabaseReply<ReplicationToken>

  var servers: ScriptedCluster<Replica>
  /// What the coordination service has entered.
  private(set) var directory = Directory()
  /// What users were told, oldest first.
  private(set) var replies: [Reply] = []

  init(
    _ failover: ReplicaConfiguration.Failover, members: Int = 3,
    configure: (inout ReplicaConfiguration) -> Void = { _ in }
  ) throws {
    var configuration = ReplicaConfiguration(members: .first(members))
    configuration.failover = failover
    configuration.coordinators = failover == .coordinated ? Membership([NodeID(20)]) : nil
    configure(&configuration)
    servers = try ScriptedCluster(configuration, members: configuration.members.nodes)
  }

  /// A cluster in which the first server was elected, as it asked first.
  static func led(
    configure: (inout ReplicaConfiguration) -> Void = { _ in }
  ) throws -> ReplicaCluster {
    var cluster = try ReplicaCluster(.coordinated, configure: configure)
    // The others answer polls and do not stand themselves yet.
    try cluster.settle([n1], alsoDelivering: [n1, n2, n3])
    try cluster.settle()
    try cluster.pass(.milliseconds(50))
    return cluster
  }

  /// Who leads, as far as some servers know.
  func leaders(among group: [NodeID] = [n1, n2, n3]) -> [NodeID] {
    group.filter { servers.isUp($0) && servers[$0].isLeading }
  }

  /// Delivers, syncs and lets the coordination service answer within a group, until nothing is left.
  ///
  /// Servers of the second list hear from each other, those of the first from the service as well.
  mutating func settle(
    _ group: [NodeID] = [n1, n2, n3], alsoDelivering others: [NodeID] = []
  ) throws {
    var isBusy = true
    while isBusy {
      isBusy = false
      try servers.settle(group + others.filter { !group.contains($0) })
      for letter in servers.takeOutgoing() {
        switch letter.message {
        case .reply(let reply): replies.append(reply)
        case .directory(.request) where group.contains(letter.sender):
          isBusy = true
          try serve(letter)
        default: break
        }
      }
    }
  }

  /// Lets the coordination service carry out a request and answer it.
  mutating func serve(_ letter: ScriptedCluster<Replica>.Letter) throws {
    guard let reply = reply(to: letter) else { return }
    try servers.hand(reply, from: letter.recipient, to: letter.sender)
  }

  /// Lets it carry out a request, and returns its answer.
  mutating func reply(to letter: ScriptedCluster<Replica>.Letter) -> ReplicationMessage? {
    guard case .directory(.request(let request)) = letter.message else { return nil }
    let response =
      switch request.body {
      case .command(_, _, let command): directory.apply(command)
      case .query(let query): directory.answer(query)
      case .openSession: preconditionFailure("replicas open no sessions")
      }
    return .directory(.reply(ServiceReply(id: request.id, body: .response(response))))
  }

  /// Lets time pass for everybody; only in a group do timers fall due and messages arrive.
  mutating func pass(_ span: Nanoseconds, among group: [NodeID] = [n1, n2, n3]) throws {
    let end = servers.now + span
    while servers.now < end {
      servers.now = servers.now + .milliseconds(25)
      for node in group where servers.isUp(node) {
        for timer in [Replica.Timer.tick, .election, .look, .call, .fetch] {
          try servers.fire(timer, at: node)
        }
      }
      try settle(group)
    }
  }

  /// Asks a server for something; each user asks for a new thing each time.
  @discardableResult
  mutating func ask(
    _ action: DatabaseAction, of node: NodeID, user: UInt64 = 1,
    seen token: ReplicationToken = ReplicationToken(), at level: ConsistencyLevel? = nil
  ) throws -> RequestID {
    let number = servers.nextRequest()
    let request = DatabaseRequest(
      id: RequestID(number), user: UserID(user), sequence: number, action: action, token: token,
      level: level)
    try servers.hand(.request(request), from: NodeID(40), to: node)
    return request.id
  }

  /// Asks a server for a row with an identifier of its own.
  mutating func register(at node: NodeID) throws -> RequestID {
    let number = servers.nextRequest()
    let registration = Registration(
      id: RequestID(number), user: UserID(1), sequence: number, owner: Int64(number))
    try servers.hand(.register(registration), from: NodeID(40), to: node)
    return registration.id
  }

  /// What a user was told; nil while it waits.
  func answer(to request: RequestID) -> Reply? { replies.last { $0.id == request } }
}
