import ProtocolKit
import Testing

@Suite struct NodeDigestTests {
  private func stream(of count: Int, changedAt change: Int? = nil) -> NodeDigest {
    var digest = NodeDigest(name: "n1")
    for item in 0..<count { digest.add(item == change ? 0 : 1, at: Int64(item)) }
    return digest
  }

  @Test(arguments: [1, 512, 513, 1_024, 5_001])
  func `the span holds the first difference, and is short`(count: Int) throws {
    let whole = stream(of: count)
    #expect(whole.divergence(from: stream(of: count)) == nil)
    for place in [0, count / 3, count / 2, count - 1] {
      for other in [stream(of: count, changedAt: place), stream(of: place)] {
        let span = try #require(whole.divergence(from: other))
        #expect(span.contains(Int64(place)) && span.count <= 1 + count / 256)
        #expect(other.divergence(from: whole) == span)
      }
    }
  }
}
