import Determinism
import OrreryDrivers
import OrreryTCP
import ProtocolKit
import Supervisor

/// Samples what the processes of one node hold, in steps that it takes anyway, and finds their leaks.
final class LeakWatch {
  private struct Record {
    var latest: Holdings
    /// The number of the first disruption in its life.
    let firstDisruption: Int
    var growths: [Growth] = Holdings.Kind.allCases.map { _ in Growth() }
    var sockets: Growth = Growth()

    /// Otherwise its broken sockets are a fixed number that it has inherited, or slots of a pool.
    var hasReplacedBrokenSockets: Bool {
      let rises: ArraySlice<Growth.Step> =
        growths[Holdings.Kind.brokenSockets.rawValue].steps.dropFirst()
      let start: Int64 = rises.first?.time ?? .max
      let before: Growth.Step? = sockets.steps.last { $0.time < start } ?? sockets.steps.first
      return 2 * ((sockets.steps.last?.count ?? 0) - (before?.count ?? 0)) >= rises.count
    }
  }

  /// The least time between two samples, since a sample visits every descriptor of the node.
  private static let interval: Int64 = 500_000_000
  /// A thread that sleeps between its retries needs so long to see that the faults are over.
  private static let settling: Int64 = 5_000_000_000
  private static let mostShown: Int = 6

  /// As of the node's last step.
  var disruptions: Disruptions = Disruptions()
  private unowned let node: HostedNode
  private var life: UInt64 = 0
  private var records: SortedMap<Int32, Record> = SortedMap()
  /// Of all processes, since a server may fork for each.
  private var accepted: Growth = Growth()
  private var last: (time: Int64, disruptions: Int, isHealed: Bool) = (0, 0, false)
  /// When a sample last found a new disruption.
  private var lastNews: Int64 = 0

  init(of node: HostedNode) {
    self.node = node
  }

  /// Called before each step; samples grow rarer while nothing new happens, as in a long outage.
  func sampleIfDue(at now: Int64, in cluster: Cluster) {
    let hasNews: Bool = disruptions.count != last.disruptions || life != node.lives
    let wait: Int64 = max(Self.interval, hasNews ? 0 : (last.time - lastNews) / 4)
    guard !cluster.isBooting, now - last.time >= wait || life == 0 else { return }
    if hasNews { lastNews = now }
    sample(at: now, in: cluster)
  }

  func sample(at now: Int64, in cluster: Cluster) {
    guard node.hasProgram else { return }
    if life != node.lives { (life, records, accepted) = (node.lives, SortedMap(), Growth()) }
    let cause: Int? = disruptions.latest >= last.time - 2 * Self.interval ? disruptions.count : nil
    var living: SortedMap<Int32, Record> = SortedMap()
    var connections: Int = 0
    for holdings in node.host.holdings(at: now) {
      var record: Record =
        records[holdings.process]
        ?? Record(latest: holdings, firstDisruption: max(1, cause ?? disruptions.count + 1))
      record.latest = holdings
      for (place, count) in holdings.counts.enumerated() {
        record.growths[place].add(Growth.Step(count: count, time: now, disruption: cause))
      }
      record.sockets.add(Growth.Step(count: holdings.socketCount, time: now, disruption: cause))
      living[holdings.process] = record
      connections += holdings.counts[Holdings.Kind.acceptedConnections.rawValue]
    }
    accepted.add(Growth.Step(count: connections, time: now, disruption: cause))
    (records, last) = (living, (now, disruptions.count, cluster.heal.hasHappened))
  }

  /// The leaks as of the last sample.
  func leaks(in cluster: Cluster) -> [(warning: RunWarning, isStrong: Bool)] {
    var leaks: [(warning: RunWarning, isStrong: Bool)] = []
    for record in records.values {
      let span: Range<Int> =
        record.firstDisruption..<max(record.firstDisruption, last.disruptions + 1)
      for (kind, growth) in zip(Holdings.Kind.allCases, record.growths) {
        // A server cannot know that a peer has vanished, and keeps all that belongs to its connection.
        guard let evidence = growth.evidence(of: kind, over: span),
          kind == .brokenSockets || 2 * accepted.total < growth.steps.count - 1
        else { continue }
        let isCertain: Bool =
          kind == .brokenSockets
          ? record.hasReplacedBrokenSockets : disruptions.latest <= last.time - Self.settling
        let warning: RunWarning = warning(about: kind, of: record, among: span.count, in: cluster)
        leaks.append((warning, evidence == .strong && last.isHealed && isCertain))
      }
    }
    return leaks
  }

  private func warning(
    about kind: Holdings.Kind, of record: Record, among count: Int, in cluster: Cluster
  ) -> RunWarning {
    let growth: Growth = record.growths[kind.rawValue]
    let shown: [Growth.Step] =
      Array(growth.steps.dropLast().prefix(Self.mostShown)) + growth.steps.suffix(1)
    let course: [String] = shown.map { "\($0.count) at \(cluster.words(forTime: $0.time))" }
    let own: [Endpoint] = record.latest.peers.filter { $0.kind == kind }.map { $0.end }
    let peers: [String] = (own.isEmpty ? disruptions.peers : own).suffix(Self.mostShown)
      .map { cluster.name(of: $0) }
    var clauses: [String] = [
      "leaks \(kind.noun)\(kind.qualifier): process \(record.latest.process) had "
        + "\(course.joined(separator: ", ")), and no fewer at \(cluster.words(forTime: last.time))"
    ]
    if kind != .abandonedConnections {
      clauses.append("they rose in \(growth.causes.count) of its \(count) disruptions")
    }
    if !peers.isEmpty {
      clauses.append((own.isEmpty ? "it had lost " : "they lead to ") + Sentence.list(peers))
    }
    var warning: RunWarning = cluster.warning(
      .leak, about: node, kind: "leaks \(kind.noun)", targets: peers,
      detail: clauses.joined(separator: "; "))
    warning.counts = shown.map(\.count)
    return warning
  }
}

extension Holdings.Kind {
  fileprivate var noun: String {
    switch self {
    case .brokenSockets: "sockets"
    case .abandonedConnections, .outgoingConnections, .acceptedConnections: "connections"
    case .descriptors: "descriptors"
    case .sleepingThreads, .threads: "threads"
    case .children: "child processes"
    }
  }

  fileprivate var qualifier: String {
    switch self {
    case .brokenSockets: " that it knows to be broken"
    case .abandonedConnections: " whose replies it never reads"
    case .sleepingThreads: " that sleep in a loop"
    default: ""
    }
  }
}
