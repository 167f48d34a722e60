import OrreryBase

/// The places in the programs' own code from which they have sent, written and synced.
///
/// Each system call of a node ends the origin before it, so whatever is stamped in between belongs to that one call.
package struct CapturedOrigins {
  private typealias Entry = (since: Moment, stack: Int?)

  /// The distinct stacks, each with its innermost frame first, as in `send_vote (tpc.c:67)`.
  private var stacks: [[String]] = []
  private var numbers: [[String]: Int] = [:]
  private var entries: [Int: [Entry]] = [:]

  func isOpen(at node: Int) -> Bool { entries[node]?.last?.stack != nil }

  mutating func add(_ frames: [String], at node: Int, since moment: Moment) {
    if !frames.isEmpty, numbers[frames] == nil {
      numbers[frames] = stacks.count
      stacks.append(frames)
    }
    entries[node, default: []].append((moment, numbers[frames]))
  }

  /// The frames of the call that a node was making at a moment; empty if they are not known.
  package func frames(of node: Int, at moment: Moment) -> [String] {
    guard let all = entries[node] else { return [] }
    let next: Int = all.partitioningIndex { moment <= $0.since }
    guard next > 0, all[next - 1].since.event == moment.event else { return [] }
    return all[next - 1].stack.map { stacks[$0] } ?? []
  }
}
