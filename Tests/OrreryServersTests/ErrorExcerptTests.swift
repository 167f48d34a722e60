import ProtocolKit
import Testing

@testable import OrreryServers

/// Which lines of a server's log a finding quotes.
struct ErrorExcerptTests {
  /// Puts each part into a log with 30 ordinary lines before and after it.
  private func quote(_ parts: String...) -> String {
    var log = ServerLog()
    for part in parts + [""] {
      for number in 1...30 { log.add("step \(number) is done") }
      for line in part.split(separator: "\n") { log.add(String(line)) }
    }
    return log.reason(ofStart: true).text
  }

  @Test(arguments: [
    #"{"t":{"$date":"2020"},"s":"E",  "c":"CONTROL","id":1,"ctx":"main","msg":"Stop","attr":{"error":"REASON"}}"#,
    #"{"s":"F","msg":"REASON"}"#, #"{"level":"fatal","ts":1.5,"msg":"REASON"}"#,
    "2020-01-01T00:00:00.000+0000 E  STORAGE  [initandlisten] REASON",
    "2020-01-01  0:00:00 0 [ERROR] REASON",
    "2020-01-01T00:00:00.1Z 0 [ERROR] [MY-010262] [Server] REASON",
    "2020-01-01 00:00:00.000 UTC [7] FATAL:  REASON", "nginx: [emerg] REASON",
    "2020/01/01 00:00:00 [alert] 7#7: REASON", "BOOT FAILED\n===========\nREASON",
    "=CRASH REPORT==== 1-Jan-2020 ===\n  crasher:\n    REASON",
    "Exception in thread \"main\" java.lang.Error: x\n"
      + String(repeating: "\tat a.B.c(B.java:1)\n", count: 9)
      + "Caused by: java.io.IOException: REASON",
    "panic: REASON\n\ngoroutine 1 [running]:", "F0101 00:00:00.000000       7 main.go:9] REASON",
    "Jan 01 00:00:00.200 crit    [QUORUM] REASON", "time=2020 level=error msg=REASON",
    "\u{1b}[31mERROR\u{1b}[0m REASON",
    "Traceback (most recent call last):\n"
      + String(repeating: "  File \"a.py\", line 1, in f\n    f()\n", count: 9)
      + "KeyError: REASON",
    "start.sh: 3: REASON: not found", "TypeError: REASON", "could not read REASON",
    "2026.01.01 00:00:00.2 [ 1 ] {} <Error> Application: REASON\n"
      + String(repeating: "0. /lib/a.so(DB::Exception::Exception(int)+0x31)\n", count: 9),
  ])
  func `the reason is found among many lines`(error: String) {
    let quoted: String = quote(error)
    #expect(quoted.contains("REASON") && !quoted.contains("step 15"), "\(quoted)")
  }

  @Test(arguments: [
    "FATAL:  REASON", #"{"s":"F","msg":"REASON"}"#, "panic: REASON",
    "0 [ERROR] REASON\n0 [Note] shutting down\n0 [ERROR] no engine\n0 [ERROR] Aborting",
  ])
  func `an error that the server survived is not the main one`(fatal: String) {
    let lines: [String] =
      ["0 [ERROR] HARMLESS"] + Array(repeating: "work", count: 30)
      + fatal.split(separator: "\n").map { String($0).readableLogLine }
    #expect(ErrorExcerpt(of: lines)?.headline.contains("REASON") == true)
  }

  @Test func `each distinct error is quoted once, up to a limit`() {
    let again: String = (1...20).map { "ERROR request \($0) has no volume" }.joined(separator: "\n")
    let quoted: String = quote("ERROR no limit", "ERROR REASON", again)
    #expect(quoted.contains("REASON") && quoted.ranges(of: "no volume").count == 1, "\(quoted)")
    let many: [String] = (1...40).map { "ERROR " + String(repeating: "x", count: $0) }
    #expect(ErrorExcerpt(of: many + ["done"])?.quoted.count == 9)
  }

  @Test func `the routine complaints of Redis are left out`() {
    let lines: [String] = [
      "# You requested maxclients of 10000 requiring at least 10032 max file descriptors.",
      "# Server can't set maximum open files to 10032 because of OS error: Operation not permitted.",
      "# Server initialized", "* Reading RDB base file on AOF loading...", "# Bad file format",
    ].map { "7:M 01 Jan 2026 00:00:00.000 " + $0 }
    #expect(ErrorExcerpt(of: lines)?.quoted == [lines[4]])
  }

