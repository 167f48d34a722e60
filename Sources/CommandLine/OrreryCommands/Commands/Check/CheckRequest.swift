import OrreryPlatform

/// What a supervisor asks of its check worker: to judge the history in one file.
struct CheckRequest {
  let path: String

  /// The request on the wire; a path may contain line breaks but never NUL, which stands in for them.
  var line: String { strstr(path, "\n") == nil ? path : Self.exchanged(in: path) }

  private static func exchanged(in text: String) -> String {
    let lineBreak = UInt8(ascii: "\n")
    let bytes = text.utf8.map { $0 == 0 ? lineBreak : $0 == lineBreak ? 0 : $0 }
    return String(decoding: bytes, as: UTF8.self)
  }
}

extension CheckRequest {
  /// Parses a line.
  init(line: String) {
    self.init(path: strlen(line) == line.utf8.count ? line : Self.exchanged(in: line))
  }
}
