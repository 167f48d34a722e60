import Determinism
import ProtocolKit
import Simulation
import Supervisor

/// The operator's actions, and the changes of members among them.
extension Cluster {
  /// What may start on a node now.
  func operatorActions(on node: HostedNode) -> [OperatorAction] {
    guard node.isMember, node.state == .ready else { return [] }
    // A node that removes itself seldom learns the outcome.
    return node.program.actions.all.filter { action in
      action.target != node.id && obstacle(to: action) == nil
        && !node.commands.all.contains { $0.action == action }
    }
  }

  /// Queues the command of one of the role's actions.
  ///
  /// `entry` is the index of its fault in the plan. A repeat after the heal carries out the same fault.
  func queue(_ action: OperatorAction, on node: HostedNode, entry: Int?) -> NodeCommand {
    let command: NodeCommand = node.commands.add(
      action.written, given: action.target.map { [RoleActions.variable(for: $0)] } ?? [],
      hiding: options.plan.secrets
    ) { [unowned self, unowned node] outcome in
      guard case .ended(.exited(code: 0)) = outcome else { return }
      if let entry {
        node.strikes.append(HostStrike(.commandsRun, of: entry, at: node.id, text: nil))
      }
      complete(action)
    }
    servers.first { $0.id == action.target }?.membership.entry = entry
    command.action = action
    command.timeLimit = options.patience.count / 2
    command.admit = { [unowned self] in admit(action) }
    return command
  }

  /// Why a change must not start, as a clause; this also binds a script from which `shrink` has taken faults.
  private func obstacle(to action: OperatorAction) -> String? {
    guard let change = action.change, let id = action.target else { return nil }
    let target: HostedNode = self[id]
    let commands: [NodeCommand] = servers.flatMap { $0.commands.all }
    if commands.contains(where: { $0.isRunning && $0.action?.target == id }) {
      return "another command is adding or removing \(id)"
    }
    switch (change, target.membership.standing) {
    case (.add, .spare), (.add, .joining), (.remove, .leaving): return nil
    case (.add, _): return "\(id) has been added before"
    case (.remove, .member):
      let fewest: Int = target.program.actions.fewestMembers ?? 1
      return members(ofRole: target.role).count > fewest ? nil : "members.fewest is \(fewest)"
    case (.remove, _): return "\(id) is no member"
    }
  }

  private func admit(_ action: OperatorAction) -> String? {
    if let obstacle = obstacle(to: action) { return obstacle }
    if let id = action.target {
      self[id].membership.standing = action.change == .add ? .joining : .leaving
    }
    return nil
  }

  private func complete(_ action: OperatorAction) {
    reach.count("action \(action.name)")
    guard let id = action.target else { return }
    let joined: Membership.Standing = self[id].state == .ready ? .member : .added
    self[id].membership.standing = action.change == .add ? joined : .removed
  }

  /// The nodes whose change has begun and not succeeded, so that they may be members or not.
  var nodesInDoubt: [HostedNode] {
    servers.filter { [.joining, .leaving].contains($0.membership.standing) }
  }

  func members(ofRole role: Int) -> [HostedNode] {
    servers.filter { $0.role == role && $0.isMember }
  }

  /// The server that a client is to use now.
  func server(of client: HostedNode) -> HostedNode {
    self[client.movedServer ?? options.server(of: client.id)]
  }

  /// The server to which a driver has to move, if any.
  ///
  /// It stays with a node that is being removed for as long as that runs during the faults, since stale answers are
  /// likeliest there. A spare that has joined gets a client, or nobody would read its data.
  func newServer(for client: HostedNode, isIdle: Bool) -> HostedNode? {
    let old: HostedNode = server(of: client)
    guard old.program.actions.fewestMembers != nil else { return nil }
    let load = { (server: HostedNode) -> Int in
      self.nodes.count { $0.isClient && self.server(of: $0) === server }
    }
    guard let new = members(ofRole: old.role).min(by: { load($0) < load($1) }) else { return nil }
    guard old.isMember else { return heal.hasHappened || !old.hasProgram ? new : nil }
    return isIdle && load(new) == 0 && load(old) > 1 ? new : nil
  }
}
