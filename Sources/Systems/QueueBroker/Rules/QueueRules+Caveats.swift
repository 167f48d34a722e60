import Determinism
import ProtocolKit

/// What the settings waive, and which of them is behind a lost or duplicated message.
extension QueueRules {
  /// These hold for each mirror by itself, under every partition policy.
  private static let mirrorRules: [QueueRule] = [.mirrorDisk, .mirrorCommit, .mirrorRole]

  /// Whether masters have forked the queue.
  ///
  /// Only steps that the mirror rules have verified count, so a bug cannot pass for the policy's weakness.
  var hasForked: Bool { reigns.contains(where: \.hasForked) }

  var caveats: Caveats {
    var caveats = causes + counts.caveats
    if hasForked { caveats.historyWaiver = configuration.policySetting }
    if isForfeited {
      let rules = QueueRule.allCases.filter { !Self.mirrorRules.contains($0) }
      let setting = configuration.lossySetting ?? caveats.historyWaiver ?? "the fault wipe"
      caveats.waive(rules, by: setting)
    } else if configuration.deduplication == .off {
      caveats.waive([QueueRule.publishedOnce], by: "deduplication: \"off\"")
    }
    if configuration.replication == .quorum { caveats.absent = Self.mirrorRules.map(\.rule.slug) }
    if hasLostTrail {
      caveats.waive([QueueRule.model, .handOver, .upgrade], by: "a backlog of over 1024 commands")
    }
    return caveats
  }

  private var causes: Caveats {
    var caveats = Caveats()
    let acknowledge = "acknowledge: \"\(acknowledgement.rawValue)\""
    let subjects = { (messages: [MessageID]) in messages.map(\.subject) }
    caveats.attribute(.duplication, of: subjects(enqueuedTwice), to: "deduplication: \"off\"")
    let brokers =
      hasLostDisk
      ? "the fault wipe"
      : configuration.lossySetting ?? (hasForked ? configuration.policySetting : nil)
    if acknowledgement == .beforeProcessing {
      caveats.attribute(
        .loss, of: subjects(fates.filter(\.value.isDone).map(\.key)), to: acknowledge)
    } else if brokers == nil {
      caveats.attribute(.duplication, to: acknowledge)
    }
    if let brokers { caveats.attribute(.loss, to: brokers, following: [.promotion]) }
    return caveats
  }

  /// Follows the lineage of a mirror's copy after one of its steps.
  mutating func followReign(of node: NodeID, from before: MirrorStatus, to after: MirrorStatus) {
    guard configuration.policy == .pauseMinority, !isForfeited,
      !counts.waives(.mirrorRole), !counts.waives(.mirrorCommit)
    else { return }
    let (place, mirror) = (configuration.place(of: node), mirrors[node.denseIndex])
    if after.master == node, before.master != node {
      reigns[place].begin(after.reign, after: before.reign, at: after.end)
    } else if let reign = mirror.onDisk?.reign, reign.master != node {
      reigns[place].copy(mirror.durable, of: reign, on: node)
    }
    isForfeited = reigns[place].hasForked
  }
}
