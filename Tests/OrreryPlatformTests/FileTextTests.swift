import OrreryPlatform
import Testing

struct FileTextTests {
  @Test(
    arguments: [
      [0x61, 0xc3, 0xa9], [0xef, 0xbb, 0xbf, 0x61, 0xc3, 0xa9], [0xff, 0xfe, 0x61, 0, 0xe9, 0],
      [0xfe, 0xff, 0, 0x61, 0, 0xe9], [0xff, 0xfe, 0, 0, 0x61, 0, 0, 0, 0xe9, 0, 0, 0],
      [0, 0, 0xfe, 0xff, 0, 0, 0, 0x61, 0, 0, 0, 0xe9],
    ] as [[UInt8]])
  func `a mark names the encoding, and is dropped`(bytes: [UInt8]) throws {
    #expect(try FileText.decode(bytes) == "aé")
  }

  @Test(
    arguments: [
      ([0x61, 0xe9], .notUTF8), ([0x61, 0, 0x62, 0], .unmarked), ([0, 0x61, 0, 0x62], .unmarked),
      ([0xff, 0xfe, 0, 0xd8, 0x61, 0], .damaged),
    ] as [([UInt8], FileText.Refusal)])
  func `other bytes are refused with the cause`(bytes: [UInt8], refusal: FileText.Refusal) {
    #expect(throws: refusal) { try FileText.decode(bytes) }
  }
}
