/// The shell functions by which a run starts the test program of a Swift package, as `swift test` would.
package enum SwiftTestScript {
  /// Turns Swift Testing's event stream into its usual lines, with each test's full identifier in place of its name.
  ///
  /// The usual lines do not tell namesakes in different suites apart, and the library writes its JUnit report only
  /// if it does not crash. All output goes to standard error, which `sed` does not buffer.
  private static let rendering: String = #"""
    /.\{"kind":"(event|test)","payload":/ {
      h
      s/\{"kind":"(event|test)","payload":.*//
      w /dev/stderr
      g
      s/^.*(\{"kind":"(event|test)","payload":)/\1/
    }
    /^\{"kind":"test","payload":/ d
    /^\{"kind":"event","payload":/ {
      /"messages":\[\]|"kind":"testCase/ d
      s/("text":")Test .* (started\."\}.*"testID":"([^"]|\\")*"\},"version")/\1Test @ID@ \2/
      /"kind":"testEnded"/ s/("text":")Test .* ((passed|failed|was cancelled) after [0-9])/\1Test @ID@ \2/
      /"kind":"testSkipped"/ s/("text":")Test .* (skipped(\."|: \\"))/\1Test @ID@ \2/
      /"kind":"issueRecorded"/ {
        s/"_testCase":\{"displayName":"(([^"\\]|\\.)*)".*"messages":\#
    \[\{"symbol":"[A-Za-z]*","text":"([^"\\]|\\.)*/& (for \1)/
        s/"text":"/&Test @ID@ recorded an issue@AT@: /
        s/("sourceLocation":\{[^}]*"fileID":"([^"]*\/)?([^"]*)"[^}]*"line":([0-9]+).*)@AT@/\1 at \3:\4/
        s/@AT@//
      }
      s/@ID@(.*)\],"testID":"(.*)"\},"version".*/\2\1]/
      s/@ID@/«unknown»/
      s/^.*"messages":\[//
      s/"\}\].*$//
      s/"\},\{"symbol":"[A-Za-z]*","text":"/\n↳ /g
      s/^\{"symbol":"pass","text":"/✔ /
      s/^\{"symbol":"fail","text":"/✘ /
      s/^\{"symbol":"skip","text":"/➜ /
      s/^\{"symbol":"warning","text":"/⚠ /
      s/^\{"symbol":"passWithKnownIssue","text":"/━ /
      s/^\{"symbol":"[A-Za-z]*","text":"/◇ /
      s/\\(["\/\\])/\1/g
    }
    w /dev/stderr
    """#

  /// The exit code by which Swift Testing says that it has found no test, which is no failure for SwiftPM.
  private static let noTests: Int = 69

  /// Defines `xctest`, `xctest_each` and `swift_testing`, which start `$program` and note a failure in `$code`.
  ///
  /// `xctest_each` takes a number of processes and a file with a test on each line. The least verbosity silences
  /// Swift Testing's own lines. Swift's backtracer would have to trace the crashed program, which a node cannot do.
  package static let functions: String = #"""
    code=0
    export SWIFT_BACKTRACE="${SWIFT_BACKTRACE-enable=no}"
    exec 3>&1
    xctest() { "$program" "$@" 3>&- || code=$?; }
    xctest_each() {
      xargs -P "$1" -I % sh -c '"$0" "$1" || exit 1' "$program" % <"$2" 3>&- || code=1
    }
    swift_testing() {
      status=$({
        {
          "$program" --testing-library swift-testing --verbosity \#(Int.min) \
            --event-stream-version 0 --event-stream-output-path /dev/stderr \
            "$@" 2>&1 >&3 3>&- 4>&-
          echo $? >&4
        } | LC_ALL=C sed -nE '
    \#(rendering)
    '
      } 4>&1)
      case $status in 0 | \#(noTests)) ;; *) code=${status:-1} ;; esac
    }
    """#
}
