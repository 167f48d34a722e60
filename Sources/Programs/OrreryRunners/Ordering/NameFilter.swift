import OrreryBase
import ProtocolKit
import Text

/// The option with which a runner selects tests by a regular expression.
///
/// These runners shuffle before they filter, so the selected tests keep their relative order.
enum NameFilter {
  case jest
  /// Minitest or test-unit, which the same commands start.
  case minitest
  /// Rake, behind which only the hook selects.
  case rake

  /// The filter of a command without wrappers; nil if its runner has none, or the user's own would be replaced.
  init?(for inner: [String]) {
    if JestShuffle.isMarked(inner) {
      guard !inner.hasOption(["-t", "--testNamePattern"]) else { return nil }
      self = .jest
    } else if Minitest.mayBeStarted(by: inner) {
      guard !inner.hasOption(["-n", "--name", "-i", "--include", "-e", "--"]) else { return nil }
      self = .minitest
    } else if inner.first?.fileName == "rake" {
      self = .rake
    } else {
      return nil
    }
  }

  /// The words that select some tests with all their namesakes; none for no tests.
  func words(selecting tests: [TestName]) -> [String] {
    guard !tests.isEmpty, self != .rake else { return [] }
    let names: [String] = tests.flatMap { [$0.name, $0.unnumberedName].compactMap(\.self) }
      .flatMap { self == .minitest ? [$0] + Self.methods(ofTestUnit: $0) : [$0] }
    let pattern: String = "^(\(names.map(pattern(of:)).joined(separator: "|")))$"
    return self == .jest ? ["--testNamePattern=" + pattern] : ["-n", "/\(pattern)/"]
  }

  /// test-unit matches the `test_adds` of `test_adds(CartTest)`, and both parts may have brackets of their own.
  private static func methods(ofTestUnit name: String) -> [String] {
    guard name.hasPrefix("test") else { return [] }
    return name.indices.filter { name[$0] == "(" }.map { String(name[..<$0]) }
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
