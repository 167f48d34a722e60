import Determinism
import OrreryBase
import ProtocolKit
import Simulation

/// A field of a machine that an event changed.
package struct FieldChange: Hashable, Sendable {
  /// The number of the event.
  package let event: UInt64
  package let node: String
  /// Its path, such as `members[n3].status`.
  package let field: String
  /// Its values before and after; nil where a collection has no such element.
  package let old: String?
  package let new: String?
}

/// The latest states of a run's servers, in which to look up when a field changed.
struct FieldHistory {
  private typealias Path = [String]
  private typealias Version = (event: EventID, machine: any StateMachine)

  /// A server keeps between so many states and twice as many.
  private static let window: Int = 2_000
  /// How many parts of values one search may look at, since reflection takes microseconds for each.
  private static let budget: Int = 30_000
  /// A field with so many changes at one node is routine, such as a counter.
  private static let routine: Int = 8
  private static let mostCandidates: Int = 8
  private static let mostFields: Int = 2
  private static let mostNodes: Int = 5

  private var versions: [[Version]]

  init(nodeCount: Int) {
    versions = Array(repeating: [], count: nodeCount)
  }

  /// Keeps the machines that the last event of a recording world may have changed.
  mutating func look(at world: Simulator) {
    guard let event = world.recorder.events.last else { return }
    let isLocal = [.start, .deliver, .timer, .journalSynced].contains(event.kind)
    for node in world.configuration.cluster.servers where !isLocal || node == event.node {
      guard let machine = world.machine(of: node) else { continue }
      versions[node.denseIndex].append((event.id, machine))
      if versions[node.denseIndex].count > 2 * Self.window {
        versions[node.denseIndex].removeFirst(Self.window)
      }
    }
  }

  /// The last changes of the fields that a violation at a node involves, in the order of their events.
  ///
  /// Those are the fields that its text names and that its event changed; failing these, the fields in
  /// which the servers differ. The ones that change least often say most.
  func changes(involvedIn evidence: Evidence, at node: NodeID) -> [FieldChange] {
    let all = versions.indices.filter { !versions[$0].isEmpty }.map { NodeID($0) }
    let named = all.filter { evidence.detail.subjects.contains($0.subject) }
    let nodes = (all.filter { $0 == node } + named + all).withoutRepeats.prefix(Self.mostNodes)
    guard let first = nodes.first else { return [] }
    let stated = fields(namedIn: evidence.detail.text, of: first)
    var changed = evidence.isAtEnd ? [] : lastDifferences(at: first)
    if changed.isEmpty { changed = nodes.dropFirst().flatMap { differences(first, from: $0) } }
    let found = (stated + changed).withoutRepeats.prefix(Self.mostCandidates).map { path in
      (isStated: stated.contains(path), byNode: nodes.map { changes(of: path, at: $0) })
    }
    var ranked: [(rank: Int, byNode: [[FieldChange]])] = []
    for field in found where !field.byNode.joined().isEmpty {
      ranked.append((field.isStated ? 0 : field.byNode.map(\.count).max() ?? 0, field.byNode))
    }
    ranked.sort { $0.rank < $1.rank }
    let rare = ranked.filter { $0.rank < Self.routine }.prefix(Self.mostFields)
    var told: [FieldChange] = []
    for field in rare.isEmpty ? ranked.prefix(1) : rare {
      for (place, changes) in field.byNode.enumerated() {
        // At the node of the violation, the latest change is usually the violation's own.
        told += changes.prefix(place == 0 && !evidence.isAtEnd ? 2 : 1)
      }
    }
    return told.sorted { $0.event < $1.event }
  }

  private func fields(namedIn text: String, of node: NodeID) -> [Path] {
    let words = text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
    let parts = versions[node.denseIndex].last.flatMap { Reflected.parts(of: $0.machine) } ?? []
    return parts.filter { words.contains($0.name.dropFirst()) }.map { [$0.name] }
  }

  private func lastDifferences(at node: NodeID) -> [Path] {
    let last = Array(versions[node.denseIndex].suffix(2))
    return last.count < 2 ? [] : Self.differences(last[0].machine, from: last[1].machine, at: [])
  }

  private func differences(_ node: NodeID, from other: NodeID) -> [Path] {
    guard let own = versions[node.denseIndex].last, let others = versions[other.denseIndex].last
    else { return [] }
    return Self.differences(own.machine, from: others.machine, at: [])
  }

  /// The smallest parts in which two values differ; one that differs in many parts counts as a whole.
  private static func differences(_ one: Any?, from other: Any?, at path: Path) -> [Path] {
    guard one.map(Reflected.exactText) != other.map(Reflected.exactText) else { return [] }
    guard let own = one.flatMap(Reflected.parts), let others = other.flatMap(Reflected.parts) else {
      return [path]
    }
    var places = SortedMap<String, (own: Int?, other: Int?)>()
    for (place, part) in own.enumerated() { places[part.name] = (place, nil) }
    for (place, part) in others.enumerated() {
      places[part.name, default: (nil, nil)].other = place
    }
    let inner = places.flatMap { name, place in
      differences(
        place.own.map { own[$0].value }, from: place.other.map { others[$0].value },
        at: path + [name])
    }
    return inner.count > 3 && !path.isEmpty ? [path] : inner
  }

  /// The changes of a field at a node, the latest first, as far back as the budget reaches.
  private func changes(of path: Path, at node: NodeID) -> [FieldChange] {
    var found: [FieldChange] = []
    var later: (event: EventID, value: Any?, exact: String?)?
    var spent = 0
    for version in versions[node.denseIndex].reversed() {
      let value = path.reduce(version.machine as Any?) { value, name in
        let parts = value.flatMap(Reflected.parts) ?? []
        spent += parts.count
        return parts.first { $0.name == name }?.value
      }
      let exact = value.map(Reflected.exactText)
      spent += (exact?.utf8.count ?? 0) / 16
      if let later, later.exact != exact {
        found.append(
          FieldChange(
            event: later.event.number, node: node.description,
            field: String(path.joined().dropFirst()),
            old: value.map(Reflected.text), new: later.value.map(Reflected.text)))
      }
      guard found.count < Self.routine, spent < Self.budget else { break }
      later = (version.event, value, exact)
    }
    return found
  }
}
