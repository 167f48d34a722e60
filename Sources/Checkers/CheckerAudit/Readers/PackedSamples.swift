import Histories

/// Files that gzip has packed, which no editor shows.
enum PackedSamples {
  /// A history in a block with the fixed code, and one in a block with a code of its own.
  static let all = [fixed, dynamic].map(bytes)

  private static let fixed = """
    1f8b08080000000002ff682e65646e00abb62a28ca4f4e2d2e5630d051b02aa92c4855b0cacc2bcbcf4e0572d3\
    14acca8b324b40ccb2c49cd25405c35aae6a2c1af2b3092a36c46a7a516a620a5c7d5e660e761d30e35154034d\
    070036b2af21bc000000
    """
  private static let dynamic = """
    1f8b080000000000020395d04b0a83401084e17d4ed107c8c279f89adb8430013164448d2148eeae2e8586ccbf\
    eb86aa5a7c6b18c6748fd324c555c2fc1da284eeb5a43eeeef43c267ece6e35c6ecf7794e277599542eaff864d\
    c6baabf5863e7f4edb8cfddaeb0d7dff9cced13188c7601f8f7c3cf669904f837d2cf2b1d8a7443e25f669914f\
    8b7d1cf271d8a7423e15f67184670f6fde19cb327c040000
    """

  /// A text as gzip stores it when packing does not pay, with the right checksum.
  static func stored(_ text: [UInt8]) -> [UInt8] {
    var checksum = CRC32()
    checksum.add(text[...])
    let length = [
      UInt8(truncatingIfNeeded: text.count), UInt8(truncatingIfNeeded: text.count >> 8),
    ]
    let numbers = [checksum.value, UInt32(text.count)].flatMap { number in
      (0..<4).map { UInt8(truncatingIfNeeded: number >> UInt32(8 * $0)) }
    }
    return [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 1] + length + length.map(~) + text + numbers
  }

  private static func bytes(_ digits: String) -> [UInt8] {
    let digits = Array(digits.utf8)
    return stride(from: 0, to: digits.count, by: 2).map { place in
      UInt8(String(decoding: digits[place...place + 1], as: UTF8.self), radix: 16) ?? 0
    }
  }
}
