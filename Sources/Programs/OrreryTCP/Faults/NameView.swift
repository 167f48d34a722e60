/// The names as one node sees them now: where each hostname points, what its resolver has kept, and what fails.
package final class NameView {
  private struct Entry {
    let hostname: NameZone.Hostname
    /// The place of the node at which it points.
    var target: Int
    /// The index in the fault plan of each move.
    var movers: [Int] = []
    var kept: (node: Int, moves: Int, until: Int64)?
    /// The moves of which a program of this node has learnt.
    var told: Int = 0
  }

  private let names: [String]
  private let own: String
  /// The names that resolve whatever fails.
  private let exempt: [String]
  private var entries: [Entry] = []
  /// Each with the names whose failure it has reported.
  private var faults: [(fault: NameFault, reported: [String])] = []
  /// The node's monotonic clock.
  package var now: Int64 = 0
  package var strikes: [NetworkStrike] = []

  /// The view of a node without hostnames or faults.
  init() {
    names = []
    own = ""
    exempt = []
  }

  package init(ofNode place: Int, in zone: NameZone) {
    names = zone.names
    own = zone.names[place]
    let reverse: String = Endpoint.text(of: Endpoint.address(ofNode: place).byteSwapped)
    exempt = [own.lowercased(), "localhost", reverse + ".in-addr.arpa"]
    entries = zone.hostnames.map { Entry(hostname: $0, target: $0.node) }
  }

  package var hasFaults: Bool { !faults.isEmpty }

  package func begin(_ fault: NameFault) { faults.append((fault, [])) }

  package func end(_ fault: NameFault) {
    if let place = faults.firstIndex(where: { $0.fault == fault }) { faults.remove(at: place) }
  }

  /// Lets the hostname at a place of the zone point at a node.
  package func move(_ hostname: Int, to node: Int, entry: Int) {
    entries[hostname].movers.append(entry)
    entries[hostname].target = node
  }

  /// The node has lost power.
  package func forget() {
    for place in entries.indices { entries[place].kept = nil }
  }

  private func entry(named name: String) -> Int? { entries.firstIndex { $0.hostname.name == name } }

  private func placeOfFault(for name: String) -> Int? {
    exempt.contains(name) ? nil : faults.lastIndex { $0.fault.name ?? name == name }
  }

  /// Whether a fault covers a name in lower case.
  package func isFailing(_ name: String) -> Bool { placeOfFault(for: name) != nil }

  /// How a query fails, if it does; `wouldSucceed` says whether a name of a node or role has such a record.
  func failure(of name: String, asksAddress: Bool, wouldSucceed: Bool) -> NameFault.Failure? {
    let entry: Entry? = entry(named: name).map { entries[$0] }
    guard let place = placeOfFault(for: name), entry?.kept?.until ?? now <= now else { return nil }
    let failure: NameFault.Failure = faults[place].fault.failure
    guard wouldSucceed || entry != nil && asksAddress, !faults[place].reported.contains(name) else {
      return failure
    }
    faults[place].reported.append(name)
    let answer: String =
      switch failure {
      case .serverFailure: "SERVFAIL"
      case .unknownName: "NXDOMAIN"
      case .timeout: "no answer"
      }
    strikes.append(
      NetworkStrike(
        kind: .failedLookup, entry: faults[place].fault.entry,
        text: "\(own) looks up \(name), and gets \(answer)"))
    return failure
  }

  /// The node at which a hostname points for this one, and the whole seconds for which that stays so.
  func lookUp(_ name: String, asksAddress: Bool) -> (node: Int, seconds: Int)? {
    guard let place = entry(named: name) else { return nil }
    let entry: Entry = entries[place]
    let kept: (node: Int, moves: Int, until: Int64) =
      entry.kept.flatMap { $0.until > now ? $0 : nil }
      ?? (entry.target, entry.movers.count, now + entry.hostname.timeToLive)
    entries[place].kept = kept
    if asksAddress, kept.moves > entry.told {
      entries[place].told = kept.moves
      let text: String = "\(own) looks up \(name), and now gets the address of \(names[kept.node])"
      strikes.append(
        NetworkStrike(kind: .newAddress, entry: entry.movers[kept.moves - 1], text: text))
    }
    return (kept.node, Int((kept.until - now) / 1_000_000_000))
  }
}
