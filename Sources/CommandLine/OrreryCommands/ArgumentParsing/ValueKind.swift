import Text
import Determinism
import Exploration
import Scenarios

/// What the text of an argument has to be.
enum ValueKind: Sendable {
  case text
  /// A word of a command, which may be empty.
  case argument
  case integer(ClosedRange<Int>)
  /// A bound of an exhaustive search: a small number, or `any`.
  case bound
  case seed
  case seedRange
  case hexadecimal
  case duration
  case size
  case choice([String])
  /// One of these words, or several with commas between them.
  case several([String])
  /// Any text; shells complete these words.
  case word(suggesting: [String])
  /// The name of a scenario, or its file.
  case scenario
  case runReference
  case part

  /// The only texts that will do, or nothing if that cannot be listed.
  var choices: [String] {
    switch self {
    case .choice(let names), .several(let names): names
    default: []
    }
  }

  /// Refuses a word that is none of some names, and offers the likeliest of them.
  private static func require(_ word: String, among names: [String]) throws(MalformedText) {
    guard !names.contains(word) else { return }
    let longer = word.count < 3 ? [] : names.filter { $0.hasPrefix(word) }
    let completion = longer.count == 1 ? "did you mean \"\(longer[0])\"?" : nil
    throw MalformedText(
      "cannot be \"\(word)\"",
      hint: Suggestion.hint(for: word, among: names) ?? completion
        ?? "one of \((longer.isEmpty ? names : longer).joined(separator: ", "))")
  }

  /// The value that a text stands for.
  func parse(_ text: String) throws(MalformedText) -> ParsedValue {
    let isFinding: Bool =
      text.count == 10 && text.hasPrefix("F-") && text.dropFirst(2).allSatisfy(\.isHexDigit)
    switch self {
    case .scenario where isFinding, .runReference where isFinding: return .finding(text)
    case .argument: return .text(text)
    case .text, .scenario, .word:
      guard !text.isEmpty else { throw MalformedText("must not be empty") }
      return .text(text)
    case .integer(let range): return .integer(try Self.integer(text, in: range))
    case .bound: return .integer(text == "any" ? .max : try Self.integer(text, in: 0...63))
    case .seed: return .unsigned(try SeedText.parse(text))
    case .seedRange: return .seedRange(try SeedText.parseRange(text))
    case .hexadecimal: return .unsigned(try SeedText.parseHexadecimal(text))
    case .duration:
      let duration = try DurationText.parse(text)
      guard duration > .zero else { throw MalformedText("must be longer than zero") }
      return .duration(duration)
    case .size: return .integer(try Self.bytes(text))
    case .choice(let names):
      try Self.require(text, among: names)
      return .text(text)
    case .several(let names):
      for word in text.split(separator: ",", omittingEmptySubsequences: false) {
        try Self.require(String(word), among: names)
      }
      return .text(text)
    case .part: return .part(try CampaignPart(text))
    case .runReference:
      // Without a seed it is a scenario for --seed, or the file of a capsule, which keeps its own.
      return text.contains("@") ? .runReference(try RunReference(text)) : .text(text)
    }
  }

  /// A number of bytes, with a binary unit.
  private static func bytes(_ text: String) throws(MalformedText) -> Int {
    for (unit, shift) in [("KiB", 10), ("MiB", 20), ("GiB", 30)] where text.hasSuffix(unit) {
      guard let count = Int(text.dropLast(unit.count)), (1...1 << (40 - shift)).contains(count)
      else { break }
      return count << shift
    }
    throw MalformedText("must be a size such as 512MiB or 2GiB, not \"\(text)\"")
  }

  private static func integer(
    _ text: String, in range: ClosedRange<Int>
  ) throws(MalformedText) -> Int {
    guard let number = Int(text) else {
      throw MalformedText("must be a whole number, not \"\(text)\"")
    }
    guard range.contains(number) else {
      throw range.upperBound == .max
        ? MalformedText("must be at least \(range.lowerBound)")
        : MalformedText("must lie between \(range.lowerBound) and \(range.upperBound)")
    }
    return number
  }
}

/// The value of an argument once its text has been understood.
enum ParsedValue: Equatable, Sendable {
  case text(String)
  case integer(Int)
  case unsigned(UInt64)
  case seedRange(ClosedRange<UInt64>)
  case duration(Nanoseconds)
  case runReference(RunReference)
  /// The signature of something that a campaign found.
  case finding(String)
  case part(CampaignPart)
}

extension CampaignPart {
  /// Reads a part such as `3/16`.
  fileprivate init(_ text: String) throws(MalformedText) {
    let numbers = text.split(separator: "/", omittingEmptySubsequences: false).map { UInt64($0) }
    guard numbers.count == 2, let number = numbers[0], let count = numbers[1],
      count <= Self.most
    else {
      throw MalformedText("must be a part, not \"\(text)\"", hint: "such as 3/16")
    }
    guard number >= 1, number <= count else {
      throw MalformedText("must lie between 1/\(count) and \(count)/\(count)")
    }
    self.init(number, of: count)
  }
}
