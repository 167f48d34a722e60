/// Decodes the text files that users write, which PowerShell and Notepad may have saved as UTF-16.
package enum TextEncoding {
  /// Decodes UTF-8, UTF-16 or UTF-32, and drops a byte order mark.
  ///
  /// Without a mark, the zero bytes of the first character tell the encoding, as they do in YAML.
  package static func text(of bytes: [UInt8]) -> String {
    let head: [Bool] = bytes.prefix(4).map { $0 == 0 }
    let text: String
    if bytes.starts(with: [0xff, 0xfe, 0, 0]) || head == [false, true, true, true] {
      text = decode(bytes, as: UTF32.self, isLittleEndian: true)
    } else if head.starts(with: [true, true]) {
      text = decode(bytes, as: UTF32.self, isLittleEndian: false)
    } else if bytes.starts(with: [0xff, 0xfe]) || head.starts(with: [false, true]) {
      text = decode(bytes, as: UTF16.self, isLittleEndian: true)
    } else if bytes.starts(with: [0xfe, 0xff]) || head.starts(with: [true]) {
      text = decode(bytes, as: UTF16.self, isLittleEndian: false)
    } else {
      text = String(decoding: bytes, as: UTF8.self)
    }
    return text.unicodeScalars.first == "\u{feff}" ? String(text.unicodeScalars.dropFirst()) : text
  }

  private static func decode<Encoding: Unicode.Encoding>(
    _ bytes: [UInt8], as encoding: Encoding.Type, isLittleEndian: Bool
  ) -> String {
    let size: Int = MemoryLayout<Encoding.CodeUnit>.size
    let units: [Encoding.CodeUnit] = stride(from: 0, through: bytes.count - size, by: size).map {
      start in
      let unit: Encoding.CodeUnit = bytes[start..<(start + size)].reduce(0) {
        $0 << 8 | Encoding.CodeUnit($1)
      }
      return isLittleEndian ? unit.byteSwapped : unit
    }
    return String(decoding: units, as: encoding)
  }
}
