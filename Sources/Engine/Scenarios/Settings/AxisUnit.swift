import Determinism
import Text

/// What the values of an axis are.
///
/// All are integers, so that a search over them is exact.
enum AxisUnit: Sendable {
  /// Nanoseconds.
  case time
  case count
  /// Millionths.
  case probability

  private static let million: Int64 = 1_000_000

  /// The unit that an axis's `step` is written in.
  init(ofStep step: JSON5Value) {
    self =
      switch step.kind {
      case .string: .time
      case .decimal: .probability
      default: .count
      }
  }

  var largest: Int64 { self == .probability ? Self.million : .max }

  func read(_ value: StrictValue) throws(ScenarioError) -> Int64 {
    switch self {
    case .time: return try value.duration().count
    case .count: return try value.integer(in: 0...Int64.max)
    case .probability:
      let (numerator, denominator) = try value.probability()
      guard Self.million.isMultiple(of: Int64(denominator)) else {
        throw value.failure("a probability on an axis has at most 6 decimal places")
      }
      return Int64(numerator) * (Self.million / Int64(denominator))
    }
  }

  /// The value of an override such as `?loss=0.05`; `step` serves as an example in errors.
  func read(_ setting: ScenarioSetting, step: Int64) throws(ScenarioError) -> Int64 {
    let example = "such as \(setting.name)=\(text(of: step))"
    switch self {
    case .time:
      do throws(MalformedText) {
        return try DurationText.parseVirtual(setting.text).count
      } catch {
        throw setting.failure("\(setting.name) \(error.complaint)", hint: error.hint)
      }
    case .count:
      guard let number = Int64(setting.text), number >= 0 else {
        throw setting.failure("\(setting.name) must be a whole number", hint: example)
      }
      return number
    case .probability:
      let source = SourceText(setting.text, file: setting.name)
      guard let written = try? JSON5Parser.parse(source),
        let millionths = try? read(StrictValue(written, label: setting.name, in: source))
      else {
        throw setting.failure(
          "\(setting.name) must lie between 0 and 1, with at most 6 decimal places", hint: example)
      }
      return millionths
    }
  }

  /// A value as a setting writes it.
  func text(of value: Int64) -> String {
    switch self {
    case .time: return DurationText.format(Nanoseconds(value))
    case .count: return "\(value)"
    case .probability:
      var fraction = "\(Self.million + value % Self.million)".dropFirst()
      while fraction.last == "0" { fraction.removeLast() }
      return "\(value / Self.million)" + (fraction.isEmpty ? "" : ".\(fraction)")
    }
  }

  /// A value as a scenario writes it.
  func kind(of value: Int64) -> JSON5Value.Kind {
    switch self {
    case .time: .string(text(of: value))
    case .count: .integer(Int128(value))
    case .probability: .decimal(text(of: value))
    }
  }
}
