import Determinism
import ProtocolKit

/// What a value keeps from those who look at its fields: found by reflection, for debug builds only.
///
/// A field that is not shown is in no digest: two runs that differ in it would count as the same.
struct HiddenFields: CustomStringConvertible {
  /// The numbers and texts that were not shown.
  var fields: [String] { hidden.map(\.value) }
  private var hidden: [(name: String, value: String)] = []
  private let type: String

  /// Compares what a value has with what it shows.
  init(of value: some Visitable) {
    var shown = ShownFields()
    shown.visit(value)
    Self.collect(value, named: "", besides: shown.texts, into: &hidden)
    for field in shown.fields {
      if let place = hidden.firstIndex(where: { $0.value == field }) { hidden.remove(at: place) }
    }
    type = "\(Swift.type(of: value))"
  }

  /// Whether nothing is hidden.
  var isEmpty: Bool { hidden.isEmpty }

  /// The first hidden field, why it matters and what to do.
  var description: String {
    let field = hidden.first.map { $0.name.isEmpty ? $0.value : "\($0.name) (\($0.value))" } ?? ""
    return
      "visitFields of \(type) skips the field \(field), so runs that differ in it get the same "
      + "digest; visit it, or delete visitFields and import OrreryKit to have every field visited"
  }

  /// The numbers and texts in a value, at any depth, but for the parts that were shown as one of some texts.
  private static func collect(
    _ value: Any, named name: String, besides texts: [String],
    into fields: inout [(name: String, value: String)]
  ) {
    switch value {
    case let number as any FixedWidthInteger: fields.append((name, "\(number)"))
    case let text as String: fields.append((name, "\"\(text)\""))
    case is any WireMessage where !texts.isEmpty && texts.contains(Reflected.exactText(of: value)):
      return
    default:
      for child in Mirror(reflecting: value).children {
        let label = child.label.flatMap { $0.hasPrefix(".") || $0 == "some" ? nil : $0 }
        let path = label.map { name.isEmpty ? $0 : "\(name).\($0)" } ?? name
        collect(child.value, named: path, besides: texts, into: &fields)
      }
    }
  }
}

/// Writes down what it is shown.
private struct ShownFields: FieldVisitor {
  var fields: [String] = []
  var texts: [String] = []

  mutating func visit(case number: UInt8) {}

  mutating func visit(_ number: UInt64) { fields.append("\(number)") }

  mutating func visit(signed number: Int64) { fields.append("\(number)") }

  mutating func visit(_ text: String) {
    fields.append("\"\(text)\"")
    texts.append(text)
  }
}
