import Determinism
import Histories

/// The kinds of operation of the workload `topic`, as the history names them.
enum TopicFunction: String {
  /// The key is a partition, the input a value, and the result its offset.
  case send
  /// The input is `[[:send partition value] …]`, and the result has `[offset value]` in place of each value.
  case txn
  /// The consumer leaves its group, if it is a member, and joins it.
  case subscribe
  /// The result is `[[partition [[offset value] …]] …]`; `read` is the final read of all partitions.
  case poll, read
  /// The input of `commit` and the result of `committed` are `[[partition offset] …]`.
  case commit, committed
}

/// `topic`: each client produces to the fixed partitions of one topic, also in transactions, and is a member of one
/// consumer group.
///
/// A transaction is one operation with a request for each step. So the driver need not decide whether it has failed:
/// it has, unless the commit was requested.
struct TopicWorkload: Workload {
  /// Values begin here, so that nobody takes one for an offset in a log line or a file.
  private static let firstValue: Int64 = 10_001
  private static let abortShare: Ratio = .percent(30)
  /// A consumer with uncommitted records mostly commits next; otherwise a rebalance may deliver them again.
  private static let commitShare: Ratio = .percent(70)
  /// A rebalance stops the whole group for a while, so `subscribe` is rare.
  private static let mix: [(function: TopicFunction, weight: UInt64)] = [
    (.send, 55), (.poll, 30), (.committed, 13), (.subscribe, 2),
  ]

  private struct Transaction {
    /// The requests that are still to be sent.
    var steps: ArraySlice<JSON>
    /// The acknowledged sends, in the form of the result.
    var sent: [Value] = []
  }

  private struct Client {
    var isSubscribed: Bool = false
    /// For each partition, the offset after the last record that was polled since the last commit.
    var uncommitted: SortedMap<Int64, Int64> = SortedMap()
    var transaction: Transaction = Transaction(steps: [])
  }

  private let options: WorkloadOptions
  private var clients: [Client]
  private var nextValue: Int64 = Self.firstValue

