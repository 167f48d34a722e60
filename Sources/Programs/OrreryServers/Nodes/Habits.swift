import OrreryTCP
import ProtocolKit
import Supervisor

/// What a server has done so far that tells an application from a data store; scenarios do not say.
struct Habits {
  fileprivate(set) var localState: LocalState = LocalState()
  /// Whether it has connected to a server of another role, where it may keep its state.
  fileprivate var hasBackend: Bool = false
  /// Whether it has talked with another node of its role, as the members of a cluster do.
  fileprivate var hasPeers: Bool = false

  /// Whether it has tried to reach another server, or one of its role has tried to reach it.
  var hasContacts: Bool { hasBackend || hasPeers }
  var isOfDataStore: Bool { hasPeers || localState.hasSynced }
}

extension HostedNode {
  private static let identities: [String] = ["ORRERY_NODE", "ORRERY_INDEX", "ORRERY_ADDRESS"]

  /// Whether a `deployment` now would be fair to it: it is a ready server whose state lies elsewhere.
  ///
  /// Without a backend its state can only be in its memory, as that of a cache is.
  var canOverlap: Bool {
    !isClient && state == .ready && isMember && !rollout.isUnderWay && !(mayBeJob && !hasServed)
      && habits.hasBackend && !habits.hasPeers && !habits.localState.exists && !hasFixedIdentity
  }

  /// Whether the scenario gives it a name that two instances would share.
  private var hasFixedIdentity: Bool {
    let own: [ServerProgram.Pair] = variables.filter { Self.identities.contains($0.name) }
    let texts: [String] = command + program.environment.map(\.text)
    return program.layout.hostname != nil || texts.contains { $0.expanding(own) != $0 }
  }

  func noteHabits(in step: HostStep, of cluster: Cluster) {
    habits.localState = step.localState
    for segment in step.segments where [.syn, .datagram, .raw].contains(segment.kind) {
      let other: HostedNode = cluster[segment.recipient]
      if other.role == role {
        (habits.hasPeers, other.habits.hasPeers) = (true, true)
      } else if segment.kind == .syn, !other.isClient, !other.program.isMock {
        habits.hasBackend = true
      }
    }
  }
}
