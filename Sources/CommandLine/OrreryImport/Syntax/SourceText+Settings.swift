package import Text

extension SourceText {
  /// Decodes a configuration file as UTF-8, or as UTF-16 if it has a byte order mark, as PowerShell's files do.
  ///
  /// Java's properties are in Latin-1, but only their comments and secrets tend to go beyond ASCII.
  package init(settings bytes: [UInt8], file: String) {
    let isLittleEndian: Bool = bytes.starts(with: [0xff, 0xfe])
    guard isLittleEndian || bytes.starts(with: [0xfe, 0xff]) else {
      self.init(String(decoding: bytes, as: UTF8.self), file: file)
      return
    }
    let units: [UInt16] = stride(from: 0, to: bytes.count - 1, by: 2).map {
      let unit: UInt16 = UInt16(bytes[$0]) << 8 | UInt16(bytes[$0 + 1])
      return isLittleEndian ? unit.byteSwapped : unit
    }
    self.init(String(decoding: units, as: UTF16.self), file: file)
  }

  /// Returns the file with some lines emptied, so that all other lines keep their numbers.
  package func blanking(lines numbers: [Int]) -> SourceText {
    guard !numbers.isEmpty else { return self }
    let kept: [Substring] = SettingsLine.all(in: self).map {
      numbers.contains($0.number) ? "" : $0.text
    }
    return SourceText(kept.joined(separator: "\n"), file: file)
  }
}
