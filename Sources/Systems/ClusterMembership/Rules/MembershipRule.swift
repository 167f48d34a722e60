import ProtocolKit

/// What failure detectors promise: first as a whole, and then step by step.
enum MembershipRule: Int, RuleName {
  case completeness, eventualAccuracy, convergence, strongAccuracy, detectionBound
  case inputs, schedule, answer
  case heartbeatVerdict, heartbeatToAll
  case precedence, refutation, probing, replies, suspicion, dissemination, antiEntropy, tenure

  static let ofHeartbeats: [Self] = [.heartbeatVerdict, .heartbeatToAll]
  static let ofSwim: [Self] = [
    .precedence, .refutation, .probing, .replies, .suspicion, .dissemination, .antiEntropy, .tenure,
  ]

  var rule: Rule {
    switch self {
    case .completeness:
      Rule(
        "membership-completeness", "in the end no member has a server as live that is gone",
        because: "Requests and replicas keep going to a server that will never answer.")
    case .eventualAccuracy:
      Rule(
        "membership-eventual-accuracy", "in the end every member has every other one as live",
        because: "False positives cannot be avoided, so each must be corrected after the heal.")
    case .convergence:
      Rule(
        "membership-convergence",
        "in the end every member has every other one as alive, at its current incarnation",
        because: "A suspicion that lingers becomes a verdict, and an old incarnation admits one.")
    case .strongAccuracy:
      Rule(
        "membership-strong-accuracy", "a member that never crashed or left is never declared dead",
        because: "Each false positive starts a failover or a rebalancing, which adds load.")
    case .detectionBound:
      Rule(
        "membership-detection-bound",
        "every member has a crashed one as dead within detection_bound of the crash",
        because: "No failover starts before the failure is detected.")
    case .inputs:
      Rule(
        "membership-inputs", "a member handles every message and timer, and acts only on those",
        because: "A message that is discarded may be a refutation, or the heartbeat of a live peer."
      )
    case .schedule:
      Rule(
        "membership-schedule",
        "no periodic task runs early, and after the heal no task or timeout is overdue",
        because: "Detection time, false positives and load all follow from these intervals.")
    case .answer:
      Rule(
        "membership-answer", "a client is told the number of live members in the server's view",
        because: "The view is of use only through what applications are told of it.")
    case .heartbeatVerdict:
      Rule(
        "heartbeat-verdict",
        "a peer is declared dead exactly when its silence passes the timeout or the phi threshold",
        because: "An early verdict is a needless false positive, and a late one a needless outage.")
    case .heartbeatToAll:
      Rule(
        "heartbeat-to-all", "each round of heartbeats goes to every peer, dead or alive",
        because: "A peer that gets no heartbeats has the sender as dead for good.")
    case .precedence:
      Rule(
        "swim-precedence",
        "a view takes exactly the updates that are newer by incarnation, and then by status",
        because: "Gossip arrives late and out of order. A stale update must not undo a refutation.")
    case .refutation:
      Rule(
        "swim-refutation",
        "a member raises its incarnation exactly when it hears a record that overrides its own",
        because: "Only a higher incarnation clears a suspicion, and only the suspect may issue one."
      )
    case .probing:
      Rule(
        "swim-probing",
        "live members are probed in turn, directly and then through relays, with fresh numbers",
        because: "The turns bound detection time, and relays keep one bad link from causing it.")
    case .replies:
      Rule(
        "swim-replies", "a ping gets an ack; a ping-req gets a ping, and then its ack or a nack",
        because: "A missing ack accuses a healthy member, and an invented one hides a dead member.")
    case .suspicion:
      Rule(
        "swim-suspicion",
        "exactly the failed probes raise a suspicion, and exactly its timeout makes it a verdict",
        because: "The timeout is the suspect's chance to refute.")
    case .dissemination:
      Rule(
        "swim-dissemination",
        "each update is sent up to the retransmit limit, the least transmitted first",
        because: "Too few transmissions leave members uninformed, and too many delay newer updates."
      )
    case .antiEntropy:
      Rule(
        "swim-anti-entropy",
        "push-pull exchanges whole views, with alive members and, to reconnect, with dead ones",
        because: "Gossip ends, so only push-pull repairs what a partition or a restart has lost.")
    case .tenure:
      Rule(
        "swim-join-leave", "servers join and leave as the script says, and announce both",
        because: "A server that leaves unannounced is detected as a failure.")
    }
  }
}
