import ProtocolKit
import Text

/// Counts the lines of CTest, which quotes the output of the runners that it starts.
struct CTest: Runner {
  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    guard text.hasSuffix(" sec"), text.after(" Test ")?.trimmed.hasPrefix("#") == true else {
      return
    }
    transcript.emit(.counted(text.has("***Skipped") || text.has("***Not Run") ? .skipped : .passed))
  }
}
