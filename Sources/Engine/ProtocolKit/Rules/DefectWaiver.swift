/// Rules that are not enforced while a known bug is on.
///
/// A rule that catches a bug at its first step would end the run before the harm that the bug's scenario is there to
/// show. `check.waivers: false` enforces such rules all the same.
public struct DefectWaiver<Defects: DefectSet>: Sendable {
  let defects: Defects
  let names: [any RuleName]

  /// Declares that each of some bugs waives these rules.
  public init(_ defects: Defects, waives names: [any RuleName]) {
    (self.defects, self.names) = (defects, names)
  }
}

extension DefectSet {
  /// None: most bugs are judged by every rule.
  public static var waivers: [DefectWaiver<Self>] { [] }

  /// The rules of one kind that these bugs waive, in the order of the rules.
  func waived<Name: RuleName>(among kind: Name.Type) -> [Name] {
    guard !isEmpty, WaiverSwitch.isOn else { return [] }
    let names: [Name] = Self.waivers.filter { !isDisjoint(with: $0.defects) }
      .flatMap(\.names).compactMap { $0 as? Name }
    return Name.allCases.filter { name in names.contains { $0 == name } }
  }
}

/// Whether rules that are created now obey the waivers of known bugs: their configuration has no room for it.
package enum WaiverSwitch {
  @TaskLocal fileprivate static var isOn: Bool = true

  /// Creates rules that obey waivers, or that do not.
  package static func set<Value>(to isOn: Bool, during work: () -> Value) -> Value {
    isOn ? work() : $isOn.withValue(false, operation: work)
  }
}
