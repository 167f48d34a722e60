import Determinism
import ProtocolKit

/// What the servers that are up owe in the end.
extension DynamoInvariants {
  /// Whether a server runs: it has neither died nor refused its journal.
  func isUp(_ node: NodeID) -> Bool { !journals[node].isDown }

  /// Judges what is left when everything has healed and settled.
  mutating func observeEnd() throws(InvariantViolation) {
    if options.servers.nodes.allSatisfy(isUp) {
      try judgeRingAtEnd()
      try judgeTombstonesAtEnd()
    }
    counts[.hintsDrain] += hintsAtHeal
    for node in options.servers.nodes where isUp(node) {
      for (id, hint) in ghosts[node].hints where hint.isOld && isUp(id.replica) {
        throw DynamoRule.hintsDrain.broken(
          "a stand-in still keeps what it should have given back",
          detail: """
            \(node) never handed off its hint for \(id.replica): \
            \(KeyedCell(key: id.key, cell: hint.cell).words)
            """)
      }
    }
    guard options.antiEntropy > .zero else { return }
    for key in current.keys {
      counts[.replicasAgree] += 1
      let replicas = ring.readers(of: key, at: stage).filter(isUp)
      let cells = replicas.map { (node: $0, versions: left(of: key, at: $0)) }
      guard let other = cells.first(where: { $0.versions != cells[0].versions }) else { continue }
      throw DynamoRule.replicasAgree.broken(
        "replicas of a key differ in the end",
        detail: """
          the replicas of \(key: key) never converged: \(cells[0].node) holds \
          \(options.words(for: cells[0].versions, of: key)), and \(other.node) holds \
          \(options.words(for: other.versions, of: key))
          """)
    }
  }

  /// What is left at a replica; a deletion may be forgotten on one and not yet on another.
  private func left(of key: UInt64, at node: NodeID) -> [Version] {
    guard let cell = ghosts[node].held[key], !cell.isDeleted else { return [] }
    return cell.versions
  }
}
