import Terminal
import Determinism
import Maelstrom
import Scenarios
import Text

/// The scenario that Maelstrom's flags describe.
struct MaelstromScenario {
  private typealias Members = [(key: String, value: JSON5Value)]

  /// Maelstrom's faults, then Orrery's.
  static let nemeses: [String] = [
    "partition", "kill", "pause", "loss", "duplication", "clock", "adaptive",
  ]
  static let distributions: [String] = ["constant", "uniform", "exponential"]

  let arguments: ParsedArguments
  let command: [String]

  var workload: String { arguments[.workload] ?? "lin-kv" }
  private var nodeCount: Int { arguments[.nodeCount] ?? 5 }
  private var timeLimit: Nanoseconds { .seconds(Int64(arguments[.timeLimit] ?? 60)) }
  private var latency: Nanoseconds { .milliseconds(Int64(arguments[.latency] ?? 0)) }
  /// Maelstrom's lin-kv clients wait for ten latencies, at least a second; the others five seconds.
  private var timeout: Nanoseconds {
    workload == "lin-kv" ? max(latency * 10, .seconds(1)) : .seconds(5)
  }

  /// The text of the file.
  func text() throws(CommandFailure) -> String {
    let nemeses = try names(in: .nemesis, among: Self.nemeses)
    try require(arguments[.latencyDist], of: .latencyDist, among: Self.distributions)
    try require(arguments[.topology], of: .topology, among: MaelstromNames.topologies)
    let mode: Members =
      arguments.has(.realTime) ? [("mode", .text("real-time"))] : [("start_spread", .text("100ms"))]
    let system: Members = [
      ("protocol", .text(Scenario.maelstromProtocol)),
      ("roles", .object(of: [("server", .integer(nodeCount))])),
      ("options", .object(of: [("command", .list(command.map(JSON5Value.text)))] + mode)),
    ]
    let quiet = Nanoseconds.seconds(60) + timeout * 2 + timeLimit / 4
    let sections: [(String, Members)] = [
      ("system", system), ("clients", try clients()), ("network", network(with: nemeses)),
      ("faults", try faults(of: nemeses)),
      ("phases", [("chaos", .duration(timeLimit)), ("quiet", .duration(quiet))]),
      ("limits", [("events", .integer(100_000_000))]),
    ]
    let head: Members = [
      ("orrery", .integer(1)), ("name", .text("maelstrom/\(workload)")),
      ("summary", .text("Maelstrom's \(workload) workload on an external program.")),
    ]
    return JSON5Writer.text(
      of: .object(of: head + sections.filter { !$1.isEmpty }.map { ($0, .object(of: $1)) }))
  }

  private func clients() throws(CommandFailure) -> Members {
    var members: Members = [("workload", .text(workload)), ("count", .integer(try concurrency()))]
    let thousandths = try number(in: .rate, default: "5").count / 1_000_000
    let isWhole = thousandths.isMultiple(of: 1_000)
    members.append(("rate", .integer(isWhole ? thousandths / 1_000 : thousandths)))
    if !isWhole { members.append(("per", .text("1000s"))) }
    if workload == "lin-kv" { members.append(("timeout", .duration(timeout))) }
    if let text = arguments[.availability] {
      let share = text == "total" ? .seconds(1) : try number(in: .availability, default: "1")
      guard share <= .seconds(1) else {
        throw failure("--availability must be total, or a number from 0 to 1")
      }
      members.append(("availability", .decimal("\(Double(share.count) / 1e9)")))
    }
    let models = try names(in: .consistencyModels, among: IsolationChoice.names)
    let particular: [(String, JSON5Value?)] = [
      ("topology", arguments[.topology].map(JSON5Value.text)),
      ("key_count", arguments[.keyCount].map(JSON5Value.integer)),
      ("max_txn_length", arguments[.maxTxnLength].map(JSON5Value.integer)),
      ("max_writes_per_key", arguments[.maxWritesPerKey].map(JSON5Value.integer)),
      ("consistency_models", models.isEmpty ? nil : .list(models.map(JSON5Value.text))),
    ]
    // Like Maelstrom, it ignores a flag that the workload has no use for.
    let known = MaelstromNames.keys(ofWorkload: workload)
    return members
      + particular.compactMap { key, value in
        known.contains(key) ? value.map { (key, $0) } : nil
      }
  }

