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
    return log.reason(ofStart: true)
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
    "time=2020 level=error msg=REASON", "\u{1b}[31mERROR\u{1b}[0m REASON",
    "Traceback (most recent call last):\n"
      + String(repeating: "  File \"a.py\", line 1, in f\n    f()\n", count: 9)
      + "KeyError: REASON",
    "start.sh: 3: REASON: not found", "TypeError: REASON", "could not read REASON",
  ])
  func `the reason is found among many lines`(error: String) {
    let quoted: String = quote(error)
    #expect(quoted.contains("REASON") && !quoted.contains("step 15"), "\(quoted)")
  }

  @Test(arguments: [
    "FATAL:  REASON", #"{"s":"F","msg":"REASON"}"#, "panic: REASON",
    "0 [ERROR] REASON\n0 [Note] shutting down\n0 [ERROR] no engine\n0 [ERROR] Aborting",
  ])
  func `an error that the server survived is not quoted`(fatal: String) {
    let quoted: String = quote("0 [ERROR] HARMLESS", fatal)
    #expect(quoted.contains("REASON") && !quoted.contains("HARMLESS"), "\(quoted)")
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
    #expect(log.reason(ofStart: true).contains("REASON"))
    #expect(!log.reason(ofStart: false).contains("REASON"))
  }
}
