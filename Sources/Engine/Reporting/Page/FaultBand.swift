import Determinism
import Exploration
import ProtocolKit
import Simulation

/// A fault as pictures draw it: from when to when, and on which nodes.
struct FaultBand: Encodable {
  /// What decides the colour.
  enum Kind: String, Encodable, CaseIterable {
    case network, down, paused, other

    var legend: String {
      switch self {
      case .network: "network fault"
      case .down: "node down"
      case .paused: "node paused"
      case .other: "other fault"
      }
    }
  }

  /// Its name in the story, if it has one.
  var name: String?
  let text: String
  /// Ever shorter labels for where the text does not fit; each keeps the names of the nodes.
  let labels: [String]
  let kind: Kind
  /// The nodes that it hits; of a partition, the smaller side.
  let lanes: [Int]
  /// Its first event, and its last unless it outlasts the run.
  let from: UInt64
  private(set) var to: UInt64?
  /// In microseconds.
  let begins: UInt64
  private(set) var ends: UInt64

  /// All faults of a run in the order in which they began, those that a mark set off included.
  static func all(in record: RunRecord, story: Story?) -> [FaultBand] {
    let nodes = record.world.cluster.roles.flatMap(\.nodes)
    let end = record.recorder.events.last?.instant.microseconds ?? 0
    var bands: [FaultBand] = []
    var open: [(key: String, place: Int)] = []
    for event in record.recorder.events {
      let ended = event.kind == .heal ? open : open.filter { $0.key == event.endedFault }
      for (_, place) in ended {
        (bands[place].to, bands[place].ends) = (event.id.number, event.instant.microseconds)
      }
      open.removeAll { bands[$0.place].to != nil }
      for begun in event.begunFaults(among: nodes) {
        if let key = begun.key { open.append((key, bands.count)) }
        let name: String? = story?.faults.first { $0.entry == event.entry }?.name
        bands.append(
          FaultBand(
            name: name, text: begun.text, labels: event.labels(of: begun, named: name),
            kind: begun.kind, lanes: begun.nodes.map(\.denseIndex), from: event.id.number,
            begins: event.instant.microseconds, ends: end))
      }
    }
    return bands
  }
}

extension TraceEvent {
  /// A permanent fault has no key, since nothing ends it.
  fileprivate typealias Begun = (key: String?, text: String, kind: FaultBand.Kind, nodes: [NodeID])

  fileprivate func labels(of begun: Begun, named name: String?) -> [String] {
    var (noun, nodes): (String, [NodeID]) = (begun.kind == .down ? "crash" : "pause", begun.nodes)
    if case .fault(let fault, _, _) = content {
      (noun, nodes) = (fault.kind.rawValue, nodes.isEmpty ? fault.victims : nodes)
    }
    let place: String? = nodes.isEmpty ? nil : nodes.map(\.description).joined(separator: " ")
    let parts: [[String?]] = [[name, noun, place], [name, place], [place]]
    return parts.map { $0.compactMap(\.self).joined(separator: " ") }.filter { !$0.isEmpty }
  }

  /// The key of the fault that ends here.
  fileprivate var endedFault: String? {
    switch kind {
    case .faultEnds: entry.map { "fault \($0)" }
    case .aimedRestart: "down \(node)"
    case .pauseEnds: "paused \(node)"
    default: nil
    }
  }

  fileprivate func begunFaults(among nodes: [NodeID]) -> [Begun] {
    var begun: [Begun] = []
    if kind == .aimedCrash { begun.append(("down \(node)", "crash \(node)", .down, [node])) }
    for case .stops(let node, let mark) in details {
      begun.append(("paused \(node)", "pause \(node) after \(mark)", .paused, [node]))
    }
    guard kind == .faultBegins, case .fault(let fault, let entry, _) = content else { return begun }
    // A fault that waits for a mark hits nothing yet.
    if fault.kind.isAimed { return begun + [("fault \(entry)", "\(fault)", .other, [])] }
    if fault.kind.isPermanent { return begun + [(nil, "\(fault)", .down, fault.victims)] }
    let cuts = nodes.map { node in
      nodes.count { fault.obstructs(from: node, to: $0) || fault.obstructs(from: $0, to: node) }
    }
    let most = cuts.max() ?? 0
    let side = zip(nodes, cuts).filter { $0.1 == most }.map(\.0)
    let kind: FaultBand.Kind =
      fault.isDowntime ? .down : fault.isPause ? .paused : most > 0 ? .network : .other
    let hit = kind == .network && side.count < nodes.count ? side : fault.victims
    return begun + [("fault \(entry)", "\(fault)", kind, hit)]
  }
}

extension Instant {
  /// The time as pages count it.
  var microseconds: UInt64 { (nanosecondsSinceStart + 500) / 1_000 }
}
