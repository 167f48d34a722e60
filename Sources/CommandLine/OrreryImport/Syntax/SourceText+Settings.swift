import OrreryPlatform
import OrreryUserFiles
package import Text

extension SourceText {
  /// Decodes a configuration file; Java's properties may also be in Latin-1.
  package init(settings bytes: [UInt8], file: String) throws(ScenarioError) {
    do throws(ScenarioError) {
      try self.init(bytes: bytes, file: file)
    } catch {
      guard file.lowercased().hasSuffix(".properties"), !FileText.isWide(bytes),
        let text = String(bytes: bytes, encoding: .isoLatin1)
      else { throw error }
      self.init(text, file: file)
    }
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
