import OrreryCapture
import ProtocolKit

/// What became of the files that a server names when it gives up.
extension ServerStory {
  /// The last write to such a file that a power loss or a failed sync took.
  var lostWrite: (node: Int, write: CapturedDisk.Write, loss: Moment)? {
    guard calls.isEmpty, !failure.isSilence, let node = failure.nodes.first, run.isServer(node)
    else { return nil }
    let start: Moment =
      run.capture.states.last { $0.node == node && $0.state == .starting && $0.moment <= end }?
      .moment
      ?? .boot
    let words: Set<Substring> = Set(
      run.capture.lines.filter {
        $0.node == node && start <= $0.moment && ($0.isError || $0.isComplaint)
      }
      .suffix(8).flatMap { $0.text.split { !$0.isLetter && !$0.isNumber && !"._-".contains($0) } })
    for write in run.capture.disk(of: node).writes.reversed() {
      guard case .lost(let loss) = write.fate, let name = write.file.name.split(separator: "/").last
      else { continue }
      if words.contains(name) { return (node, write, loss) }
    }
    return nil
  }

  var fileSteps: [Step] {
    guard let (node, write, loss) = lostWrite else { return [] }
    let size: String = StoryWords.count(write.bytes.count, noun: "byte")
    let place: String = "\(write.file.name) at offset \(write.offset)"
    return [
      (write.moment, "\(NodeID(node)) writes \(size) to \(place) (never synced)"),
      (loss, "\(NodeID(node)) loses all or part of that write"),
    ]
  }
}
