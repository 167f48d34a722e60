import Simulation
import Supervisor
import Determinism
import Histories
import OrreryCapture
import OrreryDrivers
import ProtocolKit
import Text

/// Reads the local state of every replica after the final reads, until all are equal: the rule `replicas-converge`.
///
/// A replica may lag, so its answers stay out of the history. One driver asks them all, in rounds.
final class ReplicaComparison {
  /// The type of the request, and the field of `init_ok` by which a driver offers it.
  static let request: String = "local_read"
  static let rule: Rule = Rule(
    "replicas-converge",
    "all replicas hold the same data once the faults have healed and the clients rest",
    because: "A replica that differs for good serves wrong data as soon as it is read or elected.")

  /// The pause between two rounds doubles up to this length, so that a wait until the deadline costs few reads.
  private static let longestPause: Nanoseconds = .seconds(2)

  let driver: Driver
  private(set) var isOver: Bool = false
  /// The servers whose states were equal in the last round, if no other has answered with a different one.
  private(set) var agreeing: [NodeID] = []
  private let cluster: Cluster
  private let servers: [NodeID]
  private let (start, deadline): (LocalTime, LocalTime)
  /// The answers of the round under way, and of the last two whole ones; nil for a server that gave none.
  private var answers: [JSON?] = []
  private var rounds: (last: [JSON?], earlier: [JSON?]) = ([], [])
  private var nextRound: LocalTime
  /// When the last whole round ended.
  private var lastAnswer: LocalTime
  private var pause: Nanoseconds = NodeTimer.pollInterval

  init(of servers: [NodeID], by driver: Driver, in cluster: Cluster, at now: LocalTime) {
    precondition(servers.count > 1, "a comparison needs two replicas")
    (self.servers, self.driver, self.cluster) = (servers, driver, cluster)
    (start, nextRound, lastAnswer, deadline) = (now, now, now, now + cluster.options.patience / 2)
  }

  /// The request that an idle driver is to get now, if any.
  func nextRequest(at now: LocalTime) -> JSON? {
    guard !isOver, now >= nextRound else { return nil }
    return .body(Self.request, with: [("server", .text(cluster[servers[answers.count]].host.name))])
  }

  /// Takes in the driver's reply; it counts only if the server is among those that have sent data for it.
  func accept(_ reply: JSON, from sources: [NodeID], at now: LocalTime) {
    guard !isOver else { return }
    let isError: Bool = reply["type"]?.string == "error"
    guard isError || reply["type"]?.string == "\(Self.request)_ok" && reply["value"] != nil else {
      return cluster.verdicts.fail(
        .driverWorks, "answered \(Self.request) without a value", at: driver.node,
        detail: "answered \(Self.request) with \(reply.line.clipped(to: 200))")
    }
    answers.append(!isError && sources.contains(servers[answers.count]) ? reply["value"] : nil)
    guard answers.count == servers.count else { return }
    rounds = (exchange(&answers, with: []), rounds.last)
    (lastAnswer, nextRound, pause) = (now, now + pause, min(pause * 2, Self.longestPause))
    if !rounds.last.contains(where: { $0 == nil }), difference == nil { finish(at: now) }
  }

  func finishIfDue(at now: LocalTime) { if !isOver, now >= deadline { finish(at: now) } }

  /// The first two servers whose states differed in the last round, by their places, and how.
  private var difference: (places: [Int], words: String)? {
    let known: [(place: Int, state: JSON)] = rounds.last.enumerated().compactMap { place, state in
      state.map { (place, $0) }
    }
    guard
      let other = known.dropFirst().first(where: {
        !StateDifference.areEqual(known[0].state, $0.state)
      })
    else { return nil }
    let names: (String, String) = ("\(servers[known[0].place])", "\(servers[other.place])")
    // The whole states are masked, since a quote may cut a secret short.
    let masked: [JSON] = [known[0].state, other.state].compactMap {
      try? JSON(parsing: cluster.verdicts.secrets.withoutWords.masking($0.line))
    }
    let words: String? =
      masked.count == 2 ? StateDifference.words(between: masked[0], and: masked[1], of: names) : nil
    return ([known[0].place, other.place], words ?? "the difference lies in a secret")
  }

  private func finish(at now: LocalTime) {
    isOver = true
    let silent: [NodeID] = servers.indices.filter {
      rounds.last.dropFirst($0).first.flatMap(\.self) == nil
    }.map { servers[$0] }
    guard let (places, words) = difference else {
      agreeing = servers.filter { !silent.contains($0) }
      guard !silent.isEmpty else { return }
      let names: String = Sentence.list(silent.map { "\($0)" })
      return cluster.verdicts.leaveUndecided(
        Self.rule.slug,
        because: "\(names) answered no local read, or the driver asked another server")
    }
    guard now - nextRound <= Self.longestPause else {
      return cluster.verdicts.leaveUndecided(
        Self.rule.slug,
        because: "the replicas differed at first, and then a local read got no answer in time")
    }
    guard
      places.allSatisfy({
        StateDifference.areEqual(rounds.earlier.dropFirst($0).first ?? nil, rounds.last[$0])
      })
    else {
      return cluster.verdicts.leaveUndecided(
        Self.rule.slug,
        because: "the replicas were still changing after half of ready_within: \(words)")
    }
    let nodes: [NodeID] = places.map { servers[$0] }
    let detail: String =
      "\(nodes[0]) and \(nodes[1]) still differ \(ProcessFaults.words(for: (lastAnswer - start).count)) "
      + "after the final reads: \(words)"
    let odd: NodeID = nodes[
      rounds.last.count { StateDifference.areEqual($0, rounds.last[places[1]]) } > 1 ? 0 : 1]
    cluster.verdicts.alsoFail(
      Self.rule.broken(
        "replicas differ for good", detail: Sentence(detail, about: nodes.map(\.subject))
      )
      .observed(at: odd, role: cluster.options.cluster.roles[cluster[odd].role].name))
  }
}
