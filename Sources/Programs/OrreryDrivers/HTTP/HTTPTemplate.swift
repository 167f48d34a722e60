import Histories
import Text

import struct OrreryPlatform.Data

/// A part of a request with places such as `${key}`, each escaped for where it stands.
struct HTTPTemplate: Sendable {
  enum Escape: Sendable {
    case plain, url
    /// Between the quotes of a JSON string.
    case quoted
    /// In place of a whole JSON string, so that a number stays one.
    case json
  }

  private enum Filter: String, CaseIterable, Sendable {
    case text, base64
  }

  private enum Piece: Sendable {
    case literal(String)
    case field(String, filter: Filter?, escape: Escape)
  }

  private var pieces: [Piece] = []

  init(literal text: String) {
    pieces = [.literal(text)]
  }

  /// Reads a string that may use some fields; `literally` prepares the text between them.
  init(
    _ value: StrictValue, with fields: [String], escaping escape: Escape,
    literally prepare: (String) -> String = { $0 }
  ) throws(ScenarioError) {
    var rest: Substring = try value.string()[...]
    while let mark = rest.firstRange(of: "${") {
      let before: Substring = rest[..<mark.lowerBound]
      rest = rest[mark.upperBound...]
      guard before.last != "$" else {
        pieces.append(.literal(prepare(before + "{")))
        continue
      }
      guard let end = rest.firstIndex(of: "}") else {
        throw value.failure("\(value.label) has a ${ without a }", hint: "write $${ for that text")
      }
      if !before.isEmpty { pieces.append(.literal(prepare(String(before)))) }
      pieces.append(try Self.field(rest[..<end], among: fields, escaping: escape, in: value))
      rest = rest[end...].dropFirst()
    }
    if !rest.isEmpty { pieces.append(.literal(prepare(String(rest)))) }
  }

  private static func field(
    _ text: Substring, among fields: [String], escaping escape: Escape, in value: StrictValue
  ) throws(ScenarioError) -> Piece {
    let parts: [String] = text.split(separator: "|", maxSplits: 1, omittingEmptySubsequences: false)
      .map(String.init)
    guard fields.contains(parts[0]) else {
      throw value.failure(
        "this request has no field \"\(parts[0])\"",
        hint: "it has \(fields.joined(separator: ", "))")
    }
    let filter: Filter? = parts.last.flatMap(Filter.init)
    guard parts.count == 1 || filter != nil else {
      throw value.failure("unknown filter \"\(parts[1])\"", hint: "one of text, base64")
    }
    return .field(parts[0], filter: parts.count == 1 ? nil : filter, escape: escape)
  }

  /// Reads any value as the template of a JSON text.
  init(json value: StrictValue, with fields: [String]) throws(ScenarioError) {
    switch value.value.kind {
    case .null: self.init(literal: "null")
    case .boolean(let flag): self.init(literal: "\(flag)")
    case .integer(let number): self.init(literal: "\(number)")
    case .decimal(let text):
      guard text.wholeMatch(of: /-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?/) != nil else {
        throw value.failure("JSON has no number \(text)", hint: "write it like 0.5")
      }
      self.init(literal: text)
    case .string:
      try self.init(value, with: fields, escaping: .quoted, literally: Self.quoted)
      guard pieces.count == 1, case .field(let name, let filter, _) = pieces[0] else {
        pieces = [.literal("\"")] + pieces + [.literal("\"")]
        return
      }
      pieces = [.field(name, filter: filter, escape: .json)]
    case .array:
      let elements: [Self] = try value.list { (element) throws(ScenarioError) in
        try Self(json: element, with: fields)
      }
      self.init(joining: elements, by: ",", between: ("[", "]"))
    case .object:
      let members: [Self] = try value.members { (key, member) throws(ScenarioError) in
        try Self(json: member, with: fields).after("\"\(Self.quoted(key))\":")
      }
      self.init(joining: members, by: ",", between: ("{", "}"))
    }
  }

  /// Reads an object as the template of a URL-encoded form.
  init(form value: StrictValue, with fields: [String]) throws(ScenarioError) {
    let members: [Self] = try value.members { (key, member) throws(ScenarioError) in
      try Self(member, with: fields, escaping: .url) { Self.percentEncoded($0) }
        .after(Self.percentEncoded(key) + "=")
    }
    self.init(joining: members, by: "&", between: ("", ""))
  }

  private init(joining parts: [Self], by separator: String, between ends: (String, String)) {
    let inner = parts.map(\.pieces).joined(separator: [Piece.literal(separator)])
    pieces = [.literal(ends.0)] + Array(inner) + [.literal(ends.1)]
  }

  private func after(_ text: String) -> Self {
    var template: Self = self
    template.pieces.insert(.literal(text), at: 0)
    return template
  }

  var hasFiller: Bool {
    pieces.contains {
      if case .field(let name, _, _) = $0 { HTTPFiller.fields.contains(name) } else { false }
    }
  }

  /// The text for the fields of an object.
  func filled(from fields: JSON) -> String {
    pieces.map { piece -> String in
      switch piece {
      case .literal(let text): text
      case .field(let name, let filter, let escape) where HTTPFiller.fields.contains(name):
        // Escaping a megabyte is slow, and would change nothing.
        Self.text(
          of: .text(HTTPFiller.text(for: name, of: fields)), through: filter,
          escaping: escape == .json || filter == .base64 ? escape : .plain)
      case .field(let name, let filter, let escape):
        Self.text(of: fields[name] ?? .null, through: filter, escaping: escape)
      }
    }.joined()
  }

  private static func text(of field: JSON, through filter: Filter?, escaping escape: Escape)
    -> String
  {
    var text: String = field.string ?? field.line
    if filter == .base64 { text = Data(text.utf8).base64EncodedString() }
    return switch escape {
    case .plain: text
    case .url: percentEncoded(text)
    case .quoted: quoted(text)
    case .json: filter == nil ? field.line : JSON.text(text).line
    }
  }

  private static func quoted(_ text: String) -> String {
    String(decoding: JSON.text(text).line.utf8.dropFirst().dropLast(), as: UTF8.self)
  }

  /// Escapes all but the unreserved characters of RFC 3986, and some others.
  static func percentEncoded(_ text: String, keeping others: String = "") -> String {
    text.utf8.map { byte -> String in
      let character: Character = Character(Unicode.Scalar(byte))
      let isKept: Bool =
        character.isASCII && (character.isLetter || character.isNumber)
        || "-._~\(others)".contains(character)
      return isKept
        ? String(character) : "%\(byte < 16 ? "0" : "")\(String(byte, radix: 16, uppercase: true))"
    }.joined()
  }
}

extension StrictValue {
  /// The members of an object whose keys are free, each decoded in the same way.
  func members<Member>(_ decode: (String, StrictValue) throws(ScenarioError) -> Member)
    throws(ScenarioError) -> [Member]
  {
    try object { (section) throws(ScenarioError) in
      var members: [Member] = []
      for key in section.keys { members.append(try decode(key, section.required(key))) }
      return members
    }
  }
}
