package import Determinism
import Histories
package import SystemKit
import Text

/// Gives each write of a run its `padding`: the bytes of filler that the driver is to store with the value.
///
/// Bytes cost CPU time in every server and link, so most runs stay within a few pages, and all have a budget.
package struct ValueSizes: Sendable {
  /// The requests that store data.
  static let writes: [String] = [
    "write", "cas", "add", "broadcast", "enqueue", "send", "transfer", "txn",
  ]

  private static let tiny: Int = 32
  /// The filler that a run may write in all, since bytes cost CPU time.
  private static let usualBudget: Int = 4 << 20
  /// The same where one HTTP response has to list all values.
  private static let crampedBudget: Int = 256 << 10
  /// A run draws one of these as the most that its usual values exceed the lower bound by.
  private static let ceilings: [Int] = [tiny, 512, 2_048, 4_096, 4_096, 8_192, 12_288]

  private let bounds: ClosedRange<Int>
  private let ceiling: Int
  private let hasHugeValues: Bool
  /// What is left for values that are not tiny.
  private var budget: Int
  /// By the value that was written to a register.
  private var sizes: SortedMap<Int64, Int> = SortedMap()

  package init(for options: WorkloadOptions, by draw: Draw) {
    // Servers limit a request's head, and a list of all values has to fit one response.
    let isCramped: Bool =
      options.valueBytes == nil
      && options.http.map { $0.padsHead || options.workload.hasFinalPhase } == true
    // A driver that has not asked for the field may reject it.
    bounds = options.valueBytes ?? 0...(options.http == nil ? 0 : isCramped ? 2_048 : 2 << 20)
    budget = isCramped ? Self.crampedBudget : max(Self.usualBudget, 2 * bounds.upperBound)
    hasHugeValues = draw.happens(.percent(15))
    ceiling = hasHugeValues ? 1_024 : draw.purpose(1).element(of: Self.ceilings) ?? Self.tiny
  }

  package mutating func pad(_ request: Request, by draw: Draw) -> Request {
    guard bounds.upperBound > 0, case .message(var body) = request.course,
      Self.writes.contains(request.function), !request.isReadOnly,
      request.function != "txn" || !request.input.writtenKeys.isEmpty
    else { return request }
    let size: Int = bounds.lowerBound + nextExcess(by: draw)
    if let value = (body["value"] ?? body["to"])?.integer { sizes[value] = size }
    body = body.adding("padding", value: .integer(size))
    if request.function == "cas", let old = body["from"]?.integer {
      body = body.adding("from_padding", value: .integer(sizes[old] ?? 0))
    }
    var padded: Request = request
    padded.course = .message(body)
    return padded
  }

  private mutating func nextExcess(by draw: Draw) -> Int {
    let span: Int = bounds.upperBound - bounds.lowerBound
    let isHuge: Bool = hasHugeValues && draw.happens(.percent(4))
    let wanted: Int = isHuge ? span >> Int(draw.purpose(1).below(5)) : ceiling
    let most: Int = min(wanted, span, max(budget, Self.tiny))
    let least: Int = most / (isHuge ? 2 : 8)
    let excess: Int = least + Int(draw.purpose(2).below(UInt64(most - least + 1)))
    budget -= excess
    return excess
  }

  /// The key `clients.value_bytes`.
  package static var option: ConfigurationOption<WorkloadOptions> {
    ConfigurationOption("value_bytes") { (value, options) throws(ScenarioError) in
      let bounds: [Int] = try value.list { (bound) throws(ScenarioError) in
        try bound.integer(in: 0...64 << 20)
      }
      guard bounds.count == 2, bounds[0] <= bounds[1] else {
        throw value.failure(
          "value_bytes must be the least and the most bytes", hint: "such as [0, 4096]")
      }
      options.valueBytes = bounds[0]...bounds[1]
    }
  }
}
