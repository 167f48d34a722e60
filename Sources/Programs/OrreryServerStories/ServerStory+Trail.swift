import Reporting
import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation

/// The timeline entries about the messages and disk writes that carried the value which the violation is about.
extension ServerStory {
  /// A message that is read more than this long after it was sent has that delay stated; a healthy link is faster.
  private static let lateRead: Nanoseconds = .milliseconds(50)
  /// How many messages of each kind (never read, last, first) the failure report prefers among those that carried the
  /// value which the violation is about.
  private static let preferredMessages: Int = 2

  /// The timeline entries for a written value's path through the servers, with lost writes and unread messages first.
  func steps(of trail: DatumTrail) -> [Step] {
    let arrival: Step = (
      trail.service.lowerBound, "\(NodeID(trail.server)) receives \(trail.datum.name)"
    )
    let messages: [Step] = trail.messages.map { ($0.sent, words(for: $0, on: trail)) }
    let unread: [Step] = zip(trail.messages, messages).filter { $0.0.received == nil }.map(\.1)
    let writes: [[Step]] = trail.writes.map { steps(of: $0, on: trail) }
    let breaks: [Step] =
      writes.filter { $0.count > 1 }.flatMap(\.self) + unread.prefix(Self.preferredMessages)
    let known: [Step] =
      trail.isByTime.network
      ? [] : messages.suffix(Self.preferredMessages) + messages.prefix(Self.preferredMessages)
    var told: Set<String> = []
    let groups: [[Step]] = [
      breaks, unwrittenAcknowledgement(on: trail), known, writes.first ?? [], [arrival],
      powerLosses(on: trail),
      messages,
    ]
    return (groups + writes).joined().filter {
      told.insert("\($0.moment.event) \($0.text)").inserted
    }
  }

  /// A clause about one message that carried the value which the violation is about, saying if the message was read
  /// late or never.
  private func words(for message: CapturedMessage, on trail: DatumTrail) -> String {
    let (sender, quoted): (NodeID, String) = (
      NodeID(message.sender), message.quoted(to: QuoteLength.inSentence)
    )
    let head: String
    if trail.isByTime.network {
      head = "\(sender) then sends \(message.address) \(quoted)"
    } else if let request = message.request {
      head =
        "\(sender) answers \(request.quoted(to: QuoteLength.brief)) of \(message.address) with \(trail.datum.name)"
    } else {
      head = "\(sender) sends \(message.address) \(quoted) (\(trail.datum.name))"
    }
    let cuts: [String] = faults.names(
      from: sender, to: NodeID(message.recipient), at: message.sent.instant)
    let reason: String = cuts.isEmpty ? "" : " (cut off by \(Sentence.list(cuts)))"
    let recipient: NodeID = NodeID(message.recipient)
    guard let received = message.received else {
      return "\(head), which \(recipient) never reads\(reason)"
    }
    guard received.elapsed(since: message.sent) > Self.lateRead || span.upperBound < received else {
      return head
    }
    return "\(head), which \(recipient) reads only at \(time(received))\(reason)"
  }

  /// A report entry for one disk write of the value that the violation is about, and another if a fault, a truncation
  /// or a removal later destroyed that copy.
  private func steps(of copy: DatumTrail.Write, on trail: DatumTrail) -> [Step] {
    let (node, write): (NodeID, CapturedDisk.Write) = (NodeID(copy.node), copy.write)
    let what: String =
      trail.isByTime.disk ? StoryWords.count(write.bytes.count, noun: "byte") : trail.datum.name
    let location: String = "\(write.file.name) at offset \(copy.offset)"
    var (fate, steps): (String, [Step]) = ("never synced", [])
    switch write.fate {
    case .synced(let moment): fate = "synced at \(time(moment))"
    case .writtenBack(let moment): fate = "not synced, but on the disk by \(time(moment))"
    case .lost(let moment):
      steps = [
        (moment, "\(node) loses the unsynced write of \(what) to \(write.file.name)")
      ]
    case .unsynced: break
    }
    let cut: CapturedDisk.Cut? = run.capture.disk(of: copy.node).cuts.first {
      $0.file == write.file.number && write.moment < $0.moment && $0.size ?? 0 <= copy.offset
    }
    if let cut, steps.isEmpty {
      let action: String =
        cut.size.map { "truncates \(cut.name) to \($0) bytes" } ?? "removes \(cut.name)"
      steps = [
        (
          cut.moment,
          "\(node) \(action)\(trail.isByTime.disk ? "" : ", and with it that copy of \(what)")"
        )
      ]
    }
    if trail.isByTime.disk, !trail.service.contains(write.moment) {
      fate += "; this need not hold \(trail.datum.name)"
    }
    return [(write.moment, "\(node) writes \(what) to \(location) (\(fate))")]
      + steps.filter { span.contains($0.moment) }
  }

