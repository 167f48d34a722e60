import Determinism

import enum OrreryPlatform.FileText

/// The text of one file together with the name by which messages call it.
public struct SourceText: Hashable, Sendable {
  /// The name of the file as the user gave it.
  public let file: String

  /// The whole text, without a byte order mark.
  public let text: String

  /// Wraps text that is already known to be valid Unicode.
  public init(_ text: String, file: String) {
    let hasMark = text.unicodeScalars.first == "\u{FEFF}"
    self.text = hasMark ? String(text.unicodeScalars.dropFirst()) : text
    self.file = file
  }

  /// Decodes a file in UTF-8, or in UTF-16 or UTF-32 with a byte order mark; anything else is an error.
  public init(bytes: [UInt8], file: String) throws(ScenarioError) {
    do throws(FileText.Refusal) {
      self.init(try FileText.decode(bytes), file: file)
    } catch {
      let firstBadByte: Int? = error == .notUTF8 ? bytes.firstInvalidUTF8Offset : nil
      let readable: SourceText = SourceText(
        String(decoding: bytes.prefix(firstBadByte ?? 0), as: UTF8.self), file: file)
      throw ScenarioError(
        in: readable, at: SourceSpan(start: readable.end, width: 1),
        "the file \(error.cause)\(firstBadByte == nil ? "" : " from here on")",
        hint: FileText.Refusal.cure)
    }
  }

  /// The position just after the last character.
  var end: SourcePosition {
    var scanner = JSON5Scanner(self)
    while scanner.current != nil { scanner.advance() }
    return scanner.position
  }

  /// The text of a line counted from one, without its line break; empty past the end.
  func line(_ number: Int) -> String {
    var current = 1
    var line = String.UnicodeScalarView()
    var previous: Unicode.Scalar = " "
    for scalar in text.unicodeScalars {
      let endsPair = scalar == "\n" && previous == "\r"
      previous = scalar
      if endsPair { continue }
      if scalar == "\n" || scalar == "\r" {
        if current == number { break }
        current += 1
      } else if current == number {
        line.append(scalar)
      }
    }
    return String(line)
  }
}
