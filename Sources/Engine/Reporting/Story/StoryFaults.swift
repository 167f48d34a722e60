package import Determinism
package import Exploration
package import ProtocolKit
package import Simulation

/// The faults that play a part in a story, with names to refer to them.
package struct StoryFaults {
  /// A fault as it happened.
  package struct Member {
    package let entry: Int
    package let fault: Fault
    package let begins: Instant
    package fileprivate(set) var ends: Instant
    /// Its name in the story; empty while it has none.
    fileprivate(set) var name = ""
  }

  /// The most faults that a story names, unless more are blamed.
  static let most = 6

  /// All faults that began, in that order.
  package private(set) var members: [Member] = []

  package init(_ record: RunRecord) {
    for event in record.recorder.events {
      switch (event.kind, event.content) {
      case (.faultBegins, .fault(let fault, let entry, let lasts)):
        // A run may end before its faults do.
        let end = fault.kind.isPermanent ? record.world.endsAt : event.instant + lasts
        members.append(Member(entry: entry, fault: fault, begins: event.instant, ends: end))
      case (.faultEnds, .fault(let fault, let entry, _)) where !fault.kind.isPermanent:
        for index in members.indices where members[index].entry == entry {
          members[index].ends = event.instant
        }
      case (.heal, _):
        for index in members.indices where !members[index].fault.kind.isPermanent {
          members[index].ends = min(members[index].ends, event.instant)
        }
      default: break
      }
    }
  }

  /// The faults that have a name, in order of name.
  var named: [Member] {
    members.filter { !$0.name.isEmpty }.sorted {
      ($0.name.count, $0.name) < ($1.name.count, $1.name)
    }
  }

  /// Gives names to the faults that matter most.
  ///
  /// What is `blamed` always gets one. Then what may be `needed`, then restarts and what lost messages of the
  /// story; unless the needed are known, also what is among its events and what hit its nodes. Of equals the later.
  mutating func choose(
    within span: ClosedRange<Instant>, blamed: [Int], needed: [Int]?, restarts: [Int],
    inSlice: [Int], losses: [StoryLoss], nodes: [NodeID]
  ) {
    let ranked = members.indices.compactMap { index -> (rank: Int, index: Int)? in
      let member = members[index]
      if blamed.contains(member.entry) { return (-1, index) }
      guard member.begins <= span.upperBound, member.ends >= span.lowerBound else { return nil }
      if needed?.contains(member.entry) ?? false { return (0, index) }
      let isToBlame = losses.contains {
        member.isActive(at: $0.at) && member.fault.obstructs(from: $0.from, to: $0.to)
      }
      if isToBlame || restarts.contains(member.entry) { return (1, index) }
      guard needed == nil else { return nil }
      if inSlice.contains(member.entry) { return (2, index) }
      return member.fault.victims.contains(where: nodes.contains) ? (3, index) : nil
    }
    let chosen = ranked.sorted { ($0.rank, -$0.index) < ($1.rank, -$1.index) }
      .prefix(max(Self.most, blamed.count))
    for (number, index) in chosen.map(\.index).sorted().enumerated() {
      members[index].name = "F\(number + 1)"
    }
  }

  /// Names some entries in their order.
  package mutating func name(_ entries: [Int]) {
    for index in members.indices {
      let number: Int? = entries.firstIndex(of: members[index].entry)
      members[index].name = number.map { "F\($0 + 1)" } ?? ""
    }
  }

  /// Names every fault that overlaps a span, and the blamed ones: without a capture no cause can be traced.
  mutating func nameAll(within span: ClosedRange<Instant>, and blamed: [Int]) {
    let chosen: [Int] = members.indices.filter {
      blamed.contains(members[$0].entry)
        || members[$0].begins <= span.upperBound && members[$0].ends >= span.lowerBound
    }
    for (number, index) in chosen.enumerated() { members[index].name = "F\(number + 1)" }
  }

  /// The entries of the faults that take a node down between two events of its own: without them a
  /// reader cannot tell why it forgot something.
  func restarts(between events: [TraceEvent]) -> [Int] {
    members.filter { member in
      member.fault.isDowntime
        && member.fault.victims.contains { node in
          let own = events.filter { !$0.kind.isOfWorld && $0.node == node }.map(\.instant)
          return own.contains { $0 <= member.begins } && own.contains { $0 >= member.ends }
        }
    }.map(\.entry)
  }

  /// The names of the faults that keep messages from one node to another at an instant.
  package func names(from: NodeID, to: NodeID, at instant: Instant) -> [String] {
    named.filter { $0.isActive(at: instant) && $0.fault.obstructs(from: from, to: to) }
      .map(\.name)
  }

  /// The name of a fault, if it has one.
  package func name(ofEntry entry: Int) -> String? { named.first { $0.entry == entry }?.name }
}

extension StoryFaults.Member {
  /// Whether it lasts at an instant.
  package func isActive(at instant: Instant) -> Bool { begins <= instant && instant <= ends }

  /// The pairs of sender and recipient among some nodes whose messages it keeps.
  func obstructedPairs(among nodes: [NodeID]) -> [(from: NodeID, to: NodeID)] {
    nodes.flatMap { from in
      nodes.filter { fault.obstructs(from: from, to: $0) }.map { (from, $0) }
    }
  }
}
