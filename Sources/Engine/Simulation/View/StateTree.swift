public import ProtocolKit

extension Simulator {
  /// The operator's view of a node; nil while it is down, or if none of its machines provides one.
  public func stateView(of node: NodeID) -> StateView? {
    machine(of: node).flatMap { StateTree.view(in: $0) }
  }

  /// The fields of a node's machine as the leaves of a tree, found by reflection; none while it is down.
  package func stateLeaves(of node: NodeID) -> [StateTree.Leaf] {
    machine(of: node).map { StateTree.leaves(of: $0) } ?? []
  }
}

/// Looks into machines by reflection, at a cost that does not grow with their state.
package enum StateTree {
  /// A value with the names of the fields that lead to it.
  package struct Leaf: Hashable, Sendable {
    package let path: [String]
    package let text: String
  }

  /// Values at this depth are written on one line.
  private static let deepest: Int = 4
  /// Of a collection only the last elements are listed, which change most.
  private static let mostElements: Int = 8
  /// After this many leaves, the rest of a field is written on one line each.
  private static let mostLeaves: Int = 48

  package static func view(in machine: Any) -> StateView? {
    if let provider = machine as? any StateViewProvider { return provider.stateView }
    for child in Mirror(reflecting: machine).fields {
      if let inner = child.value as? any StateMachine, let view = view(in: inner) { return view }
    }
    return nil
  }

  package static func leaves(of machine: Any) -> [Leaf] {
    Mirror(reflecting: machine).fields.flatMap { child -> [Leaf] in
      if let inner = child.value as? any StateMachine { return leaves(of: inner) }
      let name = child.label ?? ""
      guard !(type(of: child.value) is any AbsentMachine.Type),
        !["id", "configuration"].contains(name)
      else { return [] }
      var found: [Leaf] = []
      collect(child.value, at: [name], into: &found)
      return found
    }
  }

  private static func collect(_ value: Any, at path: [String], into leaves: inout [Leaf]) {
    let mirror = Mirror(reflecting: value)
    if mirror.displayStyle == .optional, let some = mirror.children.first {
      return collect(some.value, at: path, into: &leaves)
    }
    let isList = mirror.displayStyle == .collection
    let isRecord =
      mirror.displayStyle == .tuple
      || mirror.displayStyle == .struct
        && !(value is any CustomStringConvertible || value is NodeSet)
    guard path.count < deepest, leaves.count < mostLeaves, !mirror.children.isEmpty,
      isList || isRecord || mirror.displayStyle == .enum
    else {
      let text = ReflectedText.of(value)
      if !text.isEmpty { leaves.append(Leaf(path: path, text: text)) }
      return
    }
    if isList { return collect(elementsOf: mirror, at: path, into: &leaves) }
    // A wrapper around one value adds no level.
    let fields: [Mirror.Child] = mirror.fields
    if isRecord, fields.count == 1 { return collect(fields[0].value, at: path, into: &leaves) }
    for (place, child) in fields.enumerated() {
      collect(child.value, at: path + [child.label ?? "\(place)"], into: &leaves)
    }
  }

  private static func collect(
    elementsOf list: Mirror, at path: [String], into leaves: inout [Leaf]
  ) {
    let skipped = max(0, list.children.count - mostElements)
    if skipped > 0 { leaves.append(Leaf(path: path + ["not listed"], text: "\(skipped) earlier")) }
    for (place, child) in list.children.dropFirst(skipped).enumerated() {
      let parts = Array(Mirror(reflecting: child.value).children.prefix(3))
      if parts.map(\.label) == ["key", "value"] {
        collect(parts[1].value, at: path + [ReflectedText.of(parts[0].value)], into: &leaves)
      } else {
        collect(child.value, at: path + ["[\(skipped + place)]"], into: &leaves)
      }
    }
  }
}

/// The place of a role that a node does not play.
private protocol AbsentMachine {}

extension Optional: AbsentMachine where Wrapped: StateMachine {}
