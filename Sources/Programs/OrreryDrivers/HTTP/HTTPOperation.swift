import Histories

/// A kind of request that a workload gives its drivers.
struct HTTPOperation: Sendable {
  let name: String
  let fields: [String]
  /// The field of the reply that the workload reads.
  var result: String?
  /// What that holds if the service has no such thing yet; nil where the workload has an error for that.
  var nothing: JSON?

  private init(_ name: String, of fields: String..., result: String? = nil, nothing: JSON? = nil) {
    (self.name, self.result, self.nothing) = (name, result, nothing)
    let padding: [String] = name == "cas" ? HTTPFiller.fields : ["padding"]
    self.fields = fields + (ValueSizes.writes.contains(name) ? padding : [])
  }

  static let initialization: Self = Self("init")

  /// Those that need a request; in `lock`, `work` only sleeps.
  static func all(of options: WorkloadOptions) -> [Self] {
    let empty: JSON = .list([])
    return switch options.workload {
    case .echo: [Self("echo", of: "echo", result: "echo")]
    case .uniqueIDs: [Self("generate", result: "id")]
    case .broadcast:
      [Self("broadcast", of: "message"), Self("read", result: "messages", nothing: empty)]
    case .growOnlySet, .durableSet, .watch:
      [Self("add", of: "element"), Self("read", result: "value", nothing: empty)]
    case .growOnlyCounter, .counter:
      [Self("add", of: "delta"), Self("read", result: "value", nothing: .integer(0))]
    case .register:
      [
        Self("read", of: "key", result: "value"), Self("write", of: "key", "value"),
        Self("cas", of: "key", "from", "to"),
      ]
    case .kafka:
      [
        Self("send", of: "key", "msg", result: "offset"),
        Self("poll", of: "offsets", result: "msgs"), Self("commit_offsets", of: "offsets"),
        Self("list_committed_offsets", of: "keys", result: "offsets"),
      ]
    case .listAppend, .readWriteRegister: [Self("txn", of: "txn", result: "txn")]
    case .queue:
      [
        Self("enqueue", of: "element"), Self("dequeue", result: "element"),
        Self("drain", result: "elements", nothing: empty),
      ]
    case .bank: [Self("transfer", of: "from", "to", "amount"), Self("read", result: "balances")]
    case .lock:
      [Self("acquire", result: options.isFenced ? "token" : nil), Self("release", of: "token")]
    case .jobs: [Self("submit", of: "job", "work_ms", "delay_ms")]
    case .topic: []
    }
  }
}
