/// The layouts of the methods, class by class.
extension AMQPSchema {
  /// All known methods by their IDs.
  static let layouts: [ID: Layout] = Dictionary(
    uniqueKeysWithValues: [connection, channel, exchange, queue, basic, confirm, transaction]
      .joined()
      .map { ($0.id, $0) })

  /// The methods of the login list no arguments, which keeps credentials out of all output.
  private static let connection: [Layout] = [
    Layout("connection.start", id: (10, 10), is: .reply),
    Layout("connection.start-ok", id: (10, 11), is: .request),
    Layout("connection.secure", id: (10, 20), is: .reply),
    Layout("connection.secure-ok", id: (10, 21), is: .request),
    Layout(
      "connection.tune", id: (10, 30), is: .reply,
      with: [
        Argument("channel-max", as: .short), Argument("frame-max", as: .long),
        Argument("heartbeat", as: .short, shown: .labelled("heartbeat")),
      ]),
    Layout(
      "connection.tune-ok", id: (10, 31), is: .oneWay,
      with: [
        Argument("channel-max", as: .short), Argument("frame-max", as: .long),
        Argument("heartbeat", as: .short, shown: .labelled("heartbeat")),
      ]),
    Layout(
      "connection.open", id: (10, 40), is: .request,
      with: [Argument("virtual-host", as: .shortString, shown: .bare)]),
    Layout("connection.open-ok", id: (10, 41), is: .reply),
    Layout(
      "connection.close", id: (10, 50), is: .request,
      with: [
        Argument("reply-code", as: .short, shown: .bare),
        Argument("reply-text", as: .shortString, shown: .bare),
      ]),
    Layout("connection.close-ok", id: (10, 51), is: .reply),
    Layout(
      "connection.blocked", id: (10, 60), is: .oneWay,
      with: [Argument("reason", as: .shortString, shown: .bare)]),
    Layout("connection.unblocked", id: (10, 61), is: .oneWay),
    Layout("connection.update-secret", id: (10, 70), is: .request),
    Layout("connection.update-secret-ok", id: (10, 71), is: .reply),
  ]

  private static let channel: [Layout] = [
    Layout("channel.open", id: (20, 10), is: .request),
    Layout("channel.open-ok", id: (20, 11), is: .reply),
    Layout(
      "channel.flow", id: (20, 20), is: .request,
      with: [Argument(flags: ["active"])]),
    Layout(
      "channel.flow-ok", id: (20, 21), is: .reply,
      with: [Argument(flags: ["active"])]),
    Layout(
      "channel.close", id: (20, 40), is: .request,
      with: [
        Argument("reply-code", as: .short, shown: .bare),
        Argument("reply-text", as: .shortString, shown: .bare),
      ]),
    Layout("channel.close-ok", id: (20, 41), is: .reply),
  ]

