import Exploration
import ProtocolKit

/// Finds the findings about a test without asking each of them, since a suite may have thousands of failures.
struct FindingIndex {
  private let findings: [Finding]
  private let hasLaps: Bool
  /// The places of the findings under each name that `TestTally.isSubject` may compare with a test's.
  private var byName: [String: [Int]] = [:]

  init(of findings: [Finding]) {
    (self.findings, hasLaps) = (findings, findings.contains(where: \.isOfLaps))
    for (place, finding) in findings.enumerated() {
      var names: [String] = (finding.subject?.interruptedTests ?? []).map(\.name)
      if let test = finding.subject?.test {
        names += [test.reportName?.name ?? test.logName.name, test.fullName]
        // An earlier release has stored names that may include a file or a class.
        if test.suite == nil, test.reportName == nil { names += Self.words(of: test.name) }
      }
      for name in Set(names) { byName[name, default: []].append(place) }
    }
  }

  /// The places of the findings that are failures of a test, in their order, after those of the control run.
  ///
  /// A test that no run has failed can still have failed in a lap.
  func places(about test: TestTally, after native: [Int]) -> [Int] {
    guard test.failed > 0 || hasLaps else { return native }
    let rarest: [Int]? = Self.words(of: test.group.isEmpty ? "" : test.name)
      .map { byName[$0] ?? [] }.min { $0.count < $1.count }
    let named: [Int] = [test.name, test.logName?.name].flatMap { $0.flatMap { byName[$0] } ?? [] }
    return native
      + Set(named + (rarest ?? [])).subtracting(native).sorted().filter {
        (test.failed > 0 || findings[$0].isOfLaps) && test.isSubject(of: findings[$0])
      }
  }

  private static func words(of name: String) -> [String] {
    name.split { " .:".contains($0) }.map(String.init)
  }
}
