import Foundation
import Testing

/// As much of JSON Schema (2020-12) as orrery's own uses.
package struct JSONSchema {
  private let root: [String: Any]

  /// The schema of what orrery prints.
  package init() throws {
    let file = Workbench.repository.appending(path: "docs/output.schema.json")
    root = try #require(
      try JSONSerialization.jsonObject(with: try Data(contentsOf: file)) as? [String: Any])
  }

  /// Expects the lines of an output to be as the schema says.
  package static func expectValid(_ lines: [Substring], from command: String) throws {
    let schema = try JSONSchema()
    for line in lines {
      let value = try JSONSerialization.jsonObject(with: Data(line.utf8))
      #expect(schema.complaint(about: value) == nil, "\(command): \(line.prefix(200))")
    }
  }

  /// What is wrong with a document, nil if nothing is.
  package func complaint(about value: Any) -> String? { complaint(about: value, root) }

  private func complaint(about value: Any, _ schema: [String: Any]) -> String? {
    if let reference = schema["$ref"] as? String {
      let name = reference.split(separator: "/").last.map(String.init) ?? ""
      let definitions = root["$defs"] as? [String: [String: Any]] ?? [:]
      guard let definition = definitions[name] else { return "there is no \(reference)" }
      return complaint(about: value, definition)
    }
    if let choices = schema["anyOf"] as? [[String: Any]] {
      let complaints = choices.compactMap { complaint(about: value, $0) }
      if complaints.count == choices.count { return complaints.joined(separator: "; ") }
    }
    if let constant = schema["const"] as? String, value as? String != constant {
      return "\(value) is not \(constant)"
    }
    if let words = schema["enum"] as? [String], !words.contains(value as? String ?? "") {
      return "\(value) is none of \(words)"
    }
    if let pattern = schema["pattern"] as? String, let text = value as? String,
      text.range(of: pattern, options: .regularExpression) == nil
    {
      return "\(text) does not match \(pattern)"
    }
    let types = schema["type"] as? [String] ?? (schema["type"] as? String).map { [$0] } ?? []
    if !types.isEmpty, !types.contains(where: { isOf($0, value) }) {
      return "\(value) is no \(types)"
    }
    if let items = schema["items"] as? [String: Any], let elements = value as? [Any] {
      return elements.lazy.compactMap { complaint(about: $0, items) }.first
    }
    return (value as? [String: Any]).flatMap { complaint(aboutObject: $0, schema) }
  }

  private func complaint(aboutObject object: [String: Any], _ schema: [String: Any]) -> String? {
    let properties = schema["properties"] as? [String: [String: Any]] ?? [:]
    for name in schema["required"] as? [String] ?? [] where object[name] == nil {
      return "\(name) is missing"
    }
    for (name, value) in object {
      let others = schema["additionalProperties"]
      if let property = properties[name] ?? others as? [String: Any] {
        if let complaint = complaint(about: value, property) { return "\(name): \(complaint)" }
      } else if others as? Bool == false {
        return "\(name) is not known"
      }
    }
    return nil
  }

  private func isOf(_ type: String, _ value: Any) -> Bool {
    switch type {
    case "object": value is [String: Any]
    case "array": value is [Any]
    case "string": value is String
    case "null": value is NSNull
    case "boolean": value is Bool
    case "integer": (value as? NSNumber).map { $0.doubleValue.rounded() == $0.doubleValue } ?? false
    default: value is NSNumber
    }
  }
}
