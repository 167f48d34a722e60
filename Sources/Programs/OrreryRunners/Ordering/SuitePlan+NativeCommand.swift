import Determinism
package import ProtocolKit
import Text

/// The commands that repeat a plan on the user's own machine.
extension SuitePlan {
  /// The options of pytest and its common plugins whose value is the next word, and may name a file.
  private static let valuedInPytest: [String] = words(
    """
    -c -k -m -o -p --basetemp --config-file --confcutdir --cov --cov-config --cov-report --deselect
    --html --ignore --ignore-glob --junit-xml --junitxml --log-file --rootdir
    """)
  /// The options of unittest and of Django's `test` whose value is the next word.
  private static let valuedInUnittest: [String] = words(
    """
    -k -p -s -t --durations --exclude-tag --parallel --pattern --pythonpath --settings
    --start-directory --tag --testrunner --top-level-directory --verbosity
    """)
  /// The options of `go test` whose value may be the next word.
  private static let valuedInGo: [String] = words(
    """
    -C -asmflags -bench -benchtime -blockprofile -buildmode -compiler -count -covermode -coverpkg
    -coverprofile -cpu -cpuprofile -gcflags -ldflags -memprofile -mod -modfile -mutexprofile -o
    -outputdir -overlay -p -parallel -pgo -run -shuffle -skip -tags -timeout -toolexec -trace -vet
    """)

  /// Returns a command that runs some tests in this plan's order without Orrery; nil if the runner cannot.
  ///
  /// `typed` is the user's command, and `isPath` says whether a word names a file or a folder. A runner that cannot
  /// select without changing the order runs all its tests.
  package func nativeCommand(
    for typed: [String], running tests: [TestName], isPath: (String) -> Bool
  ) -> [String]? {
    guard !typed.isEmpty else { return nil }
    let wrappers: [String] = WrappedCommand(typed).wrappers.flatMap(\.words)
    let inner: [String] = Array(typed.dropFirst(wrappers.count))
    var assignments: [String] = []
    let command: [String]?
    if let program = Pytest.position(in: inner) {
      command = Self.pytest(inner, from: program + 1, running: tests, isPath: isPath)
    } else if Unittest.isStarted(by: inner) {
      command = Self.unittest(inner, running: tests, setting: &assignments)
    } else if GoTest.isStarted(by: inner) {
      command = go(inner, running: tests)
    } else if CargoTest.isStarted(by: inner) {
      command = cargo(inner, running: tests, setting: &assignments)
    } else if RSpec.isStarted(by: inner), case .hashed(let seed) = order {
      command = inner.hasOption(["--order", "--seed", "--"]) ? nil : inner + ["--seed=\(seed)"]
    } else {
      let options: OrderOptions? = OrderOptions(for: inner, in: order)
      assignments = options?.assignments ?? []
      let filter: [String]? = NameFilter(for: inner)?.words(selecting: tests)
      let ordered: [String]? = options?.isRepeatable == true ? options?.command : nil
      let whole: [String]? = order == .usual && JestShuffle.isMarked(inner) ? inner : ordered
      command = whole.map { JestShuffle.unmarked($0) + (filter ?? []) }
    }
    return command.map { (assignments.isEmpty ? [] : ["env"] + assignments) + wrappers + $0 }
  }

  /// pytest runs node IDs in the order given, unless xdist distributes them.
  private static func pytest(
    _ inner: [String], from start: Int, running tests: [TestName], isPath: (String) -> Bool
  ) -> [String]? {
    // A name that the log has clipped is no node ID.
    guard !tests.isEmpty, !tests.contains(where: { $0.name.hasSuffix("...") }) else { return nil }
    let kept: [String] = grouped(inner[start...], valued: valuedInPytest).filter { words in
      words[0].hasPrefix("-") ? words != ["--"] : !isPath(words[0].before("::") ?? words[0])
    }.flatMap(\.self)
    let hasWorkers: Bool = kept.contains { $0.hasPrefix("-n") || $0.hasPrefix("--numprocesses") }
    return Array(inner[..<start]) + kept + (hasWorkers ? ["-n0"] : []) + tests.map(\.name)
  }

