import Determinism
import ProtocolKit
import TestKit
import Testing

/// Where a request goes after redirects and timeouts.
@Suite struct OpenRequestTests {
  @Test(arguments: [NodeID(1), NodeID(0), nil])
  func `only the name of another server is followed at once`(hint: NodeID?) {
    var requests = RequestCounter(incarnation: 0)
    var request = OpenRequest(to: NodeID(0))
    let first = request.attempt(&requests)
    #expect(request.id == first)
    var pause: Nanoseconds?
    var node = ScriptedNode<Letter>(NodeID(3))
    node.perform { pause = request.redirect(to: hint, among: Membership([NodeID(2)]), &$0) }
    #expect((pause == nil) == (hint == NodeID(1)))
    #expect(request.server == hint ?? NodeID(2))
    #expect(request.id == nil, "a copy of the refusal counts for nothing")
  }

  @Test func `the pause lies within the client's backoff`() {
    let backoff: ClosedRange<Nanoseconds> = Nanoseconds.seconds(1)...Nanoseconds.seconds(2)
    var request = OpenRequest(to: NodeID(0))
    var pause: Nanoseconds?
    var node = ScriptedNode<Letter>(NodeID(3))
    node.perform { pause = request.redirect(to: nil, among: .first(3), backoff: backoff, &$0) }
    #expect(pause.map(backoff.contains) == true)
  }

  @Test(arguments: RetryPolicy.allCases)
  func `a policy holds until the attempts are used up`(policy: RetryPolicy) {
    var request = OpenRequest(to: NodeID(0))
    let steps = (1...3).map { _ in request.timeOut(retry: policy, attempts: 3) }
    #expect(steps == [policy, policy, .never])
  }
}
