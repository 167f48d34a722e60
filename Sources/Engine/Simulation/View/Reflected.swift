import Determinism
import ProtocolKit

/// Values of any type as reflection shows them, with sets and dictionaries in one order for all processes.
package enum Reflected {
  /// References can form cycles, so only so many are followed in a row.
  private static let mostReferences: Int = 3

  /// Every field of a value at any depth, so that values which differ have different texts.
  package static func exactText(of value: Any) -> String {
    text(of: value, isExact: true, references: 0)
  }

  /// A value for people: it and its parts describe themselves where they can.
  package static func text(of value: Any) -> String {
    text(of: value, isExact: false, references: 0)
  }

  /// The same without asking the value itself, for one whose description this is.
  package static func description(of value: Any) -> String {
    let mirror = Mirror(reflecting: value)
    guard mirror.children.isEmpty else {
      return composite(value, in: mirror) { text(of: $0) }
    }
    return caseName(of: value) ?? "\(type(of: value))"
  }

  /// The fields, elements or entries of a value, each as a path names it; nil if it has none of its own.
  ///
  /// A machine has the fields of the machines in it, and not its configuration.
  package static func parts(of value: Any) -> [(name: String, value: Any)]? {
    let mirror = Mirror(reflecting: value)
    switch mirror.displayStyle {
    case .optional: return mirror.children.first.flatMap { parts(of: $0.value) }
    case .collection: return mirror.children.enumerated().map { ("[\($0)]", $1.value) }
    case .dictionary:
      let entries = mirror.children.map { Array(Mirror(reflecting: $0.value).children) }
      return entries.map { (name: "[\(text(of: $0[0].value))]", value: $0[1].value) }
        .sorted { $0.name < $1.name }
    case .struct where value is any StateMachine:
      return mirror.fields.flatMap { child -> [(name: String, value: Any)] in
        if child.value is any StateMachine { return parts(of: child.value) ?? [] }
        return child.label == "configuration" ? [] : [(".\(child.label ?? "")", child.value)]
      }
    case .struct, .tuple:
      // One field with a description is a name or a number, and bytes are one value.
      let isAtom = mirror.children.count == 1 && value is any CustomStringConvertible
      guard !isAtom, !(value is any Collection<UInt8>) else { return nil }
      return mirror.fields.map { (".\(($0.label ?? "").drop { $0 == "." })", $0.value) }
    default: return nil
    }
  }

  private static func text(of value: Any, isExact: Bool, references: Int) -> String {
    let mirror = Mirror(reflecting: value)
    let depth = references + (mirror.displayStyle == .class ? 1 : 0)
    let inner = { (part: Any) in text(of: part, isExact: isExact, references: depth) }
    if mirror.displayStyle == .optional {
      return mirror.children.first.map { inner($0.value) } ?? "nil"
    }
    if let text = value as? String { return text.debugDescription }
    if [.collection, .set, .dictionary].contains(mirror.displayStyle) {
      return composite(value, in: mirror, inner: inner)
    }
    // The default description of a message comes back here, and would begin to count references anew.
    let mayCycle = mirror.displayStyle == .class && value is any WireMessage
    if !isExact, !mayCycle, value is any CustomStringConvertible { return "\(value)" }
    // The mirror of `Data` has its address, and not all of its bytes.
    if let bytes = value as? any Collection<UInt8> { return "\(Array(bytes))" }
    guard depth <= mostReferences, !(value is any _Pointer) else { return "\(type(of: value))" }
    guard mirror.displayStyle == .class || !mirror.children.isEmpty else {
      return caseName(of: value) ?? "\(value)"
    }
    return composite(value, in: mirror, inner: inner)
  }

  private static func composite(_ value: Any, in mirror: Mirror, inner: (Any) -> String) -> String {
    if mirror.displayStyle == .enum, let payload = mirror.children.first {
      let isTuple = Mirror(reflecting: payload.value).displayStyle == .tuple
      return (payload.label ?? "") + (isTuple ? inner(payload.value) : "(\(inner(payload.value)))")
    }
    let children = sequence(first: mirror, next: \.superclassMirror).flatMap(\.children)
    let parts: [String] = children.map { child in
      guard mirror.displayStyle != .dictionary else {
        return Mirror(reflecting: child.value).children.map { inner($0.value) }
          .joined(separator: ": ")
      }
      let label = child.label.flatMap { $0.hasPrefix(".") ? nil : "\($0): " } ?? ""
      return label + inner(child.value)
    }
    let isUnordered = mirror.displayStyle == .set || mirror.displayStyle == .dictionary
    let list = (isUnordered ? parts.sorted() : parts).joined(separator: ", ")
    if isUnordered || mirror.displayStyle == .collection { return "[\(list)]" }
    return mirror.displayStyle == .tuple ? "(\(list))" : "\(type(of: value))(\(list))"
  }

  private static func caseName(of value: Any) -> String? {
    enumCaseName(value).map { String(cString: $0) }
  }
}

extension Mirror {
  /// The children of a struct as it declares them: a `Boxed` property has its own name and value.
  var fields: [Child] {
    children.map { child in
      guard let label = child.label, label.hasPrefix("_"), let box = child.value as? any AnyBoxed
      else { return child }
      return (String(label.dropFirst()), box.content)
    }
  }
}

private protocol AnyBoxed {
  var content: Any { get }
}

extension Boxed: AnyBoxed {
  fileprivate var content: Any { wrappedValue }
}

/// The name of an enum's case, or nil for another value.
///
/// `Mirror` has no name for a case without a payload, and `print` would ask for its description. This
/// function of the runtime is the one that `print` falls back to.
@_silgen_name("swift_EnumCaseName")
private func enumCaseName<Value>(_ value: Value) -> UnsafePointer<CChar>?
