import Determinism
import Histories
import OrreryBase
import ProtocolKit
import Simulation

/// A time in which clients asked and no operation succeeded.
struct Outage: Hashable, Sendable {
  let begin: Instant
  let end: Instant

  var length: Nanoseconds { end - begin }

  /// The longest one of a history that ends at `end`; nil if no client asked.
  ///
  /// It begins with an invocation, or with a success while another operation is open. It ends with the next
  /// success, or when clients give up for good. Only operations for which `isOwed` holds keep it going. Cost: O(n).
  static func longest(in history: History, until end: Instant, isOwed: (Int) -> Bool) -> Outage? {
    var operationAt = [Int](repeating: -1, count: history.eventCount)
    for (index, operation) in history.operations.enumerated() {
      operationAt[operation.invokedAt] = index
      if let event = operation.completedAt { operationAt[event] = index }
    }
    var (longest, current, open): (Outage?, Outage?, Int) = (nil, nil, 0)
    func extend(to time: Instant) {
      let outage = Outage(begin: current?.begin ?? time, end: time)
      current = outage
      if longest.map({ outage.length > $0.length }) ?? true { longest = outage }
    }
    for (event, index) in operationAt.enumerated() where index >= 0 {
      let operation = history.operations[index]
      let isInvocation = operation.invokedAt == event
      guard let time = isInvocation ? operation.invocationTime : operation.completionTime else {
        continue
      }
      let owed = isOwed(index)
      if owed || open > 0 { extend(to: time) }
      if owed { open += isInvocation ? 1 : -1 }
      if !isInvocation, case .ok = operation.completion {
        current = open > 0 ? Outage(begin: time, end: time) : nil
      }
    }
    if open > 0 { extend(to: end) }
    return longest
  }
}

/// When an outage began, and the faults that were active in it.
package struct OutageCircumstances: Codable, Hashable, Sendable {
  /// In nanoseconds since the start of the run.
  package let begin_ns: Int64
  /// Such as `crash of broker n2`; the one that covers most of the outage comes first.
  package let faults: [String]

  init(of outage: Outage, in world: Simulator) {
    let overlaps: [(fault: Fault, length: Nanoseconds)] = world.plan.happening.compactMap {
      _, entry in
      let end: Instant =
        entry.fault.kind.isPermanent
        ? outage.end : min(outage.end, entry.begins + entry.lasts, world.configuration.healsAt)
      let begin: Instant = max(outage.begin, entry.begins)
      // One that is still aimed at the leader found none, and did not happen.
      guard entry.begins < outage.end, begin <= end, !entry.fault.isAtLeader else { return nil }
      return (entry.fault, end - begin)
    }
    begin_ns = (outage.begin - .start).count
    faults =
      overlaps.sorted { $0.length > $1.length }
      .map { Self.words(for: $0.fault, in: world.configuration.cluster) }.withoutRepeats
  }

  private static func words(for fault: Fault, in cluster: ClusterShape) -> String {
    let victims: [NodeID] = fault.victims
    guard let node = victims.first else { return fault.kind.rawValue }
    guard victims.count == 1 else { return "\(fault.kind.rawValue) of \(victims.count) nodes" }
    let role: String = cluster.roles.first { $0.nodes.contains(node) }?.name ?? "node"
    return "\(fault.kind.rawValue) of \(role) \(node)"
  }
}

extension Judgement {
  /// Measures the longest time without service, and judges it if the scenario has a bound.
  mutating func judgeOutage(atMost bound: Nanoseconds?, besides waiting: [String]) {
    let world = world
    let outage = Outage.longest(in: world.history, until: world.now) { index in
      let operation = world.history.operations[index]
      // An operation of a client that has crashed stays open, and nobody waits for it.
      return !waiting.contains(operation.invocation.function)
        && (operation.completedAt != nil || world.isRunning(world.askers[index]))
    }
    longestOutage = outage?.length
    outageCircumstances = outage.map { OutageCircumstances(of: $0, in: world) }
    guard let bound else { return }
    let name = ScenarioJudges.outageProperty
    guard let outage, outage.length > bound else {
      return results.append(
        Result(
          kind: .always, name: name, status: .holds, detail: "", checked: outage == nil ? 0 : 1))
    }
    let detail =
      "no operation succeeded for \(outage.length), from \(outage.begin) to \(outage.end); "
      + "check.max_outage is \(bound)"
    violate(
      .always, property: name, how: "the service was unavailable for too long", detail: detail,
      evidence: Evidence(
        detail: Sentence(detail), instant: outage.begin + bound,
        rationale: "A system that answers nobody breaks no safety rule, and is of no use meanwhile."
      ))
  }
}
