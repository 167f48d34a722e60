import Determinism
import Text

extension RealProduct {
  /// Converts `rabbitmq.conf`, and the arguments and policy of one queue, into options of Orrery's model of RabbitMQ.
  ///
  /// The queue's settings may also have the form in which RabbitMQ's HTTP API writes them.
  static let rabbitMQ: RealProduct = RealProduct(
    name: "rabbitmq", title: "RabbitMQ 4.1: nodes, and a queue's arguments and policy",
    protocols: ["queue-broker"], syntax: .conf, includes: .rabbitMQ
  ) { (settings) throws(ScenarioError) in
    let queue: RabbitQueue = try settings.rabbitQueue()
    try settings.rabbitFailureDetection(of: queue)
    try settings.rabbitDeadLetters(of: queue)
    try settings.rabbitConsumers()
    settings.rabbitOmissions(of: queue)
  }

  /// Converts what an application chooses in its AMQP 0-9-1 library, such as publisher confirms and prefetch, into
  /// options of Orrery's simulated clients.
  static let rabbitMQClient: RealProduct = RealProduct(
    name: "rabbitmq-client", title: "RabbitMQ 4.1: AMQP 0-9-1 publishers and consumers",
    protocols: ["queue-broker"], syntax: .properties
  ) { (settings) throws(ScenarioError) in
    try settings.rabbitPublisher()
    let automatic: ProductValue = settings.read("auto-ack", "no-ack", default: "false")
    let isAutomatic: Bool = try automatic.flag()
    settings.set(
      "clients.acknowledge", to: .text(isAutomatic ? "before-processing" : "after-processing"),
      from: automatic)
    if isAutomatic {
      settings.remark(
        on: automatic,
        saying:
          "a consumer that fails loses one message here; in RabbitMQ, all that were sent to it")
      settings.omit("messages on their way to a consumer that fails under auto-ack", from: .lost)
    }
    // Zero is no limit, and automatic acknowledgement ignores the limit.
    let prefetch: ProductValue = settings.read("prefetch-count", default: "0")
    let (count, most): (Int64, Int64) = (try prefetch.integer(), 1_000)
    settings.set(
      "clients.prefetch", to: .integer(count == 0 || isAutomatic ? most : min(count, most)),
      from: prefetch)
    if count > most { settings.remark(on: prefetch, saying: "the model's limit is \(most)") }
  }
}

/// How a RabbitMQ queue is replicated (`classic`, `mirrored` or `quorum`), on how many brokers, and which of the user's
/// settings decided that number.
private struct RabbitQueue {
  let replication: String
  let brokers: Int64
  let source: ProductValue
}

extension Translation {
  /// The time that a classic RabbitMQ queue without mirrors takes to start in the simulation.
  private static let classicStartTime: Nanoseconds = .seconds(4)

  private static let options: String = "system.options."
  /// The most brokers that hold a queue in the model, and the range of its delivery limit.
  private static let mostMembers: Int64 = 9
  private static let deliveryLimits: ClosedRange<Int64> = 1...1_000_000

  fileprivate mutating func rabbitOmissions(of queue: RabbitQueue) {
    if queue.replication == "quorum" {
      omit("redeliveries in the order in which messages were returned", from: .reordered)
    } else {
      omit("messages that are not persistent, and queues that are not durable", from: .lost)
    }
    if queue.replication == "mirrored" {
      omit("the promotion of a mirror that is not synchronised", from: .lost)
    }
    if queue.brokers > 1 {
      omit("redeliveries to consumers whose broker has failed", from: .duplicated)
    }
    for name in ["message-ttl", "expires", "max-length", "max-length-bytes"] {
      guard let limit = peek(argumentOrPolicy: name) else { continue }
      omit("messages that \(limit.name) drops", from: .lost)
    }
  }

  private func peek(argumentOrPolicy name: String) -> ProductValue? {
    peek("x-" + name, "arguments.x-" + name, name, "definition." + name)
  }

  /// The number of a queue's members or mirrors, within the model's limit.
  private mutating func members(in value: ProductValue) throws(ScenarioError) -> Int64 {
    let count: Int64 = try value.integer()
    if count > Self.mostMembers {
      remark(on: value, saying: "the model's limit is \(Self.mostMembers)")
    }
    return min(count, Self.mostMembers)
  }

