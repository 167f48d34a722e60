import Determinism
import OrreryUserFiles
package import Text

/// A name and a value read from a configuration file or command line, such as Kafka's `acks=1`, with its position for
/// error messages.
package struct ProductValue: Sendable {
  /// The setting's name as the configured software spells it, such as Kafka's `num.partitions`.
  package let name: String
  /// The value without its quotes.
  package let text: String
  /// The file, line and column of the value; for a default, where the scenario file names the software, as in
  /// `settings: { kafka: … }`.
  package let span: SourceSpan
  /// Whether the user left the setting unset, so that this is the default of the real software, such as Kafka.
  package var isDefault: Bool = false
  /// Whether the value comes from a `name=value` argument on Orrery's command line, and not from a file.
  var isOverride: Bool = false
  /// The name that the user wrote, if it differs from `name`, such as `KAFKA_NUM_PARTITIONS` or
  /// `spring.kafka.producer.acks`.
  var writtenName: String?
  /// The lines of the file that the value spans, kept so that an error can point at one word of a value such as a
  /// command line.
  var lines: [SettingsLine] = []

  var nameAsWritten: String { writtenName ?? name }

  /// The value's position as `file:line`.
  package var location: String { "\(span.origin?.file ?? ""):\(span.start.line)" }

  /// Makes an error that begins with the setting's name and underlines its value.
  package func failure(_ complaint: String, hint: String? = nil) -> ScenarioError {
    let hasComment: Bool = text.contains(" #") && span.origin?.file.hasSuffix(".properties") == true
    return ScenarioError(
      in: SourceText("", file: ""), at: span, "\(name) \(complaint)",
      hint: hasComment ? "in a properties file, a comment needs a line of its own" : hint)
  }

  /// Returns a copy at the same position with another name, and with `meaning` as its text if that is given.
  func renamed(_ name: String, meaning: String? = nil) -> ProductValue {
    ProductValue(
      name: name, text: meaning ?? text, span: span, writtenName: writtenName, lines: lines)
  }

  /// Returns a copy under the software's own name for the setting, such as `num.partitions` for `KAFKA_NUM_PARTITIONS`.
  ///
  /// The name that the user wrote is kept for warnings. `meaning`, if given, replaces the text.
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

  /// Parses the value as a boolean, in any spelling of Java, YAML or PostgreSQL.
  func flag() throws(ScenarioError) -> Bool {
    if ["true", "on", "yes", "1"].contains(text.lowercased()) { return true }
    if ["false", "off", "no", "0"].contains(text.lowercased()) { return false }
    throw failure("must be true or false").expecting(.value(.flag))
  }

  /// Returns what a table of accepted words, such as `["all": true, "1": false]`, has for this value, ignoring case;
  /// any other word is an error.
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

  /// Parses the value as a duration such as `30s`, `1 min` or `7d`; a bare number counts in `unit`.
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

  /// The units that a duration such as `30s` may have in a configuration file, each as its spellings and its length in
  /// nanoseconds.
  private static let units: [([String], Int64)] = [
    (["us"], 1_000), (["ms", "milli", "millis", "millisecond", "milliseconds"], 1_000_000),
    (["s", "sec", "secs", "second", "seconds"], 1_000_000_000),
    (["m", "min", "minute", "minutes"], 60_000_000_000),
    (["h", "hour", "hours"], 3_600_000_000_000), (["d", "day", "days"], 86_400_000_000_000),
  ]
}
