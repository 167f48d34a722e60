import OrreryRunners
import Testing

struct FailureKindTests {
  @Test(arguments: [
    "assert 1000 == 500", "AssertionError: connection refused",
    "Error: expect(received).toBe(expected)",
    "org.opentest4j.AssertionFailedError: expected: <1> but was: <2>", "Expected 1, got 2",
    "cart_test.go:12: total = 2, want 1", "",
  ])
  func `a failed comparison is an assertion`(message: String) {
    #expect(FailureKind(of: message) == .assertion)
  }

  @Test(arguments: [
    "ConnectionResetError: [Errno 104]", "psycopg2.errors.AdminShutdown: terminating",
    "httpx.ReadTimeout", "Errno::ECONNREFUSED: Failed to open TCP connection",
    "cart_test.go:12: Get \"http://localhost/\": EOF", "Error: socket hang up",
    "thrown: \"Exceeded timeout of 5000 ms for a test.", "Failed: Timeout >10.0s",
  ])
  func `an exception or a failed transport is an error`(message: String) {
    #expect(FailureKind(of: message) == .error)
  }
}