  private mutating func argument(_ name: String) -> ProductValue? {
    read("x-" + name, "arguments.x-" + name)
  }

  private mutating func policy(_ name: String) -> ProductValue? { read(name, "definition." + name) }

  fileprivate mutating func rabbitQueue() throws(ScenarioError) -> RabbitQueue {
    let declared: ProductValue? = argument("queue-type")
    let defaultText: ProductValue = read("default_queue_type", default: "classic")
    let type: ProductValue = declared ?? defaultText
    let size: ProductValue? = argument("quorum-initial-group-size")
    let usual: ProductValue = read("quorum_queue.initial_cluster_size", default: "3")
    let (mode, mirrors): (ProductValue?, ProductValue?) = (policy("ha-mode"), policy("ha-params"))
    guard type.text != "stream" else {
      throw type.failure(
        "cannot be \"stream\": streams are not modelled", hint: "classic or quorum")
    }
    let queue: RabbitQueue
    if try type.choice(["classic": false, "quorum": true]) {
      queue = RabbitQueue(
        replication: "quorum", brokers: try members(in: size ?? usual),
        source: size ?? (usual.isDefault ? type : usual))
      ignore(mode, mirrors, because: "a quorum queue has no mirrors")
    } else if let mode {
      let isCounted: Bool = try mode.choice(["all": false, "nodes": false, "exactly": true])
      if isCounted, mirrors == nil { throw mode.failure("needs ha-params, the number of copies") }
      let count: Int64 = if isCounted, let mirrors { try members(in: mirrors) } else { 3 }
      if mode.text == "nodes" { remark(on: mode, saying: "runs as all") }
      queue = RabbitQueue(replication: "mirrored", brokers: count, source: mode)
      remark(
        on: mode,
        saying:
          "RabbitMQ 4.0 has removed mirroring, and the model's mirrors are safer than those of 3.13"
      )
    } else {
      queue = RabbitQueue(replication: "classic", brokers: 1, source: type)
      // Classic queues call no fsync before a confirm, and Linux writes pages back at 30 s.
      set(Self.options + "sync_period", to: .duration(Self.writebackDelay), from: type)
      ignore(size, mirrors, because: "the queue is classic, with one copy")
    }
    set(
      Self.options + "replication", to: .text(queue.replication),
      from: queue.replication == "mirrored" ? queue.source : type)
    return queue
  }

  fileprivate mutating func rabbitFailureDetection(of queue: RabbitQueue) throws(ScenarioError) {
    let poll: ProductValue = read("raft.adaptive_failure_detector.poll_interval", default: "5000")
    set(
      Self.options + "election_timeout", to: .duration(try poll.duration(unit: .milliseconds(1))),
      from: poll)
    let handling: ProductValue = read("cluster_partition_handling", default: "ignore")
    let tick: ProductValue = read("net_ticktime", default: "60")
    let isMirrored: Bool = queue.replication == "mirrored"
    // Erlang gives a node up within 5/4 of the tick time, and a mirror of the model takes over after two silences.
    // Without mirrors, `silence` is only the time that a classic queue takes to start.
    let silence: Nanoseconds =
      isMirrored ? try tick.duration(unit: .seconds(1)) / 8 * 5 : Self.classicStartTime
    set(Self.options + "silence", to: .duration(silence), from: tick)
    set(Self.options + "heartbeat", to: .duration(min(silence / 4, .seconds(1))), from: tick)
    guard isMirrored else {
      return ignore(handling, tick, because: "the model applies it to mirrored queues only")
    }
    let policy: String = try handling.choice([
      "ignore": "ignore", "pause_minority": "pause-minority", "autoheal": "autoheal",
      "pause_if_all_down": "pause-minority",
    ])
    if handling.text == "pause_if_all_down" {
      remark(on: handling, saying: "runs as pause_minority")
      omit("both sides of a partition going on under pause_if_all_down", from: .lost, .duplicated)
    }
    set(Self.options + "partition_policy", to: .text(policy), from: handling)
  }

