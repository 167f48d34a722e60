import Determinism
import Text

/// A setting as its product writes it, with the place where it was given.
struct ProductValue: Sendable {
  /// The name, in the product's spelling.
  let name: String
  /// The value without its quotes.
  let text: String
  /// The value's place, always with its origin; for a default, the key of the product's section.
  let span: SourceSpan
  /// Whether the user left it to the product.
  var isDefault: Bool = false
  /// Whether the command line gave it.
  var isOverride: Bool = false
  /// The name in its file, if that is another: `KAFKA_NUM_PARTITIONS`, or `spring.kafka.producer.acks`.
  var writtenName: String?
  /// The lines of its text, where that may hold a command line or other settings.
  var lines: [SettingsLine] = []

  var nameAsWritten: String { writtenName ?? name }

  /// Where it was given, as `file:line`.
  var place: String { "\(span.origin?.file ?? ""):\(span.start.line)" }

  /// An error that underlines the value.
  func failure(_ complaint: String, hint: String? = nil) -> ScenarioError {
    let hasComment: Bool = text.contains(" #") && span.origin?.file.hasSuffix(".properties") == true
    return ScenarioError(
      in: SourceText("", file: ""), at: span, "\(name) \(complaint)",
      hint: hasComment ? "in a properties file, a comment needs a line of its own" : hint)
  }

  /// The same place with another name, and another text if one is given.
  func renamed(_ name: String, meaning: String? = nil) -> ProductValue {
    ProductValue(
      name: name, text: meaning ?? text, span: span, writtenName: writtenName, lines: lines)
  }

  /// The same under its product's name; warnings keep the one that the user wrote.
  func translated(_ name: String, meaning: String? = nil) -> ProductValue {
    var value: ProductValue = renamed(name, meaning: meaning)
    value.writtenName = nameAsWritten
    return value
  }

  func integer() throws(ScenarioError) -> Int64 {
    guard let number = Int64(text) else {
      throw failure("must be a whole number").expecting(.value(.integer(0...1_000)))
    }
    return number
  }

  /// Accepts the spellings of Java, YAML and PostgreSQL.
  func flag() throws(ScenarioError) -> Bool {
    if ["true", "on", "yes", "1"].contains(text.lowercased()) { return true }
    if ["false", "off", "no", "0"].contains(text.lowercased()) { return false }
    throw failure("must be true or false").expecting(.value(.flag))
  }

  /// What one of the product's words means; capitals do not count.
  func choice<Meaning>(_ meanings: KeyValuePairs<String, Meaning>) throws(ScenarioError) -> Meaning
  {
    if let found = meanings.first(where: { $0.key.lowercased() == text.lowercased() }) {
      return found.value
    }
    let words: [String] = meanings.map(\.key)
    throw failure(
      "cannot be \"\(text)\"",
      hint: Suggestion.hint(for: text, among: words) ?? "one of \(words.joined(separator: ", "))"
    ).expecting(.value(.choice(words)))
  }

  /// A span such as `30s`, `1 min` or `7d`, or a bare number of the setting's own unit.
  func duration(unit: Nanoseconds) throws(ScenarioError) -> Nanoseconds {
    let digits: Substring = text.prefix { $0.isASCII && $0.isNumber }
    let suffix: String = text.dropFirst(digits.count).drop { $0 == " " }.lowercased()
    let size: Int64? = suffix.isEmpty ? unit.count : Self.units.first { $0.0.contains(suffix) }?.1
    guard let size, !digits.isEmpty else {
      throw failure("must be a whole number of \(DurationText.describe(unit)), or have a unit")
        .expecting(.value(.duration))
    }
    // Products write "never" as the largest integer; no run lasts as long as the limit.
    let limit: Int64 = DurationText.longestVirtual.count
    guard let count = Int64(digits), count <= limit / size else { return Nanoseconds(limit) }
    return Nanoseconds(count * size)
  }

  private static let units: [([String], Int64)] = [
    (["us"], 1_000), (["ms", "milli", "millis", "millisecond", "milliseconds"], 1_000_000),
    (["s", "sec", "secs", "second", "seconds"], 1_000_000_000),
    (["m", "min", "minute", "minutes"], 60_000_000_000),
    (["h", "hour", "hours"], 3_600_000_000_000), (["d", "day", "days"], 86_400_000_000_000),
  ]
}
