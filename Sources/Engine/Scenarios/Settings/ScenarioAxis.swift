import Text
import Determinism

/// A quantity of a scenario that can be turned up until something breaks, such as a pause's length.
///
/// A scenario declares it in its section `axes`:
///
///     pause: {
///       means: "of pause beyond the lease", origin: "1s", step: "1ms", up_to: "5s",
///       set: { "faults.aimed-pause.pause": ["$", "$"] },
///     }
///
/// Each `$` stands for origin plus the value asked for. Times are written with a unit, probabilities
/// with a decimal point in `step`, and anything else as whole numbers, whose unit `means` should name.
public struct ScenarioAxis: Sendable {
  /// The name, as settings use it.
  public let name: String
  /// What the values measure, as in "42 ms of pause beyond the lease".
  public let means: String
  /// Whether values are times in nanoseconds; otherwise they are plain numbers, or millionths of a probability.
  public var isTime: Bool { unit == .time }
  /// The finest difference worth telling apart, above zero.
  public let step: Int64
  /// The largest value to try.
  public let bound: Int64

  private let unit: AxisUnit
  private let origin: Int64
  private let templates: [JSON5Member]

  init(name: String, value: StrictValue) throws(ScenarioError) {
    self = try value.object { (section) throws(ScenarioError) in
      try ScenarioAxis(name: name, &section)
    }
  }

  private init(name: String, _ section: inout StrictObject) throws(ScenarioError) {
    self.name = name
    means = try section.required("means").string()
    let stepValue = try section.required("step")
    unit = AxisUnit(ofStep: stepValue.value)
    step = try unit.read(stepValue)
    guard step > 0 else { throw stepValue.failure("step must be above zero") }
    let boundValue = try section.required("up_to")
    bound = try unit.read(boundValue)
    guard bound >= step else { throw boundValue.failure("up_to must be at least one step") }
    if let value = section.optional("origin", otherwise: "zero") {
      origin = try unit.read(value)
      guard unit != .probability || origin + bound <= unit.largest else {
        throw value.failure("origin plus up_to must be at most 1")
      }
    } else {
      origin = 0
    }
    let set = try section.required("set")
    guard case .object(let members) = set.value.kind, !members.isEmpty else {
      throw set.failure("set must name values, such as { \"network.loss\": \"$\" }")
    }
    templates = members
  }

  /// The paths of the values that it sets.
  var paths: [String] { templates.map(\.key) }

  /// A value as a person reads it, such as `42 ms`.
  public func text(of value: Int64) -> String {
    isTime ? DurationText.describe(Nanoseconds(value)) : unit.text(of: value)
  }

  /// The setting that turns the axis to a value.
  public func setting(to value: Int64) -> ScenarioSetting {
    ScenarioSetting(name: name, text: unit.text(of: value))
  }

  /// The document with the axis turned to what a setting says.
  func apply(
    _ setting: ScenarioSetting, to document: JSON5Value
  ) throws(ScenarioError) -> JSON5Value {
    let value = try unit.read(setting, step: step)
    guard value <= unit.largest - origin else {
      throw setting.failure("\(name) must be at most \(text(of: unit.largest - origin))")
    }
    let kind = unit.kind(of: origin + value)
    var changed = document
    for template in templates {
      let path = template.key.split(separator: ".").map(String.init)
      changed = try changed.replacing(path[...], with: template.value.filled(kind), for: setting)
    }
    return changed
  }
}

extension JSON5Value {
  /// The value with every text `$` replaced.
  fileprivate func filled(_ new: Kind) -> JSON5Value {
    switch kind {
    case .string("$"): JSON5Value(new, at: span)
    case .array(let elements): JSON5Value(.array(elements.map { $0.filled(new) }), at: span)
    case .object(let members):
      JSON5Value(
        .object(
          members.map {
            JSON5Member(key: $0.key, keySpan: $0.keySpan, value: $0.value.filled(new))
          }), at: span)
    default: self
    }
  }
}

extension ScenarioAxis {
  /// Reads the section about axes, each by its name.
  static func all(section: inout StrictObject) throws(ScenarioError) -> [ScenarioAxis] {
    var axes: [ScenarioAxis] = []
    for name in section.keys {
      axes.append(try ScenarioAxis(name: name, value: section.required(name)))
    }
    return axes
  }
}
