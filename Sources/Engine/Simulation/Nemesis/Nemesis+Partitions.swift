import Determinism
import ProtocolKit

/// How a nemesis keeps its minority from the majority.
extension Nemesis {
  private enum Separation {
    case split, oneWay, bridge, clog, pause
  }

  private enum Placement {
    case everywhere, anywhere, withMinority, withMajority
  }

  private var shapes: [String] { profile.entry(of: .cut)?.parameters.values["shapes"] ?? [] }

  private var canSplit: Bool { shapes.contains { $0 != "one-way" && $0 != "bridge" } }

  /// The faults that separate every server from every other; those that it may not separate join the last.
  func isolationOfAll(by draw: Draw) -> [Fault] {
    let clogs: Bool =
      profile.entry(of: .clog) != nil && (!canSplit || draw.purpose(53).happens(.percent(50)))
    guard clogs || canSplit else { return [] }
    let servers: [NodeID] = separable(by: clogs ? .clog : .cut)
    let rest: [NodeID] = cluster.servers.filter { !servers.contains($0) }
    return servers.indices.dropLast().map { place in
      let (group, others) = ([servers[place]], (servers[(place + 1)...] + rest).sorted())
      return clogs ? clog(group, from: others) : cut(group, from: others, shape: "split")
    }
  }

  /// The faults that separate the two sides, by a kind and a shape that the scenario has.
  func separation(by draw: Draw) -> [Fault] {
    let options: [(Separation, UInt64)] = [
      (.split, canSplit ? 8 : 0),
      (.oneWay, shapes.contains("one-way") ? 2 : 0),
      (.bridge, shapes.contains("bridge") && arena.count > 2 ? 1 : 0),
      (.clog, profile.entry(of: .clog) == nil ? 0 : 3),
      (.pause, profile.entry(of: .pause) == nil ? 0 : 1),
    ]
    guard let separation = choose(from: options, topic: 10, by: draw) else { return [] }
    guard separation != .pause else { return pauses(of: minority) }
    guard var (group, others) = sides(for: separation, by: draw) else { return [] }
    let isOneWay: Bool =
      separation == .oneWay || separation == .clog && draw.purpose(50).happens(.percent(40))
    if isOneWay, draw.purpose(51).happens(.percent(50)) { swap(&group, &others) }
    guard separation != .clog else { return [clog(group, from: others, isOneWay: isOneWay)] }
    let shape: String = isOneWay ? "one-way" : separation == .bridge ? "bridge" : "split"
    return [cut(group, from: others, shape: shape)]
  }

  private func cut(_ group: [NodeID], from others: [NodeID], shape: String) -> Fault {
    FaultKind.cut.fault(
      [("shape", .text(shape)), ("group", .nodes(group)), ("others", .nodes(others))], in: cluster)
  }

  func clog(_ group: [NodeID], from others: [NodeID], isOneWay: Bool = false) -> Fault {
    FaultKind.clog.fault(
      [("group", .nodes(group)), ("others", .nodes(others)), ("one_way", .flag(isOneWay))],
      in: cluster)
  }

  /// The servers that the scenario lets a partition or a clog separate.
  func separable(by kind: FaultKind) -> [NodeID] {
    let among: [NodeID]? = profile.entry(of: kind)?.parameters.values[optional: "among"]
    return among.map { arena.filter($0.contains) } ?? arena
  }

  /// Clients mostly reach both sides, so that they hear a deposed leader contradict its successor.
  private func sides(for separation: Separation, by draw: Draw) -> ([NodeID], [NodeID])? {
    let servers: [NodeID] = separable(by: separation == .clog ? .clog : .cut)
    var group: [NodeID] = servers.filter(minority.contains)
    var others: [NodeID] = servers.filter { !minority.contains($0) }
    if separation == .bridge, others.count > 1 {
      others.remove(at: Int(draw.purpose(52).below(UInt64(others.count))))
    }
    guard !group.isEmpty, !others.isEmpty else { return nil }
    let options: [(Placement, UInt64)] = [
      (.everywhere, 8), (.anywhere, 3), (.withMinority, 1), (.withMajority, 3),
    ]
    let placement: Placement? = choose(from: options, topic: 11, by: draw)
    // A server on neither side would make a bridge of every shape.
    for node in cluster.nodes(apartFrom: servers)
    where placement != .everywhere || cluster.isServer(node) {
      let coin: Bool = draw.purpose(1_024 + UInt64(node.index)).happens(.percent(50))
      let joinsMinority: Bool = placement == .withMinority || placement != .withMajority && coin
      if joinsMinority { group.append(node) } else { others.append(node) }
    }
    return (group.sorted(), others.sorted())
  }
}
