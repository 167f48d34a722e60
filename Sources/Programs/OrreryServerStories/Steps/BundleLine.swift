import Simulation
import Determinism
import OrreryCapture
import ProtocolKit
import Reporting

/// A line of a bundle after its story: a step, a fault or an operation of the told run; scripts rely on these names.
package struct BundleLine: Encodable, Sendable {
  struct Act: Encodable, Sendable {
    let kind: String
    let ns: Int64
    /// As a story would word it.
    let text: String
    let peer: String?
    let file: String?
    /// Where in the file the bytes begin.
    let offset: Int?
    /// The whole bytes, if they are text.
    let data: String?
    /// The whole bytes otherwise.
    let hex: String?
    let dyed: Bool?
    let stack: [String]?
    /// The step that has read what this sends, or has sent what this reads.
    let link: Int?
  }

  let kind: String
  let ns: Int64
  var end_ns: Int64?
  var step: Int?
  var node: String?
  var text: String?
  /// Why the story's rules have selected the step.
  var rule: String?
  var acts: [Act]?
}

extension ServerStory {
  /// All faults, operations and steps in the order of their beginnings.
  func bundle(of record: StepRecord, chosenBy choice: StepChoice) -> [BundleLine] {
    let ofFaults: [(Moment, BundleLine)] = impacts.filter(\.hasStruck).map { impact in
      let text: String = impact.member.fault.sentence(named: name(of: impact) ?? "a fault")
      let end: Int64 = Int64(impact.period.upperBound.nanosecondsSinceStart)
      return (
        impact.moment, BundleLine(kind: "fault", ns: impact.moment.time, end_ns: end, text: text)
      )
    }
    let ofCalls: [(Moment, BundleLine)] = run.calls.map { call in
      let (node, text): (String, String) = (
        "\(NodeID(call.node))", "\(call.request) -> \(call.answer)"
      )
      return (
        call.begins,
        BundleLine(
          kind: "operation", ns: call.begins.time, end_ns: call.ends?.time, node: node, text: text)
      )
    }
    let words: StepWords = StepWords(of: record, in: self)
    let ofSteps: [(Moment, BundleLine)] = record.steps.enumerated().map { place, step in
      var line: BundleLine = BundleLine(
        kind: "step", ns: step.moment.time, step: place, node: "\(NodeID(step.node))")
      (line.rule, line.acts) = (
        choice.rules[place]?.rawValue, step.acts.map { entry(of: $0, in: record, by: words) }
      )
      return (step.moment, line)
    }
    return (ofFaults + ofCalls + ofSteps).sorted { $0.0 < $1.0 }.map(\.1)
  }

  private func entry(of act: Act, in record: StepRecord, by words: StepWords) -> BundleLine.Act {
    let bytes: ArraySlice<UInt8> = run.capture.masked(act.bytes)
    let text: String? =
      act.line?.text ?? bytes.text
    let frames: [String] = words.frames(of: act).map(run.capture.printable)
    return BundleLine.Act(
      kind: act.verb.rawValue, ns: act.moment.time, text: words.clause(for: act),
      peer: act.peer.map { "\(NodeID($0))" },
      file: act.file, offset: act.written?.offset, data: text?.isEmpty == false ? text : nil,
      hex: text == nil ? bytes.hexadecimal : nil,
      dyed: words.isDyed(act) ? true : nil, stack: frames.isEmpty ? nil : frames,
      link: act.sent.flatMap(record.reader) ?? act.read.flatMap(record.sender))
  }
}
