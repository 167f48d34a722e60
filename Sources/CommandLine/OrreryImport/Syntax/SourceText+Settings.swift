import OrreryPlatform
package import Text

extension SourceText {
  /// Decodes a configuration file in any encoding of Unicode, such as the UTF-16 of PowerShell's files.
  ///
  /// Java's properties are in Latin-1, but only their comments and secrets tend to go beyond ASCII.
  package init(settings bytes: [UInt8], file: String) {
    self.init((try? FileText.decode(bytes)) ?? String(decoding: bytes, as: UTF8.self), file: file)
  }

  /// Returns a copy of the file in which the lines with the given numbers are empty, so that all other lines keep their
  /// numbers.
  package func blanking(lines numbers: [Int]) -> SourceText {
    guard !numbers.isEmpty else { return self }
    let kept: [Substring] = SettingsLine.all(in: self).map {
      numbers.contains($0.number) ? "" : $0.text
    }
    return SourceText(kept.joined(separator: "\n"), file: file)
  }
}
