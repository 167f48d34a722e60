import Determinism
import ProtocolKit
import Supervisor

/// Whether the processes of a node stand still, by `process-pause` or with their machine.
final class NodePause {
  /// When they last went on.
  private(set) var lastEnd: Int64 = 0
  /// Set by the fault `pause`, which is over by the node's next step.
  var isOfMachine: Bool = false
  /// Whether Orrery holds a test program between two tests, which is no fault.
  private(set) var isHeld: Bool = false
  private unowned let node: HostedNode
  /// The faults `process-pause` that have begun and not ended, and the plan's indices of those yet to strike.
  private var orders: Int = 0
  private var waiting: [Int] = []
  private var since: Int64?

  init(of node: HostedNode) {
    self.node = node
  }

  var isInEffect: Bool { since != nil || isOfMachine }

  func begin(entry: Int) {
    orders += 1
    waiting.append(entry)
  }

  func end(entry: Int) {
    orders -= 1
    waiting.removeAll { $0 == entry }
  }

  /// Called before each step; true if only the kernel runs in it.
  func holdsProcesses(at now: Int64) -> Bool {
    guard !isHeld else { return true }
    if isOfMachine { (isOfMachine, lastEnd) = (false, now) }
    if let entry = waiting.first, case let count = node.host.processes.count, count > 0 {
      (waiting, since) = ([], since ?? now)
      node.host.perform(.pause)
      let what: String = count == 1 ? "its process" : "its \(count) processes"
      node.tell(
        "has \(what) stopped, while its kernel goes on", counting: .processPauses, of: entry)
    }
    guard let start = since, orders == 0 else { return since != nil }
    node.tell("continues after \(ProcessFaults.words(for: now - start))")
    node.faults.extendGrace(by: now - start)
    node.rollout.postpone(by: now - start)
    lastEnd = now
    lift()
    return false
  }

  func hold() { if !exchange(&isHeld, with: true) { node.host.perform(.pause) } }

  func release() { if exchange(&isHeld, with: false) { node.host.perform(.resume) } }

  /// Also called when the program is gone, since the next one was never stopped.
  func lift() {
    release()
    if since.take() != nil { node.host.perform(.resume) }
  }
}
