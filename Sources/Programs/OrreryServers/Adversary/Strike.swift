import Determinism
import ProtocolKit

/// A fault at one server, or on one of its links, that ends by itself after a few election timeouts.
///
/// The messages that it holds back therefore arrive in a later term.
struct Strike {
  /// The faults of a random strike; a clog in one direction comes most often, since no other combination has one.
  private static let templates: [Combination.FaultTemplate] = [
    .delayOutput, .delayOutput, .delayInput, .delayInput, .delay, .isolate, .mute, .deafen, .pause,
    .stall, .kill,
    .powerLoss,
  ]

  let template: Combination.FaultTemplate
  let server: NodeID
  /// The other end of the only link that a fault of the network hits; nil if it hits all links to other servers.
  let peer: NodeID?
  /// Whether it is a restart of a few milliseconds.
  let isBrief: Bool

  /// Draws a strike at one of some servers; the first, which is the leader, gets more than half of them.
  init(among servers: [NodeID], by dice: Dice) {
    let server: NodeID = dice.pick(servers[0], dice.pick(from: servers))
    (self.server, template) = (server, dice.pick(from: Self.templates))
    peer = dice.pick(nil, dice.next().element(of: servers.filter { $0 != server }))
    isBrief = template.isRestart && dice.pick(true, false)
  }
}
