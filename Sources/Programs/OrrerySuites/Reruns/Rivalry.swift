import OrreryBase
import OrreryCapture
import ProtocolKit

/// Tells which tests of a run were running at the same time, from what its threads and goroutines were seen to do.
///
/// The runners of Go and Rust do not say which thread runs a test. But a test is a function there, so a thread belongs
/// to the first test whose function, or a closure in it, the thread was seen in.
struct Rivalry {
  struct Rival: Codable, Equatable, Sendable {
    let test: TestName
    /// The function that both tests ran, and the fewest others; nil if none was seen.
    var sharedFunction: String?
  }

  private struct Doings {
    var functions: Set<String> = []
    var span: ClosedRange<Int>
    var actors: Set<Int> = []
    var rivals: Set<Int> = []
  }

  /// The most rivals that are named for one test, since each costs reruns.
  private static let mostRivals: Int = 2

  private let tests: [TestName]
  /// What each test that was seen has done, by its index.
  private var doings: [Int: Doings] = [:]
  /// How many tests ran each function.
  private var callers: [String: Int] = [:]

  init(of tests: [TestName], among actors: [CapturedActor]) {
    self.tests = tests
    let byPath: [[Substring]: Int] = Dictionary(
      zip(tests.map { Self.path(of: $0.name) }, tests.indices)
    ) { first, _ in first }
    for (place, actor) in actors.enumerated() {
      let owner: Int? = actor.functions.lazy.compactMap { function -> Int? in
        // A function's path begins with its package or crate.
        let path: [Substring] = Array(Self.path(of: function).dropFirst())
        return path.indices.lazy.compactMap { byPath[Array(path[...$0])] }.first
      }.first
      guard let owner else { continue }
      var own: Doings = doings[owner] ?? Doings(span: actor.span)
      own.functions.formUnion(actor.functions)
      own.span =
        min(
          own.span.lowerBound, actor.span.lowerBound)...max(
          own.span.upperBound, actor.span.upperBound)
      own.actors.insert(place)
      own.rivals.formUnion(actor.rivals)
      doings[owner] = own
    }
    for function in doings.values.flatMap(\.functions) { callers[function, default: 0] += 1 }
  }

  private static func path(of name: String) -> [Substring] {
    name.fileName.split { $0 == "." || $0 == ":" }
  }

  /// The tests that ran beside one, first those that ran during a stall of it, and share a rare function with it.
  func rivals(of test: TestName) -> [Rival] {
    guard let index = tests.firstIndex(of: test), let own = doings[index] else { return [] }
    var found: [(rival: Rival, score: Double)] = []
    for place in tests.indices where place != index {
      guard let other = doings[place] else { continue }
      let hasMet: Bool = !own.rivals.isDisjoint(with: other.actors)
      guard hasMet || own.span.overlaps(other.span) else { continue }
      let shared: [(callers: Int, name: String)] = own.functions.intersection(other.functions)
        .map { (callers[$0] ?? 1, $0) }.sorted { $0 < $1 }
      let score: Double = shared.reduce(hasMet ? 1 : 0) { $0 + 1 / Double($1.callers) }
      found.append((Rival(test: tests[place], sharedFunction: shared.first?.name), score))
    }
    return found.sorted { $0.score > $1.score }.prefix(Self.mostRivals).map(\.rival)
  }
}
