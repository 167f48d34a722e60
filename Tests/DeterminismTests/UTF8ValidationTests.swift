import Testing

@testable import Determinism

struct UTF8ValidationTests {
  @Test func `both ways find the same first invalid byte`() {
    let pieces: [[UInt8]] = [
      [0x61], [0xc3, 0xa9], [0xe2, 0x82, 0xac], [0xf0, 0x9f, 0x99, 0x82],
      [0x80], [0xc3], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xf4, 0x90, 0x80, 0x80], [0xe2, 0x82],
    ]
    var offsets: Set<Int?> = []
    for number in 0..<1_000 {
      let bytes = [number / 100, number / 10 % 10, number % 10].flatMap { pieces[$0] }
      #expect(bytes.firstInvalidUTF8Offset == bytes.firstInvalidUTF8OffsetByDecoding, "\(bytes)")
      offsets.insert(bytes.firstInvalidUTF8Offset)
    }
    #expect(offsets.isSuperset(of: [nil, 0, 1, 8]))
  }
}
