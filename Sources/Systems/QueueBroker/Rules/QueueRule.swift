import ProtocolKit

/// The rules of queues, in the order in which reports list them.
enum QueueRule: Int, RuleName {
  case survives, ownDelivery, equalCopies, publishedOnce, inOrder, prefetch, limit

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
    }
  }
}
