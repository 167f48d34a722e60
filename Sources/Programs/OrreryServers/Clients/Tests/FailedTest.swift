import Exploration
import OrreryCapture
import ProtocolKit
import Supervisor
import Text

/// A test that has failed, and how test runners report one.
struct FailedTest {
  let name: String
  let assertion: TestAssertion?
  let span: ClosedRange<OrreryCapture.Moment>?

  /// Released capsules and baselines know only the part before the error.
  var kind: String {
    "failed the test \(name)" + (assertion?.error.map { Finding.testError + $0 + phase } ?? "")
  }

  var detail: String {
    "failed the test \(name)\(phase)" + (assertion.map { ": \($0.text)" } ?? "")
  }

  private var phase: String { assertion?.fixturePhase.map { " in a fixture's \($0)" } ?? "" }

  func record(on node: HostedNode) {
    var record: FailedTestRecord = FailedTestRecord(name: name, node: node.id.denseIndex)
    (record.kind, record.span, record.fixturePhase) = (kind, span, assertion?.fixturePhase)
    (record.assertion, record.place) = (assertion?.message, assertion?.place)
    node.host.capture?.failedTests.append(record)
  }

  /// The test's name without durations and counters; nil for any other line.
  static func name(in line: String) -> String? {
    for read in [pytest, unittest, native, java, script] {
      if let name = read(line) { return name.trimmed }
    }
    return nil
  }

  private static func pytest(_ line: String) -> String? {
    guard let rest = line.following("FAILED ") ?? line.following("ERROR ") else { return nil }
    let path: String = String(rest.prefix { $0 != ":" && $0 != " " })
    guard path.hasSuffix(".py") || rest.hasPrefix(path + "::") else { return nil }
    let name: String = rest.before(" - ") ?? rest
    // A parameter may hold what otherwise ends the name.
    let whole: String = name.has("[") ? rest.before("] - ").map { $0 + "]" } ?? rest : name
    return whole.after("scenario/") ?? whole
  }

  private static func unittest(_ line: String) -> String? {
    guard
      let rest = ["FAIL: ", "ERROR: ", "UNEXPECTED SUCCESS: "].lazy.compactMap(line.following)
        .first,
      let name = rest.before(")"), name.split(separator: " ").count == 2,
      name.after(" (")?.has(".") == true, name.after(" (")?.has(":") == false
    else { return nil }
    return name + ")"
  }

  /// Go, Cargo, nextest and GoogleTest.
  private static func native(_ line: String) -> String? {
    if let rest = line.after("--- FAIL: ") { return rest.before(" (") ?? rest }
    if let name = line.following("test ")?.before(" ... FAILED") { return name }
    if let rest = line.following("FAIL [") {
      return rest.split(separator: " ").last.map(String.init)
    }
    let name: Substring? = line.following("[  FAILED  ] ")?.prefix { $0 != " " && $0 != "," }
    return name?.contains(".") == true ? name.map(String.init) : nil
  }

  /// Maven, Gradle, and the consoles of JUnit 4 and 5.
  private static func java(_ line: String) -> String? {
    if line.has("<<< "), !line.has("Tests run:"), !line.has("SKIPPED") {
      let name: String? = line.before(" -- Time elapsed") ?? line.before(" Time elapsed")
      return name.map { $0.following("[ERROR] ") ?? $0 }
    }
    if line.hasSuffix(" FAILED"), line.has(" > ") { return String(line.dropLast(7)) }
    if let rest = line.following("MethodSource [className = '") {
      return [rest.before("'"), rest.after("methodName = '")?.before("'")].compactMap(\.self)
        .joined(separator: ".")
    }
    guard line.first?.isNumber == true, line.hasSuffix(")"),
      let name = String(line.drop(while: \.isNumber)).following(") "), !name.has(" ")
    else { return nil }
    return name
  }

  /// TAP, `node --test`, Jest, Vitest and RSpec.
  private static func script(_ line: String) -> String? {
    if let rest = line.following("not ok") {
      guard !["# todo", "# skip"].contains(where: rest.lowercased().has) else { return nil }
      let name: String = String(rest.drop { $0.isNumber || $0 == " " || $0 == "-" })
      return name.isEmpty ? rest : name.before(" # ") ?? name
    }
    if let rest = line.following("✖ "), rest.hasSuffix("ms)"), let end = rest.lastIndex(of: "(") {
      return String(rest[..<end])
    }
    if let name = line.following("● ") { return name == "Console" ? nil : name }
    if let name = line.following("FAIL "), name.has(" > ") { return name }
    return line.following("rspec ")?.after(" # ")
  }
}
