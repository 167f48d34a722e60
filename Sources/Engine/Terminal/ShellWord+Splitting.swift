extension ShellWord {
  /// Splits a command line at spaces, with a shell's quotes and backslashes; returns nil if a quote stays open.
  package static func split(_ text: String) -> [String]? {
    var (words, word, quote) = ([String](), String?.none, Unicode.Scalar?.none)
    var rest = text.unicodeScalars[...]
    while let scalar = rest.popFirst() {
      if scalar == "\\", quote != "'", let next = rest.popFirst() {
        word = (word ?? "") + String(next)
      } else if scalar == quote || quote == nil && (scalar == "'" || scalar == "\"") {
        (word, quote) = (word ?? "", quote == nil ? scalar : nil)
      } else if scalar == " ", quote == nil {
        words += word.take().map { [$0] } ?? []
      } else {
        word = (word ?? "") + String(scalar)
      }
    }
    return quote == nil ? words + (word.map { [$0] } ?? []) : nil
  }
}
