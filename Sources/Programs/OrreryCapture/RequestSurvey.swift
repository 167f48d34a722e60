/// The requests that each test of a suite causes in a run without faults.
package struct RequestSurvey: Equatable, Sendable {
  /// What can be done to one request; the raw values are the names in a scenario.
  package enum Fault: String, CaseIterable, Sendable {
    /// It takes effect, and its reply is lost.
    case lostReply = "lost-reply"
    /// Its connection is reset before it arrives.
    case reset
    /// Its sender crashes while it is on its way.
    case crash
    /// Its sender is paused until another replica has taken over the work.
    case takeover
    /// Its server is paused for longer than the usual timeouts.
    case timeout
  }

  package enum Effect: String, CaseIterable, Sendable {
    case read, write
    /// A write that a client can get wrong if it loses the reply.
    case unsafeWrite = "unsafe-write"
  }

  package struct Request: Equatable, Sendable {
    /// A hash of the roles at both ends, and of the request without its values.
    package let shape: UInt32
    /// A hash of that and of the request before it on its connection, which stands for its call site.
    package let site: UInt32
    package let effect: Effect
    /// The faults that suit it; none for a request of a fixture.
    package var faults: [Fault]

    package init(shape: UInt32, site: UInt32, effect: Effect, faults: [Fault]) {
      (self.shape, self.site, self.effect, self.faults) = (shape, site, effect, faults)
    }
  }

  package struct Course: Equatable, Sendable {
    /// The name that the runner announces; empty if it announces none.
    package let test: String
    /// The nanoseconds until the test had its outcome.
    package var length: Int64
    /// The places in `requests` of all that it causes, in their order.
    package var requests: [Int]

    package init(of test: String, length: Int64, requests: [Int]) {
      (self.test, self.length, self.requests) = (test, length, requests)
    }
  }

  /// The distinct requests.
  package var requests: [Request] = []
  /// In the order of the suite; a test without traffic has none.
  package var courses: [Course] = []

  package init() {}
}
