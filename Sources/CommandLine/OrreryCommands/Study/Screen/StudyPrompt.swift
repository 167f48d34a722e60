import Terminal

/// Where the commands of a study come from: a keyboard with completion, or anything else line by line.
struct StudyPrompt {
  private var line = InputLine()
  private let isTerminal: Bool
  private let width: Int

  init(isTerminal: Bool, width: Int) {
    (self.isTerminal, self.width) = (isTerminal, width)
  }

  /// The next command, after a prompt; nil when there are no more.
  mutating func next(for session: StudySession) -> String? {
    guard isTerminal, RawTerminal.enter(fullScreen: false) else {
      StandardOutput.write(session.prompt)
      let line = readLine()
      // A reader of the answers wants to see what was asked.
      StandardOutput.write((line ?? "") + "\n")
      return line
    }
    defer { RawTerminal.leave() }
    while true {
      show(session.prompt)
      switch RawTerminal.wait() {
      case .resized: continue
      case .closed: return nil
      case .keys(let keys):
        for key in keys {
          if key == .control("d"), line.text.isEmpty { return end("\n", with: nil) }
          switch line.press(key, completing: { session.completions(of: $0) }) {
          case .goesOn: continue
          case .cancelled: return end("^C\n", with: "")
          case .done(let text):
            show(session.prompt, done: text)
            return end("\n", with: text)
          }
        }
      }
    }
  }

  private func end(_ text: String, with line: String?) -> String? {
    StandardOutput.write(text)
    return line
  }

  /// Writes the prompt and what is typed over the last line; of a long command its end.
  private func show(_ prompt: String, done: String? = nil) {
    let room = max(8, width - prompt.count - 1)
    let text = String((done ?? line.text).suffix(room))
    let back = min(line.text.count - line.cursor, text.count)
    let move = done == nil && back > 0 ? "\u{1B}[\(back)D" : ""
    StandardOutput.writeVerbatim("\r\(prompt)\(text)\u{1B}[K\(move)")
  }
}
