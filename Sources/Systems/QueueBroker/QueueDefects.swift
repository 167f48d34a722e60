import Consensus
import ProtocolKit

/// Known bugs of queues, as switches.
struct QueueDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// Both sides of a partition go on, and the smaller one drops at the heal what it has confirmed.
  ///
  /// RabbitMQ's `autoheal`; Kingsbury on RabbitMQ 3.3, 2014.
  static let autohealDiscards = QueueDefects(rawValue: 1 << 0)

  /// A mirror that lacks messages becomes the master while others have them.
  ///
  /// RabbitMQ before `ha-promote-on-failure` (pull request 1578).
  static let unsynchronisedPromotion = QueueDefects(rawValue: 1 << 1)

  /// When the master fails, publishers that still wait are told that their messages are safe.
  ///
  /// RabbitMQ pull request 1893.
  static let confirmedAtFailure = QueueDefects(rawValue: 1 << 2)

  /// An acknowledgement of an earlier channel ends another delivery with the same tag.
  ///
  /// RabbitMQ pull requests 4004 and 4305.
  static let staleAcknowledgements = QueueDefects(rawValue: 1 << 3)

  /// A dead letter leaves its queue before the other one has it.
  ///
  /// RabbitMQ issue 3100.
  static let unconfirmedDeadLetters = QueueDefects(rawValue: 1 << 4)

  /// After a restart no broker knows how often messages came back.
  ///
  /// LavinMQ issue 1911.
  static let forgottenReturns = QueueDefects(rawValue: 1 << 5)

  /// Brokers of different releases carry out the same command differently.
  ///
  /// RabbitMQ issue 17504.
  static let ownRelease = QueueDefects(rawValue: 1 << 6)

  /// A publisher that gives a message up at its first timeout sends the next to the same broker.
  ///
  /// Found by Orrery in this implementation.
  static let staysWithSilentBroker: QueueDefects = QueueDefects(rawValue: 1 << 7)

  /// A late confirm from an earlier leadership passes for that of the present dead letter.
  ///
  /// Found by Orrery in this implementation.
  static let staleDeadLetterConfirm: QueueDefects = QueueDefects(rawValue: 1 << 8)

  /// A mirror that has missed the restart of its master follows it in the old epoch for ever.
  ///
  /// Found by Orrery in this implementation.
  static let followsOldEpoch: QueueDefects = QueueDefects(rawValue: 1 << 9)

  /// A consumer that acknowledges first works again when a list and an answer both come twice.
  ///
  /// Found by Orrery in this implementation.
  static let claimsTwice: QueueDefects = QueueDefects(rawValue: 1 << 10)

  /// The rules that would catch a bug at its first step, before the harm that its scenario shows.
  static let waivers: [DefectWaiver<QueueDefects>] = [
    DefectWaiver([.unsynchronisedPromotion, .followsOldEpoch], waives: [QueueRule.mirrorRole]),
    DefectWaiver(.confirmedAtFailure, waives: [QueueRule.mirrorRole, QueueRule.mirrorCommit]),
    DefectWaiver(.unconfirmedDeadLetters, waives: [QueueRule.handOver]),
    // The hand-over is judged by the dead letters of the model, from which these bugs depart.
    DefectWaiver(
      [.staleAcknowledgements, .forgottenReturns, .ownRelease],
      waives: [QueueRule.model, QueueRule.handOver]),
    // They make the queue more than a function of the log, which `equal-queues` reports.
    DefectWaiver([.forgottenReturns, .ownRelease], waives: [RaftRule.equalState]),
  ]

  /// Every defect with the name that scenarios use.
  static let catalogue: [(slug: String, defect: QueueDefects)] = [
    ("queue-autoheal-discard", .autohealDiscards),
    ("queue-unsynchronised-promotion", .unsynchronisedPromotion),
    ("queue-confirm-at-failure", .confirmedAtFailure),
    ("queue-stale-ack", .staleAcknowledgements),
    ("queue-dead-letter-unconfirmed", .unconfirmedDeadLetters),
    ("queue-delivery-count-lost", .forgottenReturns),
    ("queue-release-uncoordinated", .ownRelease),
    ("queue-publisher-stays", .staysWithSilentBroker),
    ("queue-dead-letter-stale-confirm", .staleDeadLetterConfirm),
    ("queue-mirror-in-old-epoch", .followsOldEpoch),
    ("queue-claim-answered-twice", .claimsTwice),
  ]
}
