import Determinism
import OrreryBase
import ProtocolKit
import Text

/// The text of the shell script that starts the test programs that Go or Cargo has built, as a run's plan says.
///
/// One script serves all seeds, so it reads the plan when it runs. `ProgramScript` reads what it prints.
package struct LaunchScript {
  /// The shell commands that start one test program, with the names under which the script reports it.
  package struct Step {
    let name: String
    let suite: String
    let text: String

    package init(name: String, suite: String, text: String) {
      (self.name, self.suite, self.text) = (name, suite, text)
    }
  }

  /// The shell variable that holds the seed of the shuffle; it is empty in the usual order.
  static let seed: String = "plan_seed"
  /// The shell variable that holds a program's selected tests, separated by spaces; it is empty for all tests.
  static let names: String = "plan_names"
  /// The shell variable that holds the same tests, separated by `|`.
  static let alternatives: String = "plan_alternatives"
  /// The shell variable that holds the options with which a test program of Go makes its laps.
  static let laps: String = "plan_laps"
  private static let settingsFile: String = "programs.sh"

  /// Reads the plan, in which `plan_selects SUITE` says whether a program runs, and sets the variables for its tests.
  private static let head: String = """
    top=$PWD \(seed)= \(names)= \(alternatives)= \(laps)= plan_at_once=
    plan_selects() { :; }
    test ! -f \(SuitePlan.folder)/\(settingsFile) || . \(SuitePlan.folder)/\(settingsFile)
    """

  /// Defines `ended CODE NAME`, which reports a program's end on a line of its own, and keeps the last failure's code.
  private static let ending: String = #"""
    code=0
    ended() {
      test "$1" = 0 || code=$1
      printf '\n%s\n' "\#(ProgramScript.endLine(of: "$2", code: "$1"))"
    }
    """#

  /// Defines `in_lane`, which runs a program unless another lane has, and `in_order`, which prints its output.
  ///
  /// A lane claims a program by creating its file, and wakes the printer with a line on descriptor 3.
  private static let laneFunctions: String = #"""
    in_lane() {
      test ! -e "$plan_output$1" && plan_selects "$2" || return 0
      (set -C; true >"$plan_output$1") 2>/dev/null || return 0
      { ("program_$1"); echo $? >"$plan_output$1.code"; } </dev/null >>"$plan_output$1" 2>&1 3>&-
      echo >&3
    }
    in_order() {
      plan_selects "$2" || return 0
      until test -s "$plan_output$1.code"; do read -r plan_line || break; done
      began "$2"
      cat "$plan_output$1"
      read -r plan_line <"$plan_output$1.code"
      ended "${plan_line:-1}" "$3"
    }
    plan_output=/tmp/.orrery-program-$$-
    """#

  private let steps: [Step]
  private let tool: String
  private let lanes: Int

  /// A script that runs up to `lanes` programs at a time if the plan runs packages at once.
  package init(of steps: [Step], builtBy tool: String, lanes: Int = 1) {
    precondition(!steps.isEmpty, "a script starts at least one program")
    (self.steps, self.tool, self.lanes) = (steps, tool, min(lanes, steps.count))
  }

  package var text: String {
    let began: String =
      #"began() { printf '%s\n' "\#(ProgramScript.header(of: "$1", builtBy: tool))"; }"#
    return ([Self.head, began] + (steps.count > 1 ? linesOfMany : linesOfOne) + [""])
      .joined(separator: "\n")
  }

  /// Without a shell around it, a single program's signal is seen as one.
  private var linesOfOne: [String] {
    let suite: String = steps[0].suite.shellQuoted
    return ["plan_selects \(suite) || exit 0", "began \(suite)", steps[0].text]
  }

  private var linesOfMany: [String] {
    let programs: [String] = zip(1..., steps).map { "program_\($0)() {\n  \($1.text)\n}" }
    let calls: [String] = zip(1..., steps).map {
      #"  "$1" \#($0) \#($1.suite.shellQuoted) \#($1.name.shellQuoted)"#
    }
    let inTurn: String = #"""
      in_turn() {
        plan_selects "$2" || return 0
        began "$2"
        ("program_$1")
        ended $? "$3"
      }
      each_program in_turn
      exit "$code"
      """#
    return [Self.ending] + programs + ["each_program() {"] + calls + ["}"] + linesOfLanes + [inTurn]
  }

  /// The lanes form a pipeline, since a program that a shell starts with `&` ignores SIGINT and SIGQUIT.
  private var linesOfLanes: [String] {
    guard lanes > 1 else { return [] }
    let pipeline: String = Array(repeating: "each_program in_lane", count: lanes)
      .joined(separator: " |\n    ")
    return [
      Self.laneFunctions, #"if test -n "$plan_at_once"; then"#,
      #"  { \#(pipeline); } 3>&1 | { each_program in_order; exit "$code"; }"#, "  exit", "fi",
    ]
  }

  /// The file through which a script learns a plan.
  static func settings(for plan: SuitePlan) -> (name: String, text: String) {
    var lines: [String] = plan.order.shuffleSeed.map { ["\(seed)=\($0)"] } ?? []
    if plan.runsPackagesAtOnce { lines.append("plan_at_once=1") }
    if plan.laps > 1 {
      // Go's timeout is for all laps together, and it can only stop all tests at a failure.
      let stop: String = plan.selection.count == 1 ? " -test.failfast" : ""
      lines.append("\(laps)='-test.count=\(plan.laps) -test.timeout=0\(stop)'")
    }
    if !plan.selection.isEmpty {
      // The tests without a suite come last, and are sought in every other program.
      let cases: [String] = functions(in: plan.selection).reversed().map { suite, tests in
        "    \(suite.isEmpty ? "*" : suite.shellQuoted)) \(names)='\(tests.joined(separator: " "))'"
          + " \(alternatives)='\(tests.joined(separator: "|"))' ;;"
      }
      lines +=
        ["plan_selects() {", "  case $1 in"] + cases + ["    *) return 1 ;;", "  esac", "}"]
    }
    return (settingsFile, (lines + [""]).joined(separator: "\n"))
  }

  /// The sorted names of the test functions of Go or Rust among some tests, by suite.
  ///
  /// No name has a character that the shell or a regular expression would interpret.
  static func functions(in tests: [TestName]) -> SortedMap<String, [String]> {
    var found: SortedMap<String, [String]> = SortedMap()
    let functions: [TestName] = tests.map { test in
      TestName(test.unnumberedName ?? test.name, in: test.group).selectable
    }
    for test in functions.sorted()
    where !test.name.isEmpty && found[test.group]?.last != test.name
      && test.name.allSatisfy({ $0.isLetter || $0.isNumber || "_:#".contains($0) })
    {
      found[test.group, default: []].append(test.name)
    }
    return found
  }
}
