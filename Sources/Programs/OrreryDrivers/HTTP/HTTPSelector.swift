import Histories
import OrreryBase
import Text

import struct OrreryPlatform.Data

/// Where a value lies in the body of a response, such as `$.kvs[0].value|base64`.
struct HTTPSelector: Sendable {
  enum Selection {
    case value(JSON)
    /// The body is JSON, and has nothing there.
    case missing
    /// The body has another form; the rest of a sentence about it.
    case misfit(String)
  }

  private enum Step: Sendable {
    case member(String)
    case element(Int)
    case each
  }

  private enum Filter: String, Sendable {
    case base64
    case lastNumber = "last-number"
  }

  private static let hint: String = #"such as "$.node.value", "$.items[*].id", "text" or "lines""#

  private let written: String
  /// `$`, `text` or `lines`.
  private let root: String
  private var steps: [Step] = []
  private var filters: [Filter] = []

  init(_ value: StrictValue) throws(ScenarioError) {
    let parts: [Substring] = try value.string()
      .split(separator: "|", omittingEmptySubsequences: false)
    (written, root) = (String(parts[0]), parts[0].hasPrefix("$") ? "$" : String(parts[0]))
    guard ["$", "text", "lines"].contains(root) else {
      throw value.failure("\(value.label) must be a JSON path, text or lines", hint: Self.hint)
    }
    var rest: Substring = parts[0].dropFirst(root.count)
    while !rest.isEmpty {
      guard let match = rest.prefixMatch(of: /\.([^.\[\]*]+)|\['([^']*)'\]|\[(\d{1,9})\]|\[\*\]/)
      else { throw value.failure("the path cannot be read from \"\(rest)\" on", hint: Self.hint) }
      let index: Step? = match.3.flatMap { Int($0) }.map(Step.element)
      steps.append((match.1 ?? match.2).map { Step.member(String($0)) } ?? index ?? .each)
      rest = rest[match.range.upperBound...]
    }
    for name in parts.dropFirst() {
      guard let filter = Filter(rawValue: String(name)) else {
        throw value.failure("unknown filter \"\(name)\"", hint: "one of base64, last-number")
      }
      filters.append(filter)
    }
  }

  /// Whether no longer body that it can read begins with this one: JSON closes its brackets and quotes.
  func showsEnd(of body: String) -> Bool {
    root == "$" && body.last { !$0.isWhitespace }?.isNumber == false
  }

  func select(in body: String) -> Selection {
    let found: JSON
    switch root {
    case "text": found = .text(body[...].trimmed)
    case "lines":
      let lines: [String] = body.split(whereSeparator: \.isNewline).map(\.trimmed)
      found = .list(lines.filter { !$0.isEmpty }.map(JSON.text))
    default:
      guard let json = try? JSON(parsing: body) else { return .misfit("is not JSON") }
      let selection: Selection = follow(steps[...], from: json)
      guard case .value(let value) = selection else { return selection }
      found = value
    }
    return converted(found).map(Selection.value) ?? .misfit("does not fit the filter of \(written)")
  }

  /// What a body lacks if the selection is `missing`, as the rest of a sentence about it.
  var lack: String { "has nothing at \(written)" }

  private func follow(_ steps: ArraySlice<Step>, from json: JSON) -> Selection {
    let next = { (json: JSON) -> Selection in follow(steps.dropFirst(), from: json) }
    switch steps.first {
    case nil: return .value(json)
    case .member(let name): return json[name].map(next) ?? .missing
    case .element(let place): return json.elements?.dropFirst(place).first.map(next) ?? .missing
    case .each:
      guard let all = json.elements ?? json.members?.map(\.value) else {
        return .misfit("has no list for \(written)")
      }
      var values: [JSON] = []
      for element in all {
        // A mistyped field must not pass for lost elements.
        guard case .value(let value) = next(element) else {
          return .misfit("has an element without \(written)")
        }
        values.append(value)
      }
      return .value(.list(values))
    }
  }

  /// Nil if the text is no Base64; some servers leave out the padding that `Data` requires.
  private static func decoding(base64 text: String) -> String? {
    let padded: String = text + String(repeating: "=", count: -text.utf8.count & 3)
    return Data(base64Encoded: padded).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Applies the filters to each text; one that spells an integer becomes that, since workloads write integers.
  private func converted(_ json: JSON) -> JSON? {
    if case .list(let elements) = json {
      let all: [JSON] = elements.compactMap(converted)
      return all.count == elements.count ? .list(all) : nil
    }
    guard var text = json.string else { return json }
    for filter in filters {
      let next: String? =
        filter == .base64
        ? Self.decoding(base64: text)
        : text.split { !("0"..."9").contains($0) }.last.map(String.init)
      guard let next else { return nil }
      text = next
    }
    return Int64(text).flatMap { "\($0)" == text ? JSON.integer($0) : nil } ?? .text(text)
  }
}