  @Test(arguments: [
    "00:00:00 [E] x", "[E 260101 00:00:00 web:1] x", "01-01 00:00:00.000 E/Store(7): x",
    "ERROR:app.db:x", "E, [2026-01-01T00:00:00.1 #7] x",
    "[2026-01-01 00:00:00.1 +0000] E [a.c:1] x",
    #"ts=1 msg="a LOG" level="error""#, "[2026-01-01 00:00:00,000: ERROR/MainProcess] x",
    "ERRO[0001] x", "[Thu Jan 01 00:00:00 2026] [core:error] x", "2026-01-01\terror\tx",
    "2026-01-01 [error    ] x", "PHP Fatal error:  Uncaught PDOException: x", "Uncaught Error: x",
    "a.rb:3:in `f': x (RuntimeError)", "Caused by: a.Timeout: x", "http: panic serving 10.0.0.1: x",
    "PG::ConnectionBad: FATAL:  the database system is in recovery mode", "KeyError: 'DEBUG'",
    "psycopg2.OperationalError: FATAL:  the database system is in recovery mode",
  ])
  func `an error is known in any notation`(line: String) {
    #expect(LogReader.severities(of: [line])[0] >= .error)
  }

  @Test(
    arguments: [
      ("W, [2026-01-01 #7] failed", .warning), ("1 <Warning> failed", .warning),
      ("PHP Warning:  x", .warning), ("1 <Information> failed", .harmless),
      ("I/O error on a", .complaint), ("ERROR: x level=info", .error), ("read a[e]", .harmless),
    ] as [(String, Severity)])
  func `a level counts before the words`(line: String, severity: Severity) {
    #expect(LogReader.severities(of: [line]) == [severity])
  }

  @Test(arguments: [
    "Traceback (most recent call last):|  File \"a.py\", line 1, in f|    raise Error|a.Gone: REASON",
    "panic: REASON|goroutine 1 [running]:|errors.fail(0x1)|\t/a/error.go:3 +0x1|created by a.b",
    "java.io.IOException: REASON|\tat a.Error.b(Error.java:1)|\t... 3 more",
    "a.rb:3:in `f': REASON (IOError)|\tfrom a.rb:4:in `fail'|a.rb:5:in `error'",
    "PHP Fatal error:  REASON|Stack trace:|#0 /a.php(3): fail()|  thrown in /a.php on line 3",
  ])
  func `all of a stack trace but its message is frames`(trace: String) {
    let lines: [String] = trace.split(separator: "|").map(String.init)
    for (line, severity) in zip(lines, LogReader.severities(of: lines)) {
      #expect(line.contains("REASON") ? severity >= .error : severity == .frame, "\(line)")
    }
  }

  @Test func `a log that ends with frames is quoted by their error`() {
    var log = ServerLog()
    log.add("TypeError: REASON")
    for _ in 1...9 { log.add("    at f (a.js:1:1)") }
    #expect(log.ending.text == "its log ends with [TypeError: REASON] and a stack trace")
  }

  @Test(arguments: [
    "0 [Warning] error: HARMLESS", "[7] FATAL:  the database system is starting up HARMLESS",
    #"{"s":"I","msg":"fatal error HARMLESS"}"#, "opened error.log for HARMLESS",
  ])
  func `a line that only sounds bad yields to an error`(line: String) {
    let quoted: String = quote(line, "ERROR: REASON")
    #expect(quoted.contains("REASON") && !quoted.contains("HARMLESS"), "\(quoted)")
  }

  @Test(arguments: [
    "psycopg2.OperationalError: connection failed: FATAL:  the database system is in recovery mode",
    "org.postgresql.util.PSQLException: FATAL: the database system is starting up",
    "2026/01/01 00:00:07 pq: the database system is shutting down",
    "psycopg.errors.AdminShutdown: terminating connection due to administrator command",
  ])
  func `a client that quotes PostgreSQL has an error`(line: String) {
    let quoted: String = quote("[7] FATAL:  57P03: the database system is HARMLESS", line)
    #expect(quoted.contains(line) && !quoted.contains("HARMLESS"), "\(quoted)")
  }

  @Test func `a late traceback comes with the error before it`() {
    let traceback =
      "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\n    f()\nOSError: LATE"
    let quoted: String = quote("2020-01-01 00:00:00,000 ERROR: REASON", traceback)
    #expect(quoted.contains(/REASON.*LATE/), "\(quoted)")
  }

  @Test func `a log without an error is quoted by its end`() {
    #expect(quote().hasPrefix("its log ends with [step 25 is done | "))
  }

  @Test func `an early error outlasts a long log`() {
    var log = ServerLog()
    log.add("ERROR: REASON")
    for number in 1...7_000 { log.add("\(number)") }
    #expect(log.reason(ofStart: true).text.contains("REASON"))
    #expect(!log.reason(ofStart: false).text.contains("REASON"))
  }
}
