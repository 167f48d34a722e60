import Determinism
public import ProtocolKit

/// A part of what a machine remembers, for somebody who looks at it.
public struct StateField: Hashable, Sendable {
  /// The name that the protocol gives it.
  public let name: String
  /// Its value, in words.
  public let text: String

  /// Creates a field.
  public init(name: String, text: String) {
    (self.name, self.text) = (name, text)
  }
}

extension Simulator {
  /// What the machine of a node remembers, in the order in which the protocol declares it.
  ///
  /// Empty while the node is down. It is found by reflection, which takes microseconds for each field.
  public func state(of node: NodeID) -> [StateField] {
    machine(of: node).map(StateField.fields) ?? []
  }
}

extension StateField {
  /// The fields of a machine; machines inside it, such as the role of a node, are opened.
  fileprivate static func fields(of machine: any StateMachine) -> [StateField] {
    Mirror(reflecting: machine).fields.flatMap { child -> [StateField] in
      guard let value = unwrapped(child.value) else {
        // The roles that a node does not play have nothing to say.
        let isRole = type(of: child.value) is any OptionalMachine.Type
        return isRole ? [] : [StateField(name: child.label ?? "", text: "none")]
      }
      if let inner = value as? any StateMachine { return fields(of: inner) }
      let text = ReflectedText.of(value)
      // What a machine is told never changes, and its sinks are empty between events.
      return text.isEmpty || child.label == "configuration"
        ? [] : [StateField(name: child.label ?? "", text: text)]
    }
  }

  private static func unwrapped(_ value: Any) -> Any? {
    let mirror = Mirror(reflecting: value)
    return mirror.displayStyle == .optional ? mirror.children.first?.value : value
  }
}

/// Tells places where there may be a machine from places where there may be something else.
private protocol OptionalMachine {}

extension Optional: OptionalMachine where Wrapped: StateMachine {}

/// Any value in words, as short as they can be.
enum ReflectedText {
  /// The most elements of a collection that are shown: the last ones, which change most.
  private static let mostElements = 4

  /// A value in words; nothing for a value without content.
  static func of(_ value: Any) -> String {
    // Its only field is a bit mask.
    if let nodes = value as? NodeSet { return nodes.count == 0 ? "none" : "{\(nodes.inWords)}" }
    let mirror = Mirror(reflecting: value)
    switch mirror.displayStyle {
    case .optional: return mirror.children.first.map { of($0.value) } ?? "none"
    case .collection, .set, .dictionary: return list(mirror)
    case .tuple: return mirror.children.map { of($0.value) }.joined(separator: ": ")
    case .enum where mirror.children.isEmpty: return "\(value)"
    case .enum: return mirror.children.map(choice).joined()
    case _ where value is any CustomStringConvertible: return "\(value)"
    default: return fields(mirror)
    }
  }

  /// A case that comes with something.
  private static func choice(_ child: Mirror.Child) -> String {
    let text = of(child.value)
    return "\(child.label ?? "")\(text.isEmpty || text.hasPrefix("(") ? text : "(\(text))")"
  }

  /// The fields of a value; one alone goes without its name, as it is the value in all but type.
  private static func fields(_ mirror: Mirror) -> String {
    let fields = mirror.fields.map { (name: $0.label ?? "", text: of($0.value)) }
    guard fields.count > 1 else { return fields.first?.text ?? "" }
    return "(\(fields.map { "\($0.name) \($0.text)" }.joined(separator: ", ")))"
  }

  private static func list(_ mirror: Mirror) -> String {
    var elements = mirror.children.suffix(mostElements).map { of($0.value) }
    // Hash tables have another order in every process.
    if mirror.displayStyle != .collection {
      elements = mirror.children.map { of($0.value) }.sorted()
    }
    let rest = Int(mirror.children.count) - elements.count
    return "[\(rest > 0 ? "\(rest) more, " : "")\(elements.joined(separator: ", "))]"
  }
}
