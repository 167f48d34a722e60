import Histories
import Testing

@testable import OrreryDrivers
@testable import OrreryServers

/// How an adaptive nemesis tells the kinds of messages and log lines of external programs apart.
@Suite struct ShapeTests {
  @Test func `log lines of one statement have one shape`() {
    let shapes = [
      "12:00:01.5 8e9e05c5 became leader at term 2", "12:07:44.1 a3f1 became leader at term 17",
      "12:00:01.5 8e9e05c5 became follower at term 2",
    ].map(LogShape.of)
    #expect(shapes[0] == shapes[1] && shapes[0] != shapes[2])
  }

  @Test func `messages of one type have one shape`() {
    let shapes = [("vote", 1), ("vote", 2), ("append", 1)].map { type, term in
      Packet(from: "n0", to: "n1", body: .body(type, with: [("term", .integer(term))])).shape
    }
    #expect(shapes[0] == shapes[1] && shapes[0] != shapes[2])
  }
}