  /// Every message takes a little longer than the latency, as it does through Maelstrom's pipes.
  private func network(with nemeses: [String]) -> Members {
    let (least, distribution) = (Nanoseconds.microseconds(100), arguments[.latencyDist])
    let uniform = { (shortest: Nanoseconds, longest: Nanoseconds) -> Members in
      [
        ("kind", .text("uniform")), ("shortest", .duration(shortest + least)),
        ("longest", .duration(longest + least * 3)),
      ]
    }
    let isConstant = distribution ?? "constant" == "constant" || latency == .zero
    let delay: Members =
      if isConstant {
        uniform(latency, latency)
      } else if distribution == "uniform" {
        uniform(.zero, latency * 2)
      } else {
        [
          ("kind", .text("exponential")), ("shortest", .duration(least)),
          ("mean", .duration(latency)),
        ]
      }
    return [("delay", .object(of: delay))] + (isConstant ? [("order", .text("fifo"))] : [])
      + ["loss", "duplication"].filter(nemeses.contains).map { ($0, .decimal("0.05")) }
  }

  /// Jepsen starts a fault at once, and then alternates between healing and starting at the interval.
  private func faults(of nemeses: [String]) throws(CommandFailure) -> Members {
    let interval = try number(in: .nemesisInterval, default: "10")
    guard interval >= .milliseconds(1), interval <= .seconds(86_400) else {
      throw failure("--nemesis-interval must lie between 0.001 and 86400")
    }
    let rhythm: Members = [
      ("first", .duration(min(interval, timeLimit) / 2)), ("every", .duration(interval * 2)),
      ("lasts", .list([.duration(interval / 10), .duration(interval * 19 / 10)])),
    ]
    let shapes = ["isolate", "split"] + (nodeCount >= 4 ? ["ring"] : [])
    let kinds: [(nemesis: String, fault: String, keys: Members)] = [
      ("partition", "partition", [("shapes", .list(shapes.map(JSON5Value.text)))]),
      ("kill", "crash", []), ("pause", "pause", []),
      ("clock", "clock", [("drift_ppb", .integer(50_000_000)), ("step", .text("1s"))]),
    ]
    if nodeCount == 1, nemeses.contains("partition") {
      StandardError.write("\(Program.name) maelstrom: one node cannot be partitioned\n")
    }
    let chosen = kinds.filter {
      nemeses.contains($0.nemesis) && (nodeCount > 1 || $0.nemesis != "partition")
    }
    let takesDown = nemeses.contains("kill") || nemeses.contains("pause")
    let isAdaptive: Bool = nemeses.contains("adaptive")
    guard !isAdaptive || chosen.contains(where: { $0.nemesis != "clock" }) else {
      throw failure("--nemesis adaptive places other faults; add partition, kill or pause")
    }
    return chosen.map { ($0.fault, .object(of: rhythm + $0.keys)) }
      + (isAdaptive ? [("nemesis", .text("adaptive"))] : [])
      + (takesDown ? [("max_down", .integer(nodeCount))] : [])
  }

  private func concurrency() throws(CommandFailure) -> Int {
    let text = arguments[.concurrency] ?? "1n"
    let factor = text.hasSuffix("n") ? nodeCount : 1
    guard let count = Int(text.dropLast(text.hasSuffix("n") ? 1 : 0)),
      (1...1_024 / factor).contains(count)
    else { throw failure("--concurrency must be such as 10 or 2n, from 1 to 1024 in all") }
    return count * factor
  }

  /// A decimal number, as so many seconds.
  private func number(
    in option: OptionName<String>, default text: String
  ) throws(CommandFailure) -> Nanoseconds {
    let text = arguments[option] ?? text
    guard let number = Double(text), number == 0 || (0.001...1e6).contains(number) else {
      throw failure(
        "--\(option.text) must be a number, 0 or from 0.001 to 1000000, not \"\(text)\"")
    }
    return Nanoseconds(Int64((number * 1e9).rounded()))
  }

  private func names(
    in option: OptionName<String>, among known: [String]
  ) throws(CommandFailure) -> [String] {
    let names = (arguments[option] ?? "").split { $0 == "," || $0 == " " }.map(String.init)
    for name in names { try require(name, of: option, among: known) }
    return names
  }

  private func require(
    _ name: String?, of option: OptionName<String>, among known: [String]
  ) throws(CommandFailure) {
    guard let unknown = name, !known.contains(unknown) else { return }
    let hint = Suggestion.hint(for: unknown, among: known)
    throw failure(
      "--\(option.text) cannot be \"\(unknown)\"\n"
        + "  \(hint ?? "one of \(known.joined(separator: ", "))")")
  }

  private func failure(_ message: String) -> CommandFailure {
    CommandFailure("\(Program.name) maelstrom: \(message)\n", code: .usage)
  }
}
