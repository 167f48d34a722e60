import OrreryBase
import ProtocolKit
import Text

/// Finds, for the tests of a log, their cases in the JUnit reports of the same run.
///
/// A log spells a test as `a/b.py::C::test` and a report as the class `a.b.C` and the name `test`, so the two are
/// compared word by word.
enum ReportMatching {
  /// A test of the log is compared with at most so many cases of its name, which keeps the work linear.
  private static let mostNamesakes: Int = 2_000

  /// A test with its name split into words for comparison, both alone and after the words of its class or suite.
  private struct Spelling {
    let result: TestResult
    let ownWords: [String]
    let words: [String]

    init(_ result: TestResult) {
      self.result = result
      ownWords = result.name.nameWords
      words = result.group.nameWords + ownWords
    }
  }

  /// Returns the index of each logged test's case, or nil if it has none.
  ///
  /// The closest pairs are linked first, failures before all others, and no case is linked twice.
  static func links(from logged: [TestResult], to reported: [TestResult]) -> [Int?] {
    var links: [Int?] = logged.map { _ in nil }
    guard !reported.isEmpty else { return links }
    let cases: [Spelling] = reported.map(Spelling.init)
    let byName: [(key: String, index: Int)] = cases.indices
      .map { (cases[$0].ownWords.joined(separator: " "), $0) }.sorted { $0 < $1 }
    var pairs: [(test: Int, case: Int, closeness: Closeness)] = []
    for (index, test) in logged.map(Spelling.init).enumerated() {
      let fits: [(test: Int, case: Int, closeness: Closeness)] =
        candidates(for: test.words, in: byName).compactMap { other in
          closeness(of: test, to: cases[other]).map { (index, other, $0) }
        }
      // Only namesakes with equal closeness can compete for a case, so the lesser pairs are not needed.
      let best: Closeness? = fits.map(\.closeness).max()
      pairs += fits.filter { $0.closeness == best }
    }
    var isTaken: [Bool] = reported.map { _ in false }
    for pair in pairs.sorted(by: { $0.closeness > $1.closeness })
    where links[pair.test] == nil && !isTaken[pair.case] {
      (links[pair.test], isTaken[pair.case]) = (pair.case, true)
    }
    return links
  }

  /// The cases whose own names are the first or the last words of a logged test.
  private static func candidates(for words: [String], in byName: [(key: String, index: Int)])
    -> [Int]
  {
    let parts: [ArraySlice<String>] =
      words.isEmpty
      ? [[]] : words.indices.map { words[$0...] } + words.indices.dropFirst().map { words[..<$0] }
    return parts.flatMap { part -> [Int] in
      let key: String = part.joined(separator: " ")
      let low: Int = byName.partitioningIndex { $0.key >= key }
      return byName[low...].prefix(mostNamesakes).prefix { $0.key == key }.map(\.index)
    }
  }

  /// How well a test named in a log fits a case of a JUnit report.
  ///
  /// It is nil if the case's name has no words and differs from the test's.
  private static func closeness(of test: Spelling, to other: Spelling) -> Closeness? {
    guard !other.ownWords.isEmpty || test.result.name == other.result.name else { return nil }
    let isFailure = { (spelling: Spelling) -> Bool in
      spelling.result.status != .passed && spelling.result.status != .skipped
    }
    return Closeness(
      agreement: isFailure(test) != isFailure(other) ? 0 : isFailure(test) ? 2 : 1,
      isLiteral: test.result.name.has(other.result.name) ? 1 : 0,
      commonEnd: zip(test.words.reversed(), other.words.reversed()).prefix { $0 == $1 }.count,
      differences: test.words.count { !other.words.contains($0) }
        + other.words.count { !test.words.contains($0) })
  }
}

/// How well a test's name in a log fits a case of a JUnit report.
private struct Closeness: Comparable {
  /// 2 if both the logged test and the JUnit case have failed, 1 if neither has, and 0 if they disagree.
  let agreement: Int
  /// 1 if the logged test's name contains the JUnit case's name verbatim, and 0 otherwise.
  let isLiteral: Int
  /// The number of trailing words that the logged test's name and the JUnit case's name share.
  let commonEnd: Int
  /// The number of words that occur in only one of the logged test's name and the JUnit case's name.
  let differences: Int

  static func < (left: Closeness, right: Closeness) -> Bool {
    (left.agreement, left.isLiteral, left.commonEnd, right.differences)
      < (right.agreement, right.isLiteral, right.commonEnd, left.differences)
  }
}

extension String {
  /// The identifiers in a test's name, without the ending of a Python file, which reports leave out.
  fileprivate var nameWords: [String] {
    split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init).filter { $0 != "py" }
  }
}