  private static func unittest(
    _ inner: [String], running tests: [TestName], setting assignments: inout [String]
  ) -> [String]? {
    let labels: [String] = tests.compactMap { label(of: $0.unnumberedName ?? $0.name) }
    guard let verb = inner.firstIndex(where: ["unittest", "test"].contains), !labels.isEmpty,
      labels.count == tests.count
    else { return nil }
    let isDjango: Bool = inner[verb] == "test"
    let all: [[String]] = grouped(
      inner[(verb + 1)...], valued: valuedInUnittest + (isDjango ? ["-v"] : []))
    var options: [[String]] = all.filter { $0[0].hasPrefix("-") }
    if !isDjango, all.first == ["discover"] {
      // Discovery imports from its top folder, which is the first or the third operand if no option names it.
      let operands: [String] = all.dropFirst().filter { !$0[0].hasPrefix("-") }.map { $0[0] }
      let top: String? =
        take(["-t", "--top-level-directory"], from: &options) ?? operands.dropFirst(2).first
      let first: String? = take(["-s", "--start-directory"], from: &options) ?? operands.first
      _ = take(["-p", "--pattern"], from: &options)
      if let folder = top ?? first, folder != "." { assignments = ["PYTHONPATH=" + folder] }
    }
    return Array(inner[...verb]) + options.flatMap(\.self) + labels
  }

  /// The dotted name of a test such as `test_pay (shop.T.test_pay)`, whose brackets lack the method before Python 3.11.
  private static func label(of name: String) -> String? {
    guard let method = name.before(" ("), let place = name.after(" (")?.before(")"),
      !UnittestProgress.isFixture(name)
    else { return nil }
    return place.hasSuffix("." + method) ? place : "\(place).\(method)"
  }

  private func go(_ inner: [String], running tests: [TestName]) -> [String]? {
    let functions: SortedMap<String, [String]> = LaunchScript.functions(in: tests)
    guard !functions.isEmpty else { return nil }
    let own: ArraySlice<String> = inner.dropFirst(2).prefix { !["-args", "--args"].contains($0) }
    let all: [[String]] = Self.grouped(own, valued: Self.valuedInGo)
    // An option ends the list of packages, so a later operand is the value of one that the tests define.
    let packages: ArraySlice<[String]> = all.drop { $0[0].hasPrefix("-") }
      .prefix { !$0[0].hasPrefix("-") }
    var options: [[String]] = Array(all[..<packages.startIndex] + all[packages.endIndex...])
    let subtests: String = PlannedArguments.subtestFilter(
      in: Self.take(["-run"], from: &options) ?? "")
    let count: String = Self.take(["-count"], from: &options) ?? "1"
    let seed: String? =
      Self.take(["-shuffle"], from: &options) ?? order.shuffleSeed.map { "\($0)" }
    let names: String = functions.flatMap(\.value).joined(separator: "|")
    options.append(["-count=" + count] + (seed.map { ["-shuffle=" + $0] } ?? []))
    // Outside a module a suite has the name of its program, and a package of files has no import path.
    let operands: [String] = packages.map { $0[0] }
    let suites: [String] = functions.map(\.key)
    let hasImportPaths: Bool =
      !suites.contains { $0.isEmpty || $0.hasSuffix(".test") }
      && !operands.contains { $0.hasSuffix(".go") }
    let folder: [String] = options.first?.first == "-C" ? options.removeFirst() : []
    let head: [String] = Array(inner[..<2]) + folder + (hasImportPaths ? suites : operands)
    return head + options.flatMap(\.self) + ["-run", "^(\(names))$" + subtests]
      + Array(inner[own.endIndex...])
  }

  private func cargo(
    _ inner: [String], running tests: [TestName], setting assignments: inout [String]
  ) -> [String]? {
    let command: [String] = inner.contains("--") ? inner : inner + ["--"]
    let arguments: [String] = Array(command.drop { $0 != "--" })
    guard let seed = order.shuffleSeed else {
      let names: [String] = LaunchScript.functions(in: tests).flatMap(\.value)
      return names.isEmpty
        ? nil : command + (arguments.contains("--exact") ? [] : ["--exact"]) + names
    }
    assignments = [PlannedArguments.unstableRust]
    return PlannedArguments.shuffleOfRust(seed: "\(seed)", besides: arguments).map { command + $0 }
  }

  /// Divides arguments into operands and options, each with its value if that is the next word.
  private static func grouped(_ arguments: ArraySlice<String>, valued: [String]) -> [[String]] {
    var (groups, rest): ([[String]], ArraySlice<String>) = ([], arguments)
    while let word = rest.popFirst() {
      let value: String? = valued.contains(word) ? rest.popFirst() : nil
      groups.append([word, value].compactMap(\.self))
    }
    return groups
  }

  /// Removes an option under any of its spellings, and returns its last value; nil if it is absent.
  private static func take(_ spellings: [String], from options: inout [[String]]) -> String? {
    let matches = { (words: [String]) -> Bool in
      spellings.contains(words[0].before("=") ?? words[0])
    }
    defer { options.removeAll(where: matches) }
    return options.last(where: matches).flatMap { $0.dropFirst().first ?? $0[0].after("=") }
  }

  private static func words(_ text: String) -> [String] {
    text.split(whereSeparator: \.isWhitespace).map(String.init)
  }
}
