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
        "membership-completeness",
        "at the end of the run, no member considers a server live that is down or has left",
        because: "Requests and replicas keep going to a server that will never answer.")
    case .eventualAccuracy:
      Rule(
        "membership-eventual-accuracy",
        """
        at the end of the run, every member considers every other member live (alive or suspect, \
        but not dead)
        """,
        because: "False positives cannot be avoided, so each must be corrected after the heal.")
    case .convergence:
      Rule(
        "membership-convergence",
        """
        at the end of the run, every member records every other member as alive, not suspect, \
        and with that member's current incarnation
        """,
        because: "A suspicion that lingers becomes a verdict, and an old incarnation admits one.")
    case .strongAccuracy:
      Rule(
        "membership-strong-accuracy", "a member that never crashed or left is never declared dead",
        because: "Each false positive starts a failover or a rebalancing, which adds load.")
    case .detectionBound:
      Rule(
        "membership-detection-bound",
        """
        within detection_bound of a crash, every member that has been running since before it \
        considers the crashed server dead
        """,
        because: "No failover starts before the failure is detected.")
    case .inputs:
      Rule(
        "membership-inputs",
        "a member discards no message or timer event, and acts only in response to one",
        because: "A message that is discarded may be a refutation, or the heartbeat of a live peer."
      )
    case .schedule:
      Rule(
        "membership-schedule",
        "no periodic task runs early, and after the faults heal, no task or timeout is overdue",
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
        """
        a member applies exactly those updates that have a higher incarnation than its record, \
        or the same incarnation and an overriding status (such as suspect over alive); a \
        suspicion never revives a server that is dead or has left
        """,
        because: "Gossip arrives late and out of order. A stale update must not undo a refutation.")
    case .refutation:
      Rule(
        "swim-refutation",
        """
        a member raises its incarnation when, and only when, it must refute an update about \
        itself, such as a suspicion
        """,
        because: "Only a higher incarnation clears a suspicion, and only the suspect may issue one."
      )
    case .probing:
      Rule(
        "swim-probing",
        """
        a member probes the live members in turn, first directly and then, if no ack arrives, \
        through other members; every ping has a new sequence number
        """,
        because: "The turns bound detection time, and relays keep one bad link from causing it.")
    case .replies:
      Rule(
        "swim-replies",
        """
        a member answers a ping with an ack; if it is asked to probe for another member \
        (ping-req), it pings the target and relays the ack, or sends a nack if none arrives
        """,
        because: "A missing ack accuses a healthy member, and an invented one hides a dead member.")
    case .suspicion:
      Rule(
        "swim-suspicion",
        """
        a member raises a suspicion when, and only when, a probe fails, and declares the suspect \
        dead when, and only when, the suspicion times out
        """,
        because: "The timeout is the suspect's chance to refute.")
    case .dissemination:
      Rule(
        "swim-dissemination",
        """
        a member gossips each update until it reaches the retransmit limit, and prefers the \
        updates that it has sent least often
        """,
        because: "Too few transmissions leave members uninformed, and too many delay newer updates."
      )
    case .antiEntropy:
      Rule(
        "swim-anti-entropy",
        """
        in a push-pull, two members exchange their whole views; a member starts one with an \
        alive member, or with a dead one in order to reconnect
        """,
        because: "Gossip ends, so only push-pull repairs what a partition or a restart has lost.")
    case .tenure:
      Rule(
        "swim-join-leave", "servers join and leave as the script says, and announce both",
        because: "A server that leaves unannounced is detected as a failure.")
    }
  }
}
