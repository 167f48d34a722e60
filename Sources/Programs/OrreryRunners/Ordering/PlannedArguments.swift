import Text

/// The shell words with which a `LaunchScript` passes its plan to one test program, among the program's arguments.
package struct PlannedArguments {
  /// A text that a test program of Go has if it can shuffle, as those since Go 1.17 can.
  package static let markOfGo: String = "test.shuffle"
  /// A text that a test program of Rust has if it can shuffle, as a custom harness cannot.
  package static let markOfRust: String = "RUST_TEST_SHUFFLE_SEED"

  /// The commands that come before the program.
  package private(set) var preparation: [String] = []
  /// The program's arguments, as the shell must read them.
  package private(set) var words: [String]

  /// The arguments of a test program of Go; `spell` quotes a word of the user's.
  package init(
    ofGo arguments: [String], canShuffle: Bool, canRepeat: Bool, spell: (String) -> String
  ) {
    words = arguments.map(spell)
    let options: Int = arguments.prefix { $0.hasPrefix("-test.") }.count
    if canRepeat { words.insert("$" + LaunchScript.laps, at: options) }
    // The last `-test.run` counts, and no option counts after an operand.
    let filter: Int? = arguments.lastIndex { $0.hasPrefix("-test.run=") }
    let subtests: String = filter.map { Self.subtestFilter(in: arguments[$0]) } ?? ""
    let tests: String = LaunchScript.alternatives
    words.insert(
      #"${\#(tests):+"-test.run=^($\#(tests))\$"\#(subtests.isEmpty ? "" : spell(subtests))}"#,
      at: filter.map { $0 + ($0 >= options && canRepeat ? 2 : 1) } ?? 0)
    // The user's own `-test.shuffle` comes later, and so overrides this one.
    let seed: String = LaunchScript.seed
    if canShuffle { words.insert("${\(seed):+-test.shuffle=$\(seed)}", at: 0) }
  }

  /// The arguments of a test program of Rust; `spell` quotes a word of the user's.
  package init(ofRust arguments: [String], canShuffle: Bool, spell: (String) -> String) {
    words = arguments.map(spell)
    guard canShuffle else { return }
    let (seed, names): (String, String) = (LaunchScript.seed, LaunchScript.names)
    // An option that is given twice is an error.
    let exact: String = arguments.contains("--exact") ? "" : "--exact "
    words.insert("${\(names):+\(exact)$\(names)}", at: 0)
    guard let shuffle = Self.shuffleOfRust(seed: "$" + seed, besides: arguments) else { return }
    words.insert("${\(seed):+\(shuffle.joined(separator: " "))}", at: 0)
    preparation = [#"{ test -z "$\#(seed)" || export \#(Self.unstableRust); }"#]
  }

  /// The assignment under which a test program of stable Rust accepts the unstable option that shuffles.
  static let unstableRust: String = "RUSTC_BOOTSTRAP=1"

  /// The options that shuffle a test program of Rust; nil if the user's arguments do.
  static func shuffleOfRust(seed: String, besides arguments: [String]) -> [String]? {
    guard !arguments.contains(where: { $0.hasPrefix("--shuffle") }) else { return nil }
    let isUnstable: Bool = arguments.contains { $0.hasPrefix("-Z") }
    return (isUnstable ? [] : ["-Zunstable-options"]) + ["--shuffle-seed=" + seed]
  }

  /// The part of a pattern of `go test -run` that filters subtests, with its leading slash.
  ///
  /// It is empty if the pattern has alternatives outside brackets, each of which has its own such part.
  static func subtestFilter(in pattern: String) -> String {
    var (depth, isEscaped, start): (Int, Bool, String.Index?) = (0, false, nil)
    for index in pattern.indices {
      let character: Character = isEscaped ? " " : pattern[index]
      isEscaped = character == "\\"
      depth += "([".contains(character) ? 1 : ")]".contains(character) ? -1 : 0
      if depth == 0, character == "|" { return "" }
      if depth == 0, character == "/", start == nil { start = index }
    }
    return start.map { String(pattern[$0...]) } ?? ""
  }
}