  /// The report entries for what the next power loss undid in each file that received the value which the violation is
  /// about.
  private func powerLosses(on trail: DatumTrail) -> [Step] {
    trail.writes.flatMap { node, write, _ -> [Step] in
      let loss = run.capture.disk(of: node).powerLosses.first { write.moment < $0.moment }
      guard let (moment, items) = loss, span.contains(moment) else { return [] }
      let own: [CapturedDisk.LostChange] = items.filter { $0.files.contains(write.file.name) }
      let names: [String] = own.filter(\.isOfMetadata).map(\.text)
      let ofNames: String =
        "That undoes \(Sentence.list(names)) on \(NodeID(node)), since its directory was not synced"
      let ofContents: [String] = own.filter { !$0.isOfMetadata }.map {
        "In all, \(NodeID(node)) loses \($0.text)"
      }
      return (ofContents + (names.isEmpty ? [] : [ofNames])).map { (moment, $0) }
    }
  }

  /// The report entries for a server that acknowledged the value which the violation is about without a disk write, and
  /// then went down.
  private func unwrittenAcknowledgement(on trail: DatumTrail) -> [Step] {
    let disk: CapturedDisk = run.capture.disk(of: trail.server)
    guard trail.datum.call.hasSucceeded, !trail.service.isPoint, !disk.hasMappings,
      !run.isAboutDuplicate, trail.serverEnd != nil,
      // The operations also have the writes of zeros, which `writes` leaves out.
      !disk.operations.contains(where: { $0.range != nil && trail.service.contains($0.moment) })
    else { return [] }
    let node: NodeID = NodeID(trail.server)
    let reply: Step = (
      trail.service.upperBound, "\(node) replies without having written to its disk"
    )
    guard trail.isByTime.disk, let end = trail.serverEnd else { return [reply] }
    let log: String? = trail.busiestFile
    let last: String? = disk.writes.last { $0.file.name == log && $0.moment < end }
      .map { "; its last write to \($0.file.name) was at \(time($0.moment))" }
    return [reply, (end, "\(node) loses what it has only in memory\(last ?? "")")]
  }

  /// Notes that help to weigh the timeline: which entries are guesses, and what the recording of the run lacks.
  var remarks: [String] {
    if let overflow = run.capture.overflow, overflow < span.upperBound {
      return [
        "Traffic and writes after \(time(overflow)) are missing here, since they exceed 256 MiB."
      ]
    }
    if run.isAboutTestHistory, run.calls.isEmpty {
      return [
        "The steps lack the operations, whose times are unknown. Write each line of the history as it happens, or "
          + "give it a time in nanoseconds of the monotonic clock."
      ]
    }
    guard let trail, !failure.isLiveness else { return [] }
    let guesses: [String] =
      (trail.isByTime.network && !trail.messages.isEmpty ? ["messages between servers"] : [])
      + (trail.isByTime.disk && trail.busiestFile != nil ? ["disk writes"] : [])
    let caveat: String =
      "\(trail.datum.name) could not be recognised in the bytes of \(Sentence.list(guesses, with: "or")), "
      + "so the steps show those that followed its request"
    let doubt: String? =
      trail.datum.isDoubtful && trail.isByTime != (true, true)
      ? "the steps trace \(trail.datum.name) by its digits in messages and files, which may match by chance"
      : nil
    return [reader(on: trail), guesses.isEmpty ? nil : caveat, doubt].compactMap {
      $0.map(StoryWords.sentence)
    }
  }

  /// A clause that says why the server which answered the violating operation, such as a read, may not have had the
  /// written value that the violation is about.
  private func reader(on trail: DatumTrail) -> String? {
    let culprit: CapturedRun.Call? = run.record.evidence?.explanation.map {
      run.calls[$0.operation.position]
    }
    guard let call = culprit ?? calls.last, call.id != trail.datum.call.id,
      let reply = run.traffic(of: call).last(where: { $0.reply != nil })?.reply,
      reply.sender != trail.server,
      !trail.writes.contains(where: { run.capture.volumes.has($0.write.file.name) })
    else { return nil }
    let head: String =
      "\(NodeID(trail.server)) took \(trail.datum.name), but \(NodeID(reply.sender)) answered the \(call.function)"
    let hasHeard: Bool = run.capture.messages.contains {
      $0.recipient == reply.sender && run.isServer($0.sender) && trail.service.lowerBound < $0.sent
        && $0.received ?? run.end < reply.sent
    }
    if !hasHeard {
      return "\(head), and nothing that another server sent in between had reached it"
    }
    return trail.isByTime.network || trail.holders.contains(key: reply.sender)
      ? head : "\(head), and none of the messages that show \(trail.datum.name) had reached it"
  }
}

extension ClosedRange<Moment> {
  fileprivate var isPoint: Bool { lowerBound == upperBound }
}