  private static let exchange: [Layout] = [
    Layout(
      "exchange.declare", id: (40, 10), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("exchange", as: .address, shown: .bare),
        Argument("type", as: .shortString, shown: .bare),
        Argument(flags: ["passive", "durable", "auto-delete", "internal", "no-wait"]),
      ]),
    Layout("exchange.declare-ok", id: (40, 11), is: .reply),
    Layout(
      "exchange.delete", id: (40, 20), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("exchange", as: .address, shown: .bare),
        Argument(flags: ["if-unused", "no-wait"]),
      ]),
    Layout("exchange.delete-ok", id: (40, 21), is: .reply),
    Layout(
      "exchange.bind", id: (40, 30), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("destination", as: .address, shown: .bare),
        Argument("source", as: .address, shown: .labelled("to")),
        Argument("routing-key", as: .address, shown: .labelled("key")),
        Argument(flags: ["no-wait"]),
      ]),
    Layout("exchange.bind-ok", id: (40, 31), is: .reply),
    Layout(
      "exchange.unbind", id: (40, 40), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("destination", as: .address, shown: .bare),
        Argument("source", as: .address, shown: .labelled("from")),
        Argument("routing-key", as: .address, shown: .labelled("key")),
        Argument(flags: ["no-wait"]),
      ]),
    Layout("exchange.unbind-ok", id: (40, 51), is: .reply),
  ]

  private static let queue: [Layout] = [
    Layout(
      "queue.declare", id: (50, 10), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("queue", as: .address, shown: .bare),
        Argument(flags: ["passive", "durable", "exclusive", "auto-delete", "no-wait"]),
      ]),
    Layout(
      "queue.declare-ok", id: (50, 11), is: .reply,
      with: [
        Argument("queue", as: .address, shown: .bare),
        Argument("message-count", as: .long, shown: .labelled("messages")),
        Argument("consumer-count", as: .long, shown: .labelled("consumers")),
      ]),
    Layout(
      "queue.bind", id: (50, 20), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("queue", as: .address, shown: .bare),
        Argument("exchange", as: .address, shown: .labelled("to")),
        Argument("routing-key", as: .address, shown: .labelled("key")),
        Argument(flags: ["no-wait"]),
      ]),
    Layout("queue.bind-ok", id: (50, 21), is: .reply),
    Layout(
      "queue.purge", id: (50, 30), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("queue", as: .address, shown: .bare),
        Argument(flags: ["no-wait"]),
      ]),
    Layout(
      "queue.purge-ok", id: (50, 31), is: .reply,
      with: [Argument("message-count", as: .long, shown: .labelled("messages"))]),
    Layout(
      "queue.delete", id: (50, 40), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("queue", as: .address, shown: .bare),
        Argument(flags: ["if-unused", "if-empty", "no-wait"]),
      ]),
    Layout(
      "queue.delete-ok", id: (50, 41), is: .reply,
      with: [Argument("message-count", as: .long, shown: .labelled("messages"))]),
    Layout(
      "queue.unbind", id: (50, 50), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("queue", as: .address, shown: .bare),
        Argument("exchange", as: .address, shown: .labelled("from")),
        Argument("routing-key", as: .address, shown: .labelled("key")),
      ]),
    Layout("queue.unbind-ok", id: (50, 51), is: .reply),
  ]

  private static let basic: [Layout] = [
    Layout(
      "basic.qos", id: (60, 10), is: .request,
      with: [
        Argument("prefetch-size", as: .long),
        Argument("prefetch-count", as: .short, shown: .labelled("prefetch")),
        Argument(flags: ["global"]),
      ]),
    Layout("basic.qos-ok", id: (60, 11), is: .reply),
    Layout(
      "basic.consume", id: (60, 20), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("queue", as: .address, shown: .bare),
        Argument("consumer-tag", as: .shortString),
        Argument(flags: ["no-local", "no-ack", "exclusive", "no-wait"]),
      ]),
    Layout(
      "basic.consume-ok", id: (60, 21), is: .reply,
      with: [Argument("consumer-tag", as: .shortString, shown: .bare)]),
    Layout(
      "basic.cancel", id: (60, 30), is: .request,
      with: [
        Argument("consumer-tag", as: .shortString, shown: .bare), Argument(flags: ["no-wait"]),
      ]),
    Layout("basic.cancel-ok", id: (60, 31), is: .reply),
    Layout(
      "basic.publish", id: (60, 40), is: .oneWay,
      with: [
        Argument("reserved", as: .short), Argument("exchange", as: .address, shown: .bare),
        Argument("routing-key", as: .address, shown: .bare),
        Argument(flags: ["mandatory", "immediate"]),
      ]),
    Layout(
      "basic.return", id: (60, 50), is: .oneWay,
      with: [
        Argument("reply-code", as: .short, shown: .bare),
        Argument("reply-text", as: .shortString, shown: .bare),
        Argument("exchange", as: .address, shown: .bare),
        Argument("routing-key", as: .address, shown: .bare),
      ]),
    Layout(
      "basic.deliver", id: (60, 60), is: .oneWay,
      with: [
        Argument("consumer-tag", as: .shortString),
        Argument("delivery-tag", as: .longLong, shown: .labelled("tag")),
        Argument(flags: ["redelivered"]), Argument("exchange", as: .address, shown: .bare),
        Argument("routing-key", as: .address, shown: .bare),
      ]),
    Layout(
      "basic.get", id: (60, 70), is: .request,
      with: [
        Argument("reserved", as: .short), Argument("queue", as: .address, shown: .bare),
        Argument(flags: ["no-ack"]),
      ]),
    Layout(
      "basic.get-ok", id: (60, 71), is: .reply,
      with: [
        Argument("delivery-tag", as: .longLong, shown: .labelled("tag")),
        Argument(flags: ["redelivered"]), Argument("exchange", as: .address, shown: .bare),
        Argument("routing-key", as: .address, shown: .bare),
      ]),
    Layout("basic.get-empty", id: (60, 72), is: .reply),
    Layout(
      "basic.ack", id: (60, 80), is: .oneWay,
      with: [
        Argument("delivery-tag", as: .longLong, shown: .labelled("tag")),
        Argument(flags: ["multiple"]),
      ]),
    Layout(
      "basic.reject", id: (60, 90), is: .oneWay,
      with: [
        Argument("delivery-tag", as: .longLong, shown: .labelled("tag")),
        Argument(flags: ["requeue"]),
      ]),
    Layout(
      "basic.recover-async", id: (60, 100), is: .oneWay,
      with: [Argument(flags: ["requeue"])]),
    Layout(
      "basic.recover", id: (60, 110), is: .request,
      with: [Argument(flags: ["requeue"])]),
    Layout("basic.recover-ok", id: (60, 111), is: .reply),
    Layout(
      "basic.nack", id: (60, 120), is: .oneWay,
      with: [
        Argument("delivery-tag", as: .longLong, shown: .labelled("tag")),
        Argument(flags: ["multiple", "requeue"]),
      ]),
  ]

  private static let confirm: [Layout] = [
    Layout(
      "confirm.select", id: (85, 10), is: .request,
      with: [Argument(flags: ["no-wait"])]),
    Layout("confirm.select-ok", id: (85, 11), is: .reply),
  ]

  private static let transaction: [Layout] = [
    Layout("tx.select", id: (90, 10), is: .request),
    Layout("tx.select-ok", id: (90, 11), is: .reply),
    Layout("tx.commit", id: (90, 20), is: .request),
    Layout("tx.commit-ok", id: (90, 21), is: .reply),
    Layout("tx.rollback", id: (90, 30), is: .request),
    Layout("tx.rollback-ok", id: (90, 31), is: .reply),
  ]
}
