import Determinism
import ProtocolKit

/// Recovery of a lost disk (section 4.3), with the crash vectors of Michael et al. (DISC 2017).
///
/// A recovering replica writes nothing, so after another crash it finds its disk empty again.
extension ViewReplica {
  mutating func beginRecovery(_ effects: inout Effects<Message>) {
    effects.mark("recovery-started")
    effects.observe(.beganRecovery)
    effects.note("\(id) finds its disk empty and starts recovery with nonce \(incarnation)")
    status = .recovering
    state.nonces[configuration.members.place(of: id)] = incarnation
    askForRecovery(&effects)
  }

  func askForRecovery(_ effects: inout Effects<Message>) {
    for peer in peers { effects.send(.recovery(nonce: incarnation), to: peer) }
    effects.setTimer(Timer.heartbeat, after: configuration.heartbeat)
  }

  /// It has forgotten its promises, so it counts in no quorum.
  func isHeardInRecovery(_ message: Message) -> Bool {
    switch message {
    case .recoveryResponse, .request: true
    case .startViewChange: configuration.defects.contains(.recoveringVotes)
    case .prepare, .prepareOK, .commit, .doViewChange, .startView, .getState, .newState, .recovery,
      .reply:
      false
    }
  }

  /// Whether a replica is not known to have lost its disk since it sent a message with this nonce.
  func isCurrent(_ nonce: UInt64, of replica: NodeID) -> Bool {
    nonce >= state.nonces[configuration.members.place(of: replica)]
  }

  /// Merges a crash vector and writes it down: a RecoveryResponse promises to remember its nonce.
  mutating func learn(_ nonces: [UInt64], _ effects: inout Effects<Message>) {
    let known = state.nonces
    state.merge(nonces)
    if state.nonces != known { write(ViewRecord(state: state), &effects) }
  }

  mutating func answerRecovery(
    _ nonce: UInt64, of replica: NodeID, _ effects: inout Effects<Message>
  ) {
    guard status == .backup || status == .primary else { return }
    learn(configuration.members.nodes.map { $0 == replica ? nonce : 0 }, &effects)
    let response = RecoveryResponse(
      view: view, nonce: nonce, nonces: state.nonces, log: status == .primary ? log : nil)
    gate.promise(.recoveryResponse(response), to: replica, &effects)
  }

  /// Waits for a quorum that includes the primary of the latest view in it.
  ///
  /// The quorum knows every view that this replica may have joined, and the primary has all that it acknowledged there.
  mutating func receive(
    _ response: RecoveryResponse, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    guard status == .recovering,
      response.nonce == incarnation || configuration.defects.contains(.recoveryWithoutNonce)
    else { return }
    state.merge(response.nonces)
    guard response.view >= responses[sender]?.view ?? .zero else { return }
    effects.note(
      "\(id) counts the response of \(sender) in view \(response.view) to nonce \(response.nonce)")
    responses[sender] = response
    let current = responses.map { $0 }.filter {
      isCurrent($0.value.nonces[configuration.members.place(of: $0.key)], of: $0.key)
    }.map(\.value)
    guard current.count >= configuration.recoveryQuorum, let latest = current.map(\.view).max(),
      let log = current.first(where: { $0.view == latest && $0.log != nil })?.log
    else { return }
    effects.mark("recovered")
    effects.observe(.recovered(latest))
    effects.note("\(id) recovers as a backup in view \(latest), with op \(log.end)")
    responses = SortedMap()
    enter(latest, as: .backup, &effects)
    install(log, &effects)
  }
}
