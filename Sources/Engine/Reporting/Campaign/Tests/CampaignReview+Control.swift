package import Exploration
import OrreryBase
import ProtocolKit
import Terminal

/// Compares the control run of `orrery test` with its simulated runs.
extension CampaignReview {
  /// The subject of the caveats about the control run.
  private static let controlSubject: String = "control run"
  /// The caveat about tests that pass only there names this many.
  private static let mostClearedNames: Int = 5

  /// Makes findings of what fails only in the control run, and doubts what fails only in the simulation.
  package mutating func noteControlRun() {
    guard let control = result.control, let judged = result.judged.first else { return }
    let table: TestTable = TestTable(of: judged, in: self)
    let index: TallyIndex = TallyIndex(of: table.tests.map(\.tally))
    let ofCommand: [CampaignResult.Group] = table.otherFindings.filter {
      $0.example.property == Finding.testProperty && !$0.isSensitiveToLoad
    }
    let known: [String] = ofCommand.map(\.example.signature)
    var failed: Set<TestName> = []
    let own: [Finding] = control.findings.filter { finding in
      guard finding.subject?.test != nil else {
        // The last words of a failed command may differ natively, but a sanitizer's report is a bug of its own.
        return finding.isPlainFailure ? known.isEmpty : !known.contains(finding.signature)
      }
      let tests: [TestTable.Test] = index.places(of: finding).map { table.tests[$0] }
      failed.formUnion(tests.map(\.tally.id))
      // What the simulation has refused, such as a raw socket, the sandbox may lack as well.
      return !tests.contains { $0.standing.isFailing || $0.standing == .undecided }
    }
    let passed: Set<TestName> = Set(control.passedTests).subtracting(failed)
    caveats += doubt(about: passed, and: control.hasPassed ? ofCommand : [], in: table)
    caveats += control.gaps.map { Caveat(.unexplored, about: Self.controlSubject, $0) }
    result.adopt(own)
  }

  /// The caveat for those of some tests, and of some findings about the command, that no simulated run is without.
  private func doubt(
    about passed: Set<TestName>, and ofCommand: [CampaignResult.Group], in table: TestTable
  ) -> [Caveat] {
    let cleared: [TestTable.Test] = table.tests.filter { test in
      passed.contains(test.tally.id) && [.alwaysFails, .failsWhenRun].contains(test.standing)
        && test.tally.faulted == nil && test.findings.allSatisfy(\.mayBeDeviation)
    }
    let suspects: [CampaignResult.Group] = ofCommand.filter(\.mayBeDeviation)
    let isCommandCleared: Bool =
      suspects.reduce(0) { $0 + $1.count } >= max(1, table.runs)
      && result.faults.allSatisfy { $0.count == 0 }
    // One hang may have interrupted several tests, and stands if any of them does not pass natively.
    let ids: Set<TestName> = Set(cleared.map(\.tally.id))
    let kept: Set<String> = Set(
      table.tests.filter { !ids.contains($0.tally.id) }.flatMap(\.findings).map(\.example.signature)
    )
    let findings: [Finding] = (cleared.flatMap(\.findings) + (isCommandCleared ? suspects : []))
      .map(\.example).filter { !kept.contains($0.signature) }
    guard !findings.isEmpty else { return [] }
    let names: [String] = cleared.isEmpty ? ["the command"] : cleared.map(\.name)
    let text: String =
      TextLayout.first(Self.mostClearedNames, of: names).joined(separator: ", ")
      + " passed in the control run and in no simulated run; " + likelyDeviation(behind: findings)
    return [
      Caveat(.undecided, about: Self.controlSubject, text, touching: findings.map(\.signature))
    ]
  }

  private func likelyDeviation(behind findings: [Finding]) -> String {
    let met: [String] = findings.flatMap { $0.subject?.refusals ?? [] }
    let all: [String] = caveatsOfRuns.filter { $0.kind == .refusedCall }.map(\.subject)
    let refusals: [String] = (met.isEmpty ? all : met).withoutRepeats
    guard refusals.isEmpty else {
      return "the likely reason is that Orrery refused " + refusals.joined(separator: ", ")
    }
    return "Orrery refused no call, so look for a use of real time, the date, several processors "
      + "or /proc; more runs may show that it is only flaky"
  }
}

extension CampaignResult.Group {
  /// Whether it proves nothing by itself, unlike a cycle of locks, a sanitizer's report or a failure with a cause.
  fileprivate var mayBeDeviation: Bool {
    guard let subject = example.subject, cause?.kinds.isEmpty != false else { return false }
    return subject.test.map { $0.verdict == nil } ?? (subject.isHang || example.isPlainFailure)
  }
}

extension Finding {
  /// Whether it says no more than that the test command has failed.
  fileprivate var isPlainFailure: Bool {
    subject?.programEnd != nil || subject?.unnamedFailures != nil
  }
}

/// Finds the tests of simulated runs that a failure of the control run is about.
///
/// A test that Orrery has built may have another suite's name natively, so its own name counts if nothing else fits.
package struct TallyIndex {
  private let tallies: [TestTally]
  private var byName: [String: [Int]] = [:]

  package init(of tallies: [TestTally]) {
    self.tallies = tallies
    for (place, tally) in tallies.enumerated() {
      for name in Set([tally.name, tally.logName?.name].compactMap(\.self)) {
        byName[name, default: []].append(place)
      }
    }
  }

  /// The places of the tests that a finding may be about.
  package func places(of finding: Finding) -> [Int] {
    guard let test = finding.subject?.test else { return [] }
    let names: [String] = [test.logName.name, test.reportName?.name].compactMap(\.self)
    let namesakes: [Int] = names.flatMap { byName[$0] ?? [] }.withoutRepeats
    let exact: [Int] = namesakes.filter { tallies[$0].isSubject(of: finding) }
    return exact.isEmpty ? namesakes : exact
  }
}
