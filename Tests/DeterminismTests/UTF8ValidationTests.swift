import Testing

@testable import Determinism

struct UTF8ValidationTests {
  private static let valid: [[UInt8]] = [
    [0x61], [0xc3, 0xa9], [0xe2, 0x82, 0xac], [0xf0, 0x9f, 0x99, 0x82],
  ]

  @Test(
    arguments: [
      [0x80], [0xc3], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xf4, 0x90, 0x80, 0x80], [0xef, 0xbf],
    ] as [[UInt8]])
  func `the first invalid byte is found, wherever the parts are cut`(invalid: [UInt8]) {
    let part = [UInt8].validatedPart
    for length in [0, 1] + (part - 4...part + 1) + [2 * part] {
      for character in Self.valid {
        let text = [UInt8](repeating: 0x61, count: length) + character
        #expect(text.firstInvalidUTF8Offset == nil)
        #expect((text + invalid).firstInvalidUTF8Offset == text.count)
        #expect((text + invalid + text + invalid).firstInvalidUTF8Offset == text.count)
      }
    }
  }
}
