import Determinism
import Testing

@testable import OrreryCapture

struct ExchangeReaderTests: WirePlayer {
  @Test func aRequestInPiecesCountsOnceAndHasItsReply() {
    var reader = ExchangeReader()
    #expect(reader.read(requests: Self.bytes("*2\r\n$4\r\nINCR\r\n"), masking: Secrets()) == nil)
    let request = reader.read(requests: Self.bytes("$1\r\nk\r\n"), masking: Secrets())
    #expect(request?.shape == "INCR" && request?.meaning.effect == .accumulates)
    #expect(reader.read(replies: Self.bytes(":1")).isEmpty)
    let answers = reader.read(replies: Self.bytes("\r\n"))
    #expect(answers.map(\.number) == [0] && answers.first?.error == nil)
  }

  @Test func aPipelineIsAnsweredWithItsLastReplyAndItsFirstError() {
    var reader = ExchangeReader()
    let get = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"
    #expect(reader.read(requests: Self.bytes(get + get), masking: Secrets())?.shape == "GET")
    #expect(reader.read(replies: Self.bytes("-LOADING wait\r\n")).isEmpty)
    #expect(reader.read(replies: Self.bytes(":1\r\n")).map { $0.error != nil } == [true])
  }

  @Test(arguments: ["/users/17/posts?page=2", "/users/9f3a-77b1/posts"])
  func requestsThatDifferInTheirValuesHaveOneShape(path: String) {
    var reader = ExchangeReader()
    let request = reader.read(
      requests: Self.bytes("PUT \(path) HTTP/1.1\r\n\r\n"), masking: Secrets())
    #expect(request?.shape == "PUT /users/?/posts" && request?.isHTTP == true)
    let answers = reader.read(replies: Self.bytes("HTTP/1.1 503 Busy\r\n\r\n"))
    #expect(answers.first?.error?.kind == .failure)
  }
}
