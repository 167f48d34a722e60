import Determinism
import Simulation
import Text

/// Faults knew servers and clients, but no roles and no groups.
extension LegacySpelling {
  /// `servers` becomes every role of the system, and `clients` the role of the clients.
  func withVictims(_ document: JSON5Value) -> JSON5Value {
    let roles = document[Self.rolesPath]?.children.map(\.step) ?? []
    let sections = [["faults"]] + FaultKind.allCases.map { ["faults", $0.rawValue] }
    return sections.reduce(document) { document, section in
      document.updating(section + ["victims"]) { victims in
        let name = { JSON5Value(.string($0), at: victims.span) }
        return switch victims.string {
        case "clients": name(ClusterShape.clientRole)
        case "servers" where roles.count == 1: name(roles[0])
        case "servers": JSON5Value(.array(roles.map(name)), at: victims.span)
        default: victims
        }
      }
    }
  }

  /// `max_down` counted all servers together, and by default allowed a minority of them.
  ///
  /// It now counts within each group, where a minority of one storage is none. So the old number is
  /// written out: every node that could be down before still can.
  func withMaxDown(_ document: JSON5Value) -> JSON5Value {
    let sizes = document.groupSizes
    guard sizes.count > 1, let largest = sizes.max() else { return document }
    let total = sizes.reduce(0, +)
    return ["faults", "assumes"].reduce(document) { document, name in
      document.updating([name]) { section in
        let given =
          section[["max_down"]] ?? JSON5Value(.integer(Int128((total - 1) / 2)), at: section.span)
        guard case .integer(let most) = given.kind, most <= total else { return section }
        return section.setting(
          "max_down", to: JSON5Value(.integer(min(most, Int128(largest))), at: given.span))
      }
    }
  }

  /// A list could name a node twice: that meant nothing in a set, and one more step in a sequence.
  func withDistinctNodes(_ document: JSON5Value) -> JSON5Value {
    let chaos = document[["phases", "chaos"]]?.duration
    return document.updatingElements(of: ["network", "links"]) {
      [$0.withoutRepeats(in: ["from", "to"])]
    }
    .updatingElements(of: ["faults", "script"]) { fault in
      Self.steps(of: fault, before: chaos)
        ?? [fault.withoutRepeats(in: ["group", "others", "nodes"])]
    }
  }

  /// A rolling restart or upgrade that repeats a node, as one entry for each step; nil for others.
  private static func steps(of fault: JSON5Value, before chaos: Nanoseconds?) -> [JSON5Value]? {
    guard ["rolling-restart", "rolling-upgrade"].contains(fault[["do"]]?.string),
      fault.withoutRepeats(in: ["nodes"]) != fault, let nodes = fault[["nodes"]]?.elements,
      var begins = fault[["at"]]?.duration, let chaos, begins < chaos,
      let down = fault[["for"]]?.duration
    else { return nil }
    let gap = max(fault[["gap"]]?.duration ?? .milliseconds(50), Nanoseconds(1))
    var steps: [JSON5Value] = []
    for node in nodes where begins < chaos {
      steps.append(
        fault.updating(["at"]) { JSON5Value(.string(DurationText.format(begins)), at: $0.span) }
          .updating(["nodes"]) { JSON5Value(.array([node]), at: $0.span) })
      // Bounded by the phase, so that no span in a file can overflow the sum.
      for span in [down, gap] { begins = begins + min(span, chaos - begins) }
    }
    return steps
  }
}

extension JSON5Value {
  fileprivate var duration: Nanoseconds? { string.flatMap { try? DurationText.parse($0) } }

  /// The document with each element of a list replaced by some.
  fileprivate func updatingElements(
    of path: [String], _ change: (JSON5Value) -> [JSON5Value]
  ) -> JSON5Value {
    updating(path) { list in
      list.elements.map { JSON5Value(.array($0.flatMap(change)), at: list.span) } ?? list
    }
  }

  /// The object with each name only once in the lists under some keys.
  fileprivate func withoutRepeats(in keys: [String]) -> JSON5Value {
    keys.reduce(self) { object, key in
      var seen: [Kind] = []
      return object.updatingElements(of: [key]) { name in
        defer { seen.append(name.kind) }
        return seen.contains(name.kind) ? [] : [name]
      }
    }
  }
}
