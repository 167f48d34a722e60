import Determinism
import Histories

/// `txn-list-append` and `txn-rw-register`.
struct TransactionWorkload: Workload {
  /// `append` or `w`.
  private let write: String
  private let mostSteps: Int
  private var keys: KeyPool
  /// The keys of the committed writes, for the final reads; nil if there are to be none.
  private var written: Numbering<Value>?

  init(writing write: String, options: WorkloadOptions) {
    (self.write, mostSteps, keys) = (write, options.maxTransactionLength, KeyPool(options))
    if options.isOfDrivers, options.workload.hasSweep { written = Numbering<Value>() }
  }

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    let steps = (0...draw.below(UInt64(mostSteps))).map { number -> [Value] in
      guard draw.purpose(2 * number + 1).happens(.percent(50)) else {
        return [.keyword("r"), .integer(keys.keyToRead(by: draw.purpose(2 * number + 2))), .none]
      }
      let (key, value) = keys.write(by: draw.purpose(2 * number + 2))
      return [.keyword(write), .integer(key), .integer(value)]
    }
    return transaction(of: steps)
  }

  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    guard let batch = written?.elements.dropLast(count * mostSteps).suffix(mostSteps),
      !batch.isEmpty
    else { return nil }
    var read: Request = transaction(of: batch.map { [Value.keyword("r"), $0, Value.none] })
    read.isReadOnly = true
    return (read, .zero)
  }

  private func transaction(of steps: [[Value]]) -> Request {
    let input = Value.list(steps.map(Value.list))
    return Request(
      function: "txn", input: input,
      course: .message(
        .body("txn", with: [("txn", .list(steps.map { .list($0.map(JSON.scalar)) }))]))
    )
  }

  mutating func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    guard case .list(let asked) = request.input else { preconditionFailure("a list of steps") }
    for key in request.input.writtenKeys { _ = written?.number(of: key) }
    let form = "the steps of the request, with the results of its reads,"
    return .result(
      try reply.field("txn", as: form) { transaction in
        guard let answered = transaction.elements, answered.count == asked.count else { return nil }
        let steps = zip(asked, answered).compactMap(completed)
        return steps.count == asked.count ? .list(steps) : nil
      })
  }

  /// A step with its result; nil if the reply has another step in its place.
  private func completed(_ step: Value, by answer: JSON) -> Value? {
    guard case .list(let asked) = step, let parts = answer.elements, parts.count == 3,
      parts[0].string.map(Value.keyword) == asked[0], parts[1].value == asked[1]
    else { return nil }
    guard asked[0] == .keyword("r") else { return parts[2].value == asked[2] ? step : nil }
    guard write == "w" else {
      return parts[2].elements.map { .list([asked[0], asked[1], .list($0.map(\.value))]) }
    }
    // Nobody writes zero. It is what Go's maps give for a missing key, and Maelstrom lets it pass.
    return .list([asked[0], asked[1], parts[2].value == .integer(0) ? .none : parts[2].value])
  }
}

extension Value {
  /// The keys that the steps of a transaction write.
  var writtenKeys: [Value] {
    guard case .list(let steps) = self else { return [] }
    return steps.compactMap { step -> Value? in
      guard case .list(let parts) = step, parts[0] != .keyword("r") else { return nil }
      return parts[1]
    }
  }
}
