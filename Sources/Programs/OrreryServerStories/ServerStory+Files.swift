import OrreryBase
import Reporting
import OrreryCapture
import ProtocolKit

/// The timeline entries about a lost write to a file that a failing server names in its last errors.
extension ServerStory {
  /// How many of the last logged errors are searched for words about files; a fatal error is often not the last.
  static let lastErrors: Int = 8

  /// The last write that a power loss or a failed sync undid, among the files that the server's last errors name.
  var lostWrite: (node: Int, write: CapturedDisk.Write, loss: Moment)? {
    guard calls.isEmpty, !failure.isLiveness, let node = failure.nodes.first, run.isServer(node)
    else { return nil }
    let start: Moment =
      run.capture.states.last { $0.node == node && $0.state == .starting && $0.moment <= end }?
      .moment
      ?? .boot
    let words: Set<Substring> = Set(
      run.capture.lines.filter {
        $0.node == node && start <= $0.moment && ($0.isError || $0.isComplaint)
      }
      .suffix(Self.lastErrors).flatMap {
        $0.text.split { !$0.isLetter && !$0.isNumber && !"._-".contains($0) }
      })
    for write in run.capture.disk(of: node).writes.reversed() {
      guard case .lost(let loss) = write.fate else { continue }
      if words.contains(write.file.name.fileName[...]) { return (node, write, loss) }
    }
    return nil
  }

  /// The report entries for a lost write to a file that the failing server names in its last errors: one for the write,
  /// and one for its loss.
  var fileSteps: [Step] {
    guard let (node, write, loss) = lostWrite else { return [] }
    let size: String = StoryWords.count(write.bytes.count, noun: "byte")
    let location: String = "\(write.file.name) at offset \(write.offset)"
    return [
      (write.moment, "\(NodeID(node)) writes \(size) to \(location) (never synced)"),
      (loss, "\(NodeID(node)) loses all or part of that write"),
    ]
  }
}