  init(_ options: WorkloadOptions) {
    self.options = options
    clients = Array(repeating: Client(), count: options.count)
  }

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    guard options.topic.hasConsumers else { return write(of: worker, by: draw.purpose(1)) }
    guard clients[worker].isSubscribed else { return Self.query(.subscribe) }
    if !clients[worker].uncommitted.isEmpty, draw.happens(Self.commitShare) {
      return commit(of: worker)
    }
    let function: TopicFunction =
      Self.mix[draw.purpose(2).weighted(Self.mix.map(\.weight)) ?? 0].function
    return function == .send ? write(of: worker, by: draw.purpose(1)) : Self.query(function)
  }

  /// Every client reads, since one may still be writing while another has begun to.
  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    if count == 0 { return (.finalRead, .zero) }
    guard count == 1, options.topic.hasConsumers else { return nil }
    var request: Request = Self.query(.committed)
    request.input = Request.finalMark
    return (request, .zero)
  }

  private static func query(_ function: TopicFunction) -> Request {
    Request(
      function: function.rawValue, course: .message(.body(function.rawValue)), isReadOnly: true)
  }

  private mutating func commit(of worker: Int) -> Request {
    let offsets: SortedMap<Int64, Int64> = exchange(&clients[worker].uncommitted, with: SortedMap())
    let pairs: JSON = .list(offsets.map { .list([.integer($0.key), .integer($0.value)]) })
    return Request(
      function: TopicFunction.commit.rawValue, input: pairs.value,
      course: .message(.body("commit", with: [("offsets", pairs)])))
  }

  private mutating func newRecord(sentBy type: String, by draw: Draw) -> (
    partition: Int64, value: Int64, send: JSON
  ) {
    defer { nextValue += 1 }
    let partition: Int64 = Int64(draw.below(UInt64(options.topic.partitions)))
    let fields: [(key: String, value: JSON)] = [
      ("partition", .integer(partition)), ("value", .integer(nextValue)),
    ]
    return (partition, nextValue, .body(type, with: fields))
  }

  private mutating func write(of worker: Int, by draw: Draw) -> Request {
    guard !draw.happens(options.topic.transactions) else {
      return transaction(of: worker, by: draw)
    }
    let (partition, value, send) = newRecord(sentBy: "send", by: draw.purpose(1))
    return Request(
      function: TopicFunction.send.rawValue, key: .integer(partition), input: .integer(value),
      course: .message(send))
  }

  /// Begins a transaction, whose client works after each send; a late request can only harm one that is open.
  private mutating func transaction(of worker: Int, by draw: Draw) -> Request {
    // Only a transaction of several records can be torn.
    let least: UInt64 = UInt64(min(2, options.maxTransactionLength))
    let length: UInt64 =
      least + draw.purpose(1).below(UInt64(options.maxTransactionLength) - least + 1)
    var (steps, sends): ([JSON], [Value]) = ([], [])
    for place in 0..<length {
      let own: Draw = draw.purpose(3 + place)
      let (partition, value, send) = newRecord(sentBy: "send_txn", by: own)
      let work: Int64 = own.purpose(1).between(.zero, options.work).count / 1_000_000
      steps.append(send)
      if work > 0 { steps.append(.body("work", with: [("ms", .integer(work))])) }
      sends.append(.list([.keyword("send"), .integer(partition), .integer(value)]))
    }
    steps.append(.body(draw.purpose(2).happens(Self.abortShare) ? "abort_txn" : "commit_txn"))
    clients[worker].transaction = Transaction(steps: steps[...])
    return Request(
      function: TopicFunction.txn.rawValue, input: .list(sends),
      course: .message(.body("begin_txn")), isReadOnly: true)
  }

  mutating func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    switch TopicFunction(rawValue: request.function) {
    case .send: return .result(.integer(try reply.offset))
    case .txn: return try advance(request, after: reply, of: worker)
    case .subscribe:
      (clients[worker].isSubscribed, clients[worker].uncommitted) = (true, SortedMap())
      return .result(.none)
    case .poll, .read:
      let records: [[Int64]] = try rows(in: reply, "records", of: ["offset", "value"])
      var logs: SortedMap<Int64, [Value]> = SortedMap()
      for record in records {
        logs[record[0], default: []].append(.list(record.dropFirst().map(Value.integer)))
        clients[worker].uncommitted[record[0]] = record[1] + 1
      }
      return .result(.list(logs.map { .list([.integer($0.key), .list($0.value)]) }))
    case .committed:
      let offsets: [[Int64]] = try rows(in: reply, "offsets", of: ["offset"])
      return .result(.list(offsets.map { .list($0.map(Value.integer)) }))
    case .commit, nil: return .result(.none)
    }
  }

  private mutating func advance(
    _ request: Request, after reply: JSON, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    guard case .message(let body) = request.course else { preconditionFailure("it has a reply") }
    var next: Request = request
    switch body["type"]?.string {
    case "commit_txn": return .result(.list(clients[worker].transaction.sent))
    case "send_txn":
      let record: Value = .list([.integer(try reply.offset), body["value"]?.value ?? .none])
      clients[worker].transaction.sent.append(
        .list([.keyword("send"), body["partition"]?.value ?? .none, record]))
    default: break
    }
    let step: JSON? = clients[worker].transaction.steps.popFirst()
    next.course = step.map(Request.Course.message) ?? .local(.fail)
    next.isReadOnly = step?["type"]?.string != "commit_txn"
    return .next(next)
  }

  /// Reads a list of rows that each have a partition of the topic, an offset, and any further `columns`.
  private func rows(in reply: JSON, _ field: String, of columns: [String]) throws(MalformedReply)
    -> [[Int64]]
  {
    let last: Int64 = Int64(options.topic.partitions - 1)
    let row: String = (["partition"] + columns).joined(separator: ", ")
    let form: String = "a list of [\(row)], with partitions from 0 to \(last) and offsets from 0,"
    return try reply.field(field, as: form) { list in
      let rows: [[Int64]]? = list.elements?.compactMap { element in
        guard let numbers = element.elements?.compactMap(\.integer),
          numbers.count == columns.count + 1, numbers.count == element.elements?.count,
          (0...last).contains(numbers[0]), JSON.offsets.contains(numbers[1])
        else { return nil }
        return numbers
      }
      return rows?.count == list.elements?.count ? rows : nil
    }
  }
}

extension JSON {
  /// The valid offsets; each must have a successor, which a consumer commits.
  fileprivate static let offsets: Range<Int64> = 0 ..< .max

  fileprivate var offset: Int64 {
    get throws(MalformedReply) {
      try field("offset", as: "an offset") {
        $0.integer.flatMap { Self.offsets.contains($0) ? $0 : nil }
      }
    }
  }
}
