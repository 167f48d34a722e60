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
        """
        the broker that serves a queue has every message that was confirmed to its publisher and \
        that no consumer has acknowledged
        """,
        because:
          """
          A publisher discards a message once it is confirmed. If the next master or leader lacks \
          it, it is lost.
          """)
    case .ownDelivery:
      Rule(
        "settles-own-delivery",
        "a consumer's acknowledgement applies to the delivery that it was sent for, and to no other",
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
        "first-deliveries-in-order",
        "apart from redeliveries, a consumer receives messages in the order in which they were published",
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
        """
        every command (such as publish or acknowledge) has the same effect and reply as in a \
        sequential reference model of the queue
        """,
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
        """
        a broker closes a consumer's channel only if a delivery has gone unacknowledged for \
        longer than the visibility timeout
        """,
        because:
          """
          Closing a channel redelivers all its messages and counts against their delivery limit.
          """)
    case .taken:
      Rule(
        "takes-what-was-delivered",
        "a consumer associates each message with the channel and delivery tag with which it was delivered",
        because:
          """
          Under another channel, its acknowledgement settles a message that nobody has processed.
          """)
    case .retries:
      Rule(
        "retries-as-configured",
        """
        a consumer resends an acknowledgement, requeue or rejection until it is answered, and a \
        publisher that is set not to retry resends only messages that a broker has refused
        """,
        because:
          """
          A lost acknowledgement holds a delivery until the channel is closed, and a retry that \
          the publisher has ruled out enqueues a message twice.
          """)
    case .upgrade:
      Rule(
        "upgrade-is-announced",
        """
        after the faults heal, the queue's replicated state records the upgrade of every running \
        broker that was upgraded
        """,
        because:
          """
          The queue keeps the behaviour of the old release until it has heard from all.
          """)
    case .mirrorDisk:
      Rule(
        "mirror-is-durable",
        """
        a mirror writes every change to disk, reports a change as durable only once it is \
        synced, and recovers its copy after a restart
        """,
        because:
          """
          The master confirms messages by these reports, and the next master is chosen by them.
          """)
    case .mirrorCommit:
      Rule(
        "mirror-commits-with-all",
        """
        a master commits a command only once every live mirror has synced it, and replies to \
        exactly the requests that it has committed
        """,
        because:
          """
          Any mirror may be promoted next. A confirm for a command that it lacks, or for another \
          command, loses a message.
          """)
    case .mirrorRole:
      Rule(
        "mirror-roles-have-cause",
        """
        a mirror follows a master, becomes master or steps down only as the heartbeats that it \
        has received and the partition policy require
        """,
        because:
          """
          There is no vote. Only these conditions keep a second master, or one with an old copy, \
          from serving the queue.
          """)
    }
  }
}
