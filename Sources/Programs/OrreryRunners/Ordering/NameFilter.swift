import ProtocolKit
import Text

/// The option with which a runner selects tests by a regular expression.
///
/// These runners shuffle before they filter, so the selected tests keep their relative order.
enum NameFilter {
  case jest, minitest

  /// The filter of a command without wrappers; nil if its runner has none, or the user's own would be replaced.
  init?(for inner: [String]) {
    if JestShuffle.isMarked(inner) {
      guard !inner.hasOption(["-t", "--testNamePattern"]) else { return nil }
      self = .jest
    } else if Minitest.mayBeStarted(by: inner) {
      guard !inner.hasOption(["-n", "--name", "-i", "--include", "-e", "--"]) else { return nil }
      self = .minitest
    } else {
      return nil
    }
  }

  /// The words that select some tests with all their namesakes; none for no tests.
  func words(selecting tests: [TestName]) -> [String] {
    guard !tests.isEmpty else { return [] }
    let names: [String] = tests.flatMap { [$0.name, $0.unnumberedName].compactMap(\.self) }
    let pattern: String = "^(\(names.map(pattern(of:)).joined(separator: "|")))$"
    return self == .jest ? ["--testNamePattern=" + pattern] : ["-n", "/\(pattern)/"]
  }

  /// A name that the log has clipped matches any ending.
  private func pattern(of name: String) -> String {
    let isClipped: Bool = name.count > TestNames.longestName && name.hasSuffix("...")
    let known: String = isClipped ? String(name.dropLast("...".count)) : name
    let full: String = self == .jest ? known.replacing(Jest.separator, with: " ") : known
    return full.map { #"\^$.|?*+()[]{}"#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
      + (isClipped ? ".*" : "")
  }
}
