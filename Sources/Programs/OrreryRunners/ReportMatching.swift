package import ProtocolKit
import Text

extension [TestResults.Failure] {
  /// Links each failed test of a log to its own case among the failed ones of the same run's JUnit reports.
  ///
  /// A log spells a test as `a/b.py::C::test` and a report as the class `a.b.C` and the name `test`, so the two are
  /// compared word by word. The closest pairs are linked first, and no case is linked twice.
  package mutating func link(to reported: [TestResult]) {
    let cases: [(result: TestResult, words: [String])] = reported.filter { $0.status == .failed }
      .map { ($0, $0.group.nameWords + $0.name.nameWords) }
    var pairs: [(failure: Int, case: Int, closeness: Closeness)] = []
    for failure in indices {
      let test: FailedTest = self[failure].test
      let words: [String] = (test.suite ?? "").nameWords + test.name.nameWords
      for (index, other) in cases.enumerated() {
        let closeness: Closeness? = Closeness(
          of: test.name, words: words, to: other.result.name, words: other.words)
        if let closeness { pairs.append((failure, index, closeness)) }
      }
    }
    var linked: [Int] = []
    for pair in pairs.sorted(by: { $0.closeness > $1.closeness })
    where self[pair.failure].test.reportName == nil && !linked.contains(pair.case) {
      self[pair.failure].test.reportName = FailedTest.ReportName(of: cases[pair.case].result)
      linked.append(pair.case)
    }
  }
}

/// How well a test's name in a log fits a case of a JUnit report.
private struct Closeness: Comparable {
  /// 1 if the log's name contains the case's name letter by letter, and 0 if only word by word.
  private let isLiteral: Int
  /// The number of words with which both names end.
  private let commonEnd: Int
  /// The number of words that only one of the names has.
  private let differences: Int

  /// Compares two names, each given with the words of its suite or class before its own; nil if they do not fit.
  init?(of name: String, words: [String], to caseName: String, words caseWords: [String]) {
    let own: [String] = caseName.nameWords
    let hasAllWords: Bool = own.allSatisfy(words.contains)
    guard name == caseName || !own.isEmpty && hasAllWords else { return nil }
    isLiteral = name.has(caseName) ? 1 : 0
    commonEnd = zip(words.reversed(), caseWords.reversed()).prefix { $0 == $1 }.count
    differences =
      words.count { !caseWords.contains($0) } + caseWords.count { !words.contains($0) }
  }

  static func < (left: Closeness, right: Closeness) -> Bool {
    (left.isLiteral, left.commonEnd, right.differences)
      < (right.isLiteral, right.commonEnd, left.differences)
  }
}

extension String {
  /// The identifiers in a test's name, without the ending of a Python file, which reports leave out.
  fileprivate var nameWords: [String] {
    split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init).filter { $0 != "py" }
  }
}
