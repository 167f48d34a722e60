import Exploration
import Simulation
import Determinism
import OrreryBase
import OrreryCapture

/// All steps of a recorded run, in their order.
///
/// A *step* is what one node read, and all that it wrote, synced, sent and logged before it next waited. A story is a
/// list of steps, and `StepWords` alone puts them into words. The rules of `StepChoice` only select, so a bad rule can
/// make a story long or unhelpful, but not false. A step shows an absence without asserting it: a vote with no sync
/// before it is plain to see. The threads of a node share its steps, which then show order and not cause.
struct StepRecord {
  struct Step {
    var acts: [Act]

    var node: Int { acts[0].node }
    var moment: Moment { acts[0].moment }
    var hasOutput: Bool { acts.contains { $0.read == nil } }
  }

  /// A node that does nothing for longer has waited; system calls take less, and a round trip takes more.
  static let longestGap: Nanoseconds = .microseconds(50)

  let steps: [Step]
  /// The places of the steps that have sent and read each message; only looked up.
  private var senders: [ObjectIdentifier: Int] = [:]
  private var readers: [ObjectIdentifier: Int] = [:]

  init(of run: CapturedRun) {
    let all: [Step] = (0..<run.record.world.cluster.nodeCount).flatMap {
      Self.steps(of: Act.all(of: $0, in: run.capture, messages: run.capture.messages))
    }
    steps = all.sorted { $0.moment < $1.moment }
    for (place, step) in steps.enumerated() {
      for act in step.acts {
        if let message = act.sent { senders[ObjectIdentifier(message)] = place }
        if let message = act.read { readers[ObjectIdentifier(message)] = place }
      }
    }
  }

  func sender(of message: CapturedMessage) -> Int? { senders[ObjectIdentifier(message)] }

  func reader(of message: CapturedMessage) -> Int? { readers[ObjectIdentifier(message)] }

  /// The places of the steps that begin within a span.
  func places(within span: ClosedRange<Moment>) -> Range<Int> {
    steps.partitioningIndex {
      span.lowerBound <= $0.moment
    }..<steps.partitioningIndex { span.upperBound < $0.moment }
  }

  /// A step goes on after its sync, unless the node has done something else meanwhile.
  private static func steps(of acts: [Act]) -> [Step] {
    var (steps, hasOutput): ([Step], Bool) = ([], false)
    for act in acts {
      var last: Moment? = steps.last?.acts.last?.moment
      if case .sync(_, let end?)? = steps.last?.acts.last?.kind, end.moment < act.moment {
        last = end.moment
      }
      let goesOn: Bool = last.map { act.moment.elapsed(since: $0) <= longestGap } == true
      if goesOn, !(hasOutput && act.read != nil), act.verb != .start {
        steps[steps.count - 1].acts.append(act)
      } else {
        steps.append(Step(acts: [act]))
      }
      hasOutput = act.read == nil
    }
    return steps
  }
}
