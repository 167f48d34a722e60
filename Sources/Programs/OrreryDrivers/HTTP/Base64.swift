/// The encoding of RFC 4648, in which gRPC gateways carry bytes.
enum Base64 {
  private static let digits: [UInt8] = Array(
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
  private static let padding: UInt8 = UInt8(ascii: "=")

  static func encoding(_ text: String) -> String {
    var (result, bits, count): ([UInt8], Int, Int) = ([], 0, 0)
    for byte in text.utf8 {
      (bits, count) = ((bits & 0xff) << 8 | Int(byte), count + 8)
      while count >= 6 {
        count -= 6
        result.append(digits[bits >> count & 63])
      }
    }
    if count > 0 { result.append(digits[bits << (6 - count) & 63]) }
    while result.count % 4 != 0 { result.append(padding) }
    return String(decoding: result, as: UTF8.self)
  }

  /// Nil if the text has other characters.
  static func decoding(_ text: String) -> String? {
    var (result, bits, count): ([UInt8], Int, Int) = ([], 0, 0)
    for character in text.utf8 where character != padding {
      guard let digit = digits.firstIndex(of: character) else { return nil }
      (bits, count) = ((bits & 0xff) << 6 | digit, count + 6)
      guard count >= 8 else { continue }
      count -= 8
      result.append(UInt8(bits >> count & 0xff))
    }
    return String(decoding: result, as: UTF8.self)
  }
}
