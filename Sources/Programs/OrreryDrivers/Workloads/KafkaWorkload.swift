import Determinism
import Histories
import OrreryBase

/// `kafka`: clients send to keys, poll the keys that they were assigned, and commit what they polled.
struct KafkaWorkload: Workload {
  /// One worker as a consumer.
  private struct Consumer {
    /// How far the final reading has come.
    enum Stage { case working, restarted, rewound }

    /// The next offset of each assigned key.
    var positions: SortedMap<String, Int64> = SortedMap()
    /// What the positions become when the commit after a poll succeeds.
    var polled: [(key: String, offset: Int64)] = []
    var stage: Stage = .working
  }

  private var keys: KeyPool
  private var consumers: [Consumer]
  /// The highest offset that any client knows of, by key.
  private var ends: SortedMap<String, Int64> = SortedMap()
  /// The highest offset that any client has asked to commit, by key.
  private var commits: SortedMap<String, Int64> = SortedMap()

  init(_ options: WorkloadOptions) {
    keys = KeyPool(options)
    consumers = Array(repeating: Consumer(), count: options.count)
  }

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    if draw.below(256) == 0 { return Request(function: "crash", course: .local(.info)) }
    if consumers[worker].positions.isEmpty || draw.purpose(1).below(32) == 0 {
      var all: [String] = (UInt64(2)...4).map { "\(keys.keyToRead(by: draw.purpose($0)))" }
      if let old = draw.purpose(5).element(of: Array(ends.keys)) { all.append(old) }
      let chosen: [String] = all.withoutRepeats
      let body = JSON.body("list_committed_offsets", with: [("keys", .list(chosen.map(JSON.text)))])
      return Request(
        function: "assign", input: .list(chosen.map(Value.text)), course: .message(body),
        isReadOnly: true)
    }
    guard draw.purpose(6).happens(.percent(50)) else { return poll(of: worker) }
    let (key, value) = keys.write(by: draw.purpose(7))
    return Request(
      function: "send",
      input: .list([.list([.keyword("send"), .text("\(key)"), .integer(value)])]),
      course: .message(.body("send", with: [("key", .text("\(key)")), ("msg", .integer(value))])))
  }

  /// A new consumer reads every key from its beginning to the end that is known.
  mutating func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    switch consumers[worker].stage {
    case .working:
      consumers[worker].stage = .restarted
      return (Request(function: "crash", course: .local(.info)), .zero)
    case .restarted:
      consumers[worker].stage = .rewound
      for key in ends.keys { consumers[worker].positions[key] = 0 }
      let all = Value.list(ends.keys.map(Value.text))
      return (Request(function: "assign", input: all, course: .local(.ok(.none))), .zero)
    case .rewound:
      guard consumers[worker].positions.contains(where: { $0.value <= ends[$0.key] ?? -1 }) else {
        return nil
      }
      return (poll(of: worker), consumers[worker].polled.isEmpty ? .milliseconds(200) : .zero)
    }
  }

  private func poll(of worker: Int) -> Request {
    let offsets = JSON.object(consumers[worker].positions.map { ($0.key, .integer($0.value)) })
    return Request(
      function: "poll", input: .list([.list([.keyword("poll")])]),
      course: .message(.body("poll", with: [("offsets", offsets)])))
  }

  mutating func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    if let result = request.pendingResult {
      for (key, offset) in consumers[worker].polled {
        consumers[worker].positions[key] = max(consumers[worker].positions[key] ?? 0, offset + 1)
      }
      return .result(result)
    }
    guard case .message(let body) = request.course else { preconditionFailure("it has a reply") }
    switch request.function {
    case "assign":
      try judgeCommitted(in: reply)
      // Like Maelstrom's client, it starts a new key at zero whatever was committed.
      let old = consumers[worker].positions
      consumers[worker].positions.removeAll()
      for key in body["keys"]?.elements?.compactMap(\.string) ?? [] {
        consumers[worker].positions[key] = old[key] ?? 0
      }
      return .result(.none)
    case "send":
      let offset = try reply.field("offset", as: "an offset", read: Self.offset)
      let key = body["key"]?.string ?? ""
      ends[key] = max(ends[key] ?? 0, offset)
      let message = Value.list([.integer(offset), body["msg"]?.value ?? .none])
      return .result(.list([.list([.keyword("send"), .text(key), message])]))
    default: return try commit(after: reply, to: request, of: worker)
    }
  }

  /// A consumer that resumed beyond every commit would skip messages; zero or less may mean "none".
  private func judgeCommitted(in reply: JSON) throws(MalformedReply) {
    let listed = try reply.field("offsets", as: "an object") {
      $0.members ?? $0.elements.map { _ in [] }
    }
    for (key, offset) in listed where offset.integer ?? 0 > commits[key] ?? 0 {
      let most: String = commits[key].map { "no offset above \($0)" } ?? "no offset"
      throw MalformedReply(
        expectation: "committed offsets",
        anomaly: ("uncommitted-offset", "clients have committed \(most) for key \(key)"))
    }
  }

  private static func offset(in value: JSON) -> Int64? {
    value.integer.flatMap { (0 ..< .max).contains($0) ? $0 : nil }
  }

  /// The messages of a poll by key; nil if they have another form.
  private static func messages(in value: JSON) -> [(key: String, pairs: [(Int64, Value)])]? {
    guard let members = value.members ?? (value.value == .none ? [] : nil) else { return nil }
    var logs: [(key: String, pairs: [(Int64, Value)])] = []
    for (key, list) in members {
      let pairs = list.elements?.compactMap { pair -> (Int64, Value)? in
        guard let parts = pair.elements, parts.count == 2 else { return nil }
        return offset(in: parts[0]).map { ($0, parts[1].value) }
      }
      guard let pairs, pairs.count == list.elements?.count else { return nil }
      logs.append((key, pairs))
    }
    return logs
  }

  private mutating func commit(
    after reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    let logs = try reply.field(
      "msgs", as: "lists of [offset, message] by key", read: Self.messages)
    let answer = logs.map { key, pairs in
      Value.list([.text(key), .list(pairs.map { .list([.integer($0), $1]) })])
    }
    let result = Value.list([.list([.keyword("poll"), .list(answer)])])
    let polled = logs.compactMap { key, pairs in pairs.map(\.0).max().map { (key, $0) } }
    consumers[worker].polled = polled
    guard !polled.isEmpty else { return .result(result) }
    for (key, offset) in polled {
      (ends[key], commits[key]) = (max(ends[key] ?? 0, offset), max(commits[key] ?? 0, offset))
    }
    var next = request
    let offsets = JSON.object(polled.map { ($0, .integer($1)) })
    (next.course, next.pendingResult) = (
      .message(.body("commit_offsets", with: [("offsets", offsets)])), result
    )
    return .next(next)
  }

  mutating func retire(_ worker: Int) {
    consumers[worker] = Consumer(stage: consumers[worker].stage == .working ? .working : .restarted)
  }
}
