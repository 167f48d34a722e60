import Determinism
import ProtocolKit

/// What went wrong for the drivers in the runs of a scenario; it does not depend on their order.
package struct ClientTally: Codable, Hashable, Sendable {
  /// The runs in which some client never succeeded, with the first of them.
  package struct Unserved: Codable, Hashable, Sendable {
    package fileprivate(set) var runs: Int
    package let clients: [String]
    package let seed: UInt64
    let ordinal: UInt64
  }

  /// The runs that lack the final reads of some server, and all such servers.
  package struct Unread: Codable, Hashable, Sendable {
    package let runs: Int
    package let servers: [String]
  }

  package private(set) var kills: Int = 0
  package private(set) var lateAnswers: Int = 0
  package private(set) var unserved: Unserved?
  package private(set) var unread: Unread?
  /// In how many runs each thing was waived.
  package private(set) var waived: [Outcome.NamedCount]?
  /// For each role, the number of runs in which no test connected to its servers.
  private(set) var unconnected: [Outcome.NamedCount]?
  /// The number of runs with faults in which no test connected to any server; nil if there are none.
  private(set) var bypasses: Int?
  /// The commonest errors of the runs, in the order of their words.
  private var errors: [ClientTroubles.CommonError] = []

  init(_ run: ClientTroubles, seed: UInt64, ordinal: UInt64) {
    (kills, lateAnswers) = (run.kills, run.lateAnswers)
    errors = run.commonestError.map { [$0] } ?? []
    unread = run.unreadServers.map { Unread(runs: 1, servers: $0.sorted()) }
    waived = run.waived?.sorted().map { Outcome.NamedCount(name: $0, count: 1) }
    unconnected = run.unconnectedRoles?.sorted().map { Outcome.NamedCount(name: $0, count: 1) }
    bypasses = run.bypassedFaults == true ? 1 : nil
    guard !run.neverSucceeded.isEmpty else { return }
    unserved = Unserved(runs: 1, clients: run.neverSucceeded, seed: seed, ordinal: ordinal)
  }

  /// Its count leaves out the runs in which another error was commoner.
  package var commonestError: (text: String, count: Int)? {
    errors.max { $0.count < $1.count }.map { ($0.text, $0.count) }
  }

  func merged(with other: ClientTally?) -> ClientTally {
    guard let other else { return self }
    var both: ClientTally = self
    both.kills = kills.saturatingSum(with: other.kills)
    both.lateAnswers = lateAnswers.saturatingSum(with: other.lateAnswers)
    both.unserved = [unserved, other.unserved].compactMap(\.self).min { $0.ordinal < $1.ordinal }
    both.unserved?.runs = (unserved?.runs ?? 0).saturatingSum(with: other.unserved?.runs ?? 0)
    if let more = other.unread {
      both.unread = Unread(
        runs: more.runs.saturatingSum(with: unread?.runs ?? 0),
        servers: (more.servers + (unread?.servers ?? [])).sortedDistinct)
    }
    if let more = other.waived { both.waived = ReachTally.sums(of: more + (waived ?? [])) }
    if let more = other.unconnected {
      both.unconnected = ReachTally.sums(of: more + (unconnected ?? []))
    }
    if let more = other.bypasses { both.bypasses = more.saturatingSum(with: bypasses ?? 0) }
    var byWords: SortedMap<String, ClientTroubles.CommonError> = SortedMap()
    for error in errors + other.errors {
      let words: String = error.text.filter(\.isLetter)
      byWords[words] = ClientTroubles.CommonError(
        min(error.text, byWords[words]?.text ?? error.text),
        count: error.count.saturatingSum(with: byWords[words]?.count ?? 0))
    }
    both.errors = Array(byWords.values)
    return both
  }
}

extension CampaignResult {
  /// A sentence for each role whose servers the tests must use, and to which no test of any run has connected.
  package var unconnectedServers: [String] {
    judged.flatMap { judged -> [String] in
      let roles: [Outcome.NamedCount] = judged.tally?.clients?.unconnected ?? []
      return roles.filter { $0.count == judged.tally?.runs }.map {
        words(ClientTroubles.words(forUnconnected: $0.name), about: judged)
      }
    }
  }

  /// A sentence for each scenario whose faults tested nothing, because no test of any run connected to a server.
  package var bypassedFaults: [String] {
    judged.compactMap { judged in
      guard let tally = judged.tally, tally.clients?.bypasses == tally.runs else { return nil }
      return words(ClientTroubles.bypassReason, about: judged)
    }
  }
}