  fileprivate mutating func rabbitDeadLetters(of queue: RabbitQueue) throws(ScenarioError) {
    let exchanges: [ProductValue?] = [
      argument("dead-letter-exchange"), policy("dead-letter-exchange"),
    ]
    let exchange: ProductValue? = exchanges.compactMap(\.self).first
    let brokers: JSON5Value = .integer(queue.brokers)
    set(
      "system.roles.broker", to: exchange == nil ? brokers : .list([brokers, .integer(1)]),
      from: exchange ?? queue.source)
    if let exchange {
      remark(
        on: exchange,
        saying: "dead-lettering is at-least-once here; RabbitMQ's default can lose messages")
      if peek(argumentOrPolicy: "dead-letter-strategy")?.text != "at-least-once" {
        omit("dead letters without dead-letter-strategy=at-least-once", from: .lost)
      }
    }
    try rabbitDeliveryLimit(of: queue, deadLettersTo: exchange)
  }

  private mutating func rabbitDeliveryLimit(
    of queue: RabbitQueue, deadLettersTo exchange: ProductValue?
  )
    throws(ScenarioError)
  {
    let declared: ProductValue? = argument("delivery-limit")
    let defaultText: ProductValue = read(
      "delivery-limit", "definition.delivery-limit", default: "20")
    guard queue.replication == "quorum" else {
      return ignore(declared, defaultText, because: "only quorum queues have a delivery limit")
    }
    // The lower of argument and policy applies; a negative number is no limit.
    var limits: [(value: ProductValue, count: Int64)] = []
    for value in [declared, declared != nil && defaultText.isDefault ? nil : defaultText] {
      if let value { limits.append((value, try value.integer())) }
    }
    guard let limit = limits.filter({ $0.count >= 0 }).min(by: { $0.count < $1.count }) else {
      return
    }
    let range: ClosedRange<Int64> = Self.deliveryLimits
    let count: Int64 = min(max(limit.count, range.lowerBound), range.upperBound)
    set(Self.options + "delivery_limit", to: .integer(count), from: limit.value)
    if count != limit.count {
      remark(on: limit.value, saying: "runs as \(count), the model's limit")
    }
    if count > limit.count, exchange == nil {
      omit("messages that are dropped when they are first returned", from: .lost)
    }
    if exchange == nil {
      set(Self.options + "dead_letters", to: .text("discard"), from: limit.value)
    }
  }

  fileprivate mutating func rabbitConsumers() throws(ScenarioError) {
    // The lower of argument and policy applies, and replaces the node's timeout.
    var timeouts: [(value: ProductValue, span: Nanoseconds)] = []
    let own: [ProductValue] = [argument("consumer-timeout"), policy("consumer-timeout")].compactMap(
      \.self)
    let defaultText: ProductValue = read("consumer_timeout", default: "1800000")
    for value in own.isEmpty ? [defaultText] : own {
      timeouts.append((value, try value.duration(unit: .milliseconds(1))))
    }
    if let timeout = timeouts.min(by: { $0.span < $1.span }) {
      set(Self.options + "visibility_timeout", toTimer: timeout.span, from: timeout.value)
    }
    let heartbeat: ProductValue = read("heartbeat", default: "60")
    let silence: Nanoseconds = try heartbeat.duration(unit: .seconds(1))
    // Zero is no timeout. Otherwise it must outlast two heartbeats, which the model's clients send at their timeout.
    let least: Nanoseconds = silence > .zero ? (span(at: "clients.timeout") ?? .zero) * 2 : .zero
    set(Self.options + "connection_timeout", toTimer: silence, atLeast: least, from: heartbeat)
    let single: ProductValue = read(
      "x-single-active-consumer", "arguments.x-single-active-consumer", default: "false")
    set(Self.options + "single_active_consumer", to: .flag(try single.flag()), from: single)
  }

  fileprivate mutating func rabbitPublisher() throws(ScenarioError) {
    let confirms: ProductValue = read("publisher-confirms", default: "false")
    let again: ProductValue = read("republish", default: "false")
    if try confirms.flag() {
      let mode: String = try again.flag() ? "until-confirmed" : "once"
      set("clients.publish", to: .text(mode), from: again.isDefault ? confirms : again)
    } else {
      set("clients.publish", to: .text("fire-and-forget"), from: confirms)
      if try again.flag() { ignore(again, because: "without confirms, no failure is noticed") }
    }
  }

  /// Attaches the warning "has no effect", with a reason, to each of the given RabbitMQ settings that is not nil.
  private mutating func ignore(_ values: ProductValue?..., because reason: String) {
    for case let value? in values { remark(on: value, saying: "has no effect: \(reason)") }
  }
}
