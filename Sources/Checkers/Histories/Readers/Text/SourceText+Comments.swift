/// What people put around the events of a file.
extension SourceText {
  /// Passes white space, and comments from `//`, `;` or `#` to the end of their lines.
  mutating func skipComments() {
    skipSpace()
    while beginsComment {
      skipLine()
      skipSpace()
    }
  }

  /// Whether a comment comes next; the `#` of an EDN set, tag or discarded form begins none.
  var beginsComment: Bool {
    switch next {
    case UInt8(ascii: ";"): return true
    case UInt8(ascii: "/"): return second == UInt8(ascii: "/")
    case UInt8(ascii: "#"):
      if second == UInt8(ascii: "_") { return false }
      var ahead = self
      ahead.offset += 1
      let tag = ahead.pass { !$0.endsAtom }
      if tag.isEmpty, ahead.next?.isSpace != false { return true }
      // A tag with an event behind it must not hide that event.
      _ = ahead.pass { $0.isSpace && $0 != UInt8(ascii: "\n") }
      return !"{[#".utf8.contains { $0 == ahead.next }
    default: return false
    }
  }

  /// The error for the first line that is the fence of a Markdown code block, if there is one.
  var markdownFence: HistoryError? {
    var line = self
    line.offset = start
    while line.next != nil {
      line.skipSpace()
      let rest = bytes[line.offset...]
      if rest.starts(with: "```".utf8) || rest.starts(with: "~~~".utf8) {
        return error(
          at: line.offset, message: "this line is the fence of a Markdown code block",
          fix: "keep only what stands between the fences")
      }
      line.skipLine()
    }
    return nil
  }
}
