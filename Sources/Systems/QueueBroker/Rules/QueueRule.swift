import ProtocolKit

/// The rules of queues, in the order in which reports list them.
enum QueueRule: Int, RuleName {
  case survives, ownDelivery, equalCopies, publishedOnce, inOrder, prefetch, limit
  case model, handOver, timeout, taken, retries, upgrade
  case mirrorDisk, mirrorCommit, mirrorRole

  var rule: Rule {
    switch self {
    case .survives:
      Rule(
        "confirmed-survives",
        "the broker that serves a queue has every confirmed, unacknowledged message",
        because:
          """
          A publisher discards a message once it is confirmed. If the next master or leader lacks \
          it, it is lost.
          """)
    case .ownDelivery:
      Rule(
        "settles-own-delivery", "an acknowledgement settles the delivery that it refers to",
        because:
          """
          Delivery tags restart on every channel. An ack that settles another delivery removes a \
          message that no consumer has processed.
          """)
    case .equalCopies:
      Rule(
        "equal-queues", "brokers that applied the same number of commands have the same queue",
        because:
          """
          Any replica may serve the queue next. One whose state has diverged delivers messages \
          twice, or never.
          """)
    case .publishedOnce:
      Rule(
        "queued-once", "with deduplication, a message is enqueued once",
        because:
          """
          Publishers retry unconfirmed messages. If the queue takes a retry for a new message, it \
          is processed twice.
          """)
    case .inOrder:
      Rule(
        "first-deliveries-in-order", "first deliveries to a consumer are in publication order",
        because:
          """
          This is the only order that a queue promises: redeliveries aside, what was published \
          first is delivered first.
          """)
    case .prefetch:
      Rule(
        "prefetch-is-kept", "no consumer has more unacknowledged messages than its prefetch",
        because:
          "Messages held by a slow consumer are unavailable to the others. The prefetch bounds how many."
      )
    case .limit:
      Rule(
        "delivery-limit-is-kept", "a message over the delivery limit is not redelivered",
        because: "Without the limit, a poison message crashes one consumer after another.")
    case .model:
      Rule(
        "commands-as-specified",
        "every command changes the queue as a sequential model of it does",
        because:
          """
          Replicas agree on a mistake that all of them make: a message that is dropped, withheld, \
          dead-lettered too early or given to the wrong consumer.
          """)
    case .handOver:
      Rule(
        "dead-letter-arrives-first",
        "a dead letter leaves its queue only after the dead-letter queue has confirmed it",
        because:
          """
          Between the two steps the source holds the only copy that anybody has promised to keep.
          """)
    case .timeout:
      Rule(
        "closes-only-overdue",
        "a broker closes a channel only after a delivery has outlasted the visibility timeout",
        because:
          """
          Closing a channel redelivers all its messages and counts against their delivery limit.
          """)
    case .taken:
      Rule(
        "takes-what-was-delivered",
        "a consumer works on a message under the channel and tag that it came with",
        because:
          """
          Under another channel, its acknowledgement settles a message that nobody has processed.
          """)
    case .retries:
      Rule(
        "retries-as-configured",
        "a consumer repeats an unanswered settlement, and a publisher repeats only what it may",
        because:
          """
          A lost acknowledgement holds a delivery until the channel is closed, and a retry that \
          the publisher has ruled out enqueues a message twice.
          """)
    case .upgrade:
      Rule(
        "upgrade-is-announced",
        "after the faults, the queue learns of every upgraded broker that runs",
        because:
          """
          The queue keeps the behaviour of the old release until it has heard from all.
          """)
    case .mirrorDisk:
      Rule(
        "mirror-is-durable",
        "a mirror journals what it has, reports only what is synced, and recovers it",
        because:
          """
          The master confirms messages by these reports, and the next master is chosen by them.
          """)
    case .mirrorCommit:
      Rule(
        "mirror-commits-with-all",
        "a master commits what every live mirror has synced, and answers exactly those requests",
        because:
          """
          Any mirror may be promoted next. A confirm for a command that it lacks, or for another \
          command, loses a message.
          """)
    case .mirrorRole:
      Rule(
        "mirror-roles-have-cause",
        "a mirror follows, takes over and steps down as its heartbeats and partition policy demand",
        because:
          """
          There is no vote. Only these conditions keep a second master, or one with an old copy, \
          from serving the queue.
          """)
    }
  }
}
