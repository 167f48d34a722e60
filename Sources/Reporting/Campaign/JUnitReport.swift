public import Exploration

/// What a campaign found in the form that most engines for continuous integration show: JUnit's XML.
///
/// Each scenario is a suite and each property that was judged a case; goals that no run reached are
/// skipped cases. Each kind of other check, such as capsules, is a suite of its own.
public struct JUnitReport {
  /// The XML document.
  public let text: String

  /// Writes the report; `replay` is the command that repeats the example of a group.
  public init(
    _ result: CampaignResult, besides checks: [SideCheck] = [],
    replay: (CampaignResult.Group) -> String
  ) {
    let suites =
      Set(checks.map(\.kind)).sorted().map { kind in
        Self.suite(kind, of: checks.filter { $0.kind == kind })
      }
      + result.judged.map {
        Self.suite($0.scenario, properties: $0.properties, result: result, replay: replay)
      }
    text = """
      <?xml version="1.0" encoding="UTF-8"?>
      <testsuites name="orrery">
      \(suites.joined(separator: "\n"))
      </testsuites>

      """
  }

  private static func suite(_ kind: String, of checks: [SideCheck]) -> String {
    let cases = checks.map { check in
      let failure = check.failure.map { "      <failure message=\"\(escaped($0))\"/>" }
      return testCase(kind, name: check.path, content: failure.map { [$0] } ?? [])
    }
    return """
        <testsuite name="\(kind)" tests="\(checks.count)" \
      failures="\(checks.count { $0.failure != nil })">
      \(cases.joined(separator: "\n"))
        </testsuite>
      """
  }

  private static func suite(
    _ scenario: String, properties: [String], result: CampaignResult,
    replay: (CampaignResult.Group) -> String
  ) -> String {
    let groups = result.groups.filter { $0.scenario == scenario }
    let broken = groups.map(\.example.property)
    let names = properties + broken.filter { !properties.contains($0) }
    let cases = names.map { name in
      let failures = groups.filter { $0.example.property == name }.map { group in
        let example = group.example
        return """
                <failure type="\(example.signature)" message="\(escaped(example.kind))">\
          \(escaped("\(example.detail)\n\(replay(group))"))</failure>
          """
      }
      return testCase(scenario, name: name, content: failures)
    }
    let skipped = result.missedGoals(of: scenario).map { goal in
      testCase(
        scenario, name: "sometimes \(goal)",
        content: ["      <skipped message=\"no run reached it\"/>"])
    }
    return """
        <testsuite name="\(escaped(scenario))" tests="\(cases.count + skipped.count)" \
      failures="\(Set(broken).count)" skipped="\(skipped.count)">
      \((cases + skipped).joined(separator: "\n"))
        </testsuite>
      """
  }

  private static func testCase(_ scenario: String, name: String, content: [String]) -> String {
    let head = "    <testcase classname=\"\(escaped(scenario))\" name=\"\(escaped(name))\""
    guard !content.isEmpty else { return head + "/>" }
    return head + ">\n" + content.joined(separator: "\n") + "\n    </testcase>"
  }

  /// A text that is safe between quotes and between tags; XML has no way to say most control characters.
  private static func escaped(_ text: String) -> String {
    var result = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "&": result += "&amp;"
      case "<": result += "&lt;"
      case ">": result += "&gt;"
      case "\"": result += "&quot;"
      case "\n": result += "&#10;"
      case _ where scalar.value < 32: result += "?"
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
