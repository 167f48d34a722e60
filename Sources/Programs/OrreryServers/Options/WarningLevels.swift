import ProtocolKit
import Text

/// The key `severity`: whether retry storms, leaks and stale terms fail a run.
struct WarningLevels: Sendable {
  private var stated: [(name: RunWarning.Name, fails: Bool)] = []

  init() {}

  init(_ value: StrictValue) throws(ScenarioError) {
    self = try value.object { (section) throws(ScenarioError) in
      var levels: WarningLevels = WarningLevels()
      for name in RunWarning.Name.allCases {
        let level: String? = try section.optional(
          name.rawValue,
          otherwise: name == .retryStorm
            ? #""warn""# : #""fail" in clear cases, and "warn" in doubtful ones"#)?.choice(
            of: "severity", among: ["warn", "fail"])
        if let level { levels.stated.append((name, level == "fail")) }
      }
      return levels
    }
  }

  /// Nil if the strength of the evidence decides.
  func fails(_ name: RunWarning.Name) -> Bool? { stated.first { $0.name == name }?.fails }
}
