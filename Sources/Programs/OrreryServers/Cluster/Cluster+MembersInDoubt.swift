import Determinism
import ProtocolKit

/// After the heal, the changes of members that have not succeeded are repeated, as their operator would.
extension Cluster {
  /// The gaps double, so the repeats span about eight seconds, which outlasts an election.
  private static let mostRepeats: Int = 6
  private static let firstGap: Int64 = 250_000_000

  /// The nodes in doubt for which a command runs, or may yet; a test program decides that for itself.
  func unsettledNodes(at now: LocalTime) -> [HostedNode] {
    guard heal.hasHappened, !options.clients.maySteer, now < options.end + options.patience else {
      return []
    }
    return nodesInDoubt.filter { $0.membership.repeats < Self.mostRepeats || hasCommand(for: $0) }
  }

  /// Lets a member take its turn after a step; returns when to look again.
  func repeatChanges(on node: HostedNode, at now: Int64) -> Int64? {
    guard node.program.actions.fewestMembers != nil else { return nil }
    let targets: [HostedNode] = unsettledNodes(at: localTime(now)).filter { $0.role == node.role }
    for target in targets where !hasCommand(for: target) && now >= target.membership.nextRepeat {
      let ready: [HostedNode] = members(ofRole: node.role).filter { $0.state == .ready }
      let change: OperatorAction.Change = target.membership.standing == .joining ? .add : .remove
      let repeats: Int = target.membership.repeats
      guard !ready.isEmpty, ready[repeats % ready.count] === node,
        let action = node.program.actions.all.first(where: {
          $0.target == target.id && $0.change == change
        })
      else { continue }
      target.membership.repeats += 1
      target.membership.nextRepeat = now + (Self.firstGap << repeats)
      node.tell("tries again to \(change.rawValue) \(target.id)")
      _ = queue(action, on: node, entry: target.membership.entry)
    }
    return targets.isEmpty ? nil : now - now % Self.firstGap + Self.firstGap
  }

  private func hasCommand(for target: HostedNode) -> Bool {
    servers.contains { $0.commands.all.contains { $0.action?.target == target.id } }
  }

  /// What the verdict has excused, as sentences.
  var waived: [String] { nodes.flatMap { node in node.waivers.map { "\(node.id) \($0)" } } }

  /// Nothing is expected of a node in doubt, so a run that ends with one is no pass.
  var doubtAboutMembers: String? {
    guard ending == .clientsDone, let node = nodesInDoubt.first else { return nil }
    let key: String = node.membership.standing == .joining ? "add" : "remove"
    return "\(node.id) was still \(node.membership.standing) at the end, and was not judged; "
      + "members.\(key) must exit with 0 once the change is certain"
  }
}
