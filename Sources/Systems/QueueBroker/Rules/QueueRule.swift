import ProtocolKit

/// The rules of queues, in the order in which reports list them.
enum QueueRule: Int, RuleName {
  case survives, ownDelivery, equalCopies, publishedOnce, inOrder, prefetch, limit

  var rule: Rule {
    switch self {
    case .survives:
      Rule(
        "confirmed-survives", "whoever serves a queue has every confirmed message that is not done",
        because:
          "A publisher forgets what the queue has confirmed. If the next broker does not have it, nobody "
          + "does.")
    case .ownDelivery:
      Rule(
        "settles-own-delivery", "an acknowledgement ends the delivery that it is about",
        because:
          "A message that leaves the queue by the acknowledgement of another one is gone though nobody has "
          + "done what it says.")
    case .equalCopies:
      Rule(
        "equal-queues", "brokers that carried out the same commands have the same queue",
        because:
          "Any of them may serve the queue next. One that has another idea of who has what gives messages "
          + "to two consumers, or to none.")
    case .publishedOnce:
      Rule(
        "queued-once", "a queue that recognises messages has each of them once",
        because:
          "Publishers publish again what nobody has confirmed. If the queue takes it for a new message, it "
          + "is done twice.")
    case .inOrder:
      Rule(
        "first-deliveries-in-order",
        "a consumer gets messages in the order of publication, but for those that came back",
        because:
          "It is all that a queue promises about order: without failures, what was published first is "
          + "begun first.")
    case .prefetch:
      Rule(
        "prefetch-is-kept", "no consumer has more messages at a time than it wants",
        because:
          "What a slow consumer has cannot be done by others. It says how much it takes so that they get "
          + "the rest.")
    case .limit:
      Rule(
        "delivery-limit-is-kept", "a message that came back too often is not delivered again",
        because:
          "A message that kills its consumers kills all of them, one after the other, unless somebody "
          + "counts.")
    }
  }
}
