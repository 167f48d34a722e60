import Determinism
import OrreryCapture
import ProtocolKit
import Reporting
import Terminal

/// The only words for what programs have done: each clause states one act, and what the record says became of it.
struct StepWords {
  /// A delay that is stated; healthy messages are much faster.
  private static let notable: Nanoseconds = .milliseconds(50)
  /// A step goes on after its sync, so the end of a longer one is stated: it dates the acts that follow.
  private static let notableSync: Nanoseconds = .milliseconds(1)
  /// Binary data of up to this size is shown whole, in groups of four bytes.
  private static let longestWhole: Int = 64
  private static let mostClauses: Int = 10
  /// How far into a line its timestamp is looked for; a later time of day is part of the message.
  private static let timestampReach: Int = 80

  private let story: ServerStory
  private var sites: CallSites = CallSites(among: [])

  init(of record: StepRecord, in story: ServerStory) {
    self.story = story
    sites = CallSites(among: record.steps.flatMap { $0.acts.map(frames) })
  }

  private var capture: RunCapture { story.run.capture }
  /// What was not kept must not be told as something that did not happen.
  private var isWhole: Bool { capture.overflow == nil }

  func sentence(for step: StepRecord.Step) -> String {
    // A decoded reply is quoted with its request.
    let acts: [Act] = step.acts.filter {
      $0.read.map(Self.isPaired) != true && $0.line.map(story.isWorthShowing) != false
    }
    var known: Set<String> = []
    let distinct: [Act] = (acts.isEmpty ? step.acts : acts).filter { act in
      let kind: String = (act.read ?? act.sent)?.kindOfText ?? act.line?.shape ?? ""
      return known.insert("\(act.verb) \(act.peer ?? -1) \(act.file ?? "") \(kind)").inserted
        || isDyed(act)
        || act.verb == .sync || act.loss != nil
    }
    // What ends a step, such as an error, matters as much as what begins it.
    let half: Int = Self.mostClauses / 2
    let shown: [Act] = Array(distinct.prefix(half) + distinct.dropFirst(half).suffix(half))
    let rest: Int = acts.count - shown.count
    let more: [String] =
      rest > 0 ? ["\(StoryWords.count(rest, noun: "further act")) of this step not shown"] : []
    return "\(story.run.title(of: step.node)) "
      + (clauses(for: shown) + more).joined(separator: "; ")
  }

  /// `copies` are further sends that differ from the act only in their addresses.
  func clause(for act: Act, copies: [Act] = []) -> String {
    let addresses: String = Sentence.list(([act] + copies).compactMap(\.sent?.address))
    return action(of: act, to: addresses) + (fate(of: act).map { " [\($0)]" } ?? "")
      + (sites.site(in: frames(of: act)).map { " in \(capture.printable($0))" } ?? "")
  }

  /// A message that goes to several peers in a row takes one clause.
  private func clauses(for acts: [Act]) -> [String] {
    var (all, rest): ([String], ArraySlice<Act>) = ([], acts[...])
    while let act = rest.popFirst() {
      let copies: ArraySlice<Act> = rest.prefix {
        act.sent?.role == .opaque && $0.sent?.role == .opaque && $0.bytes == act.bytes
          && fate(of: $0) == fate(of: act) && frames(of: $0) == frames(of: act)
          && isDyed($0) == isDyed(act)
      }
      rest = rest.dropFirst(copies.count)
      all.append(clause(for: act, copies: Array(copies)))
    }
    return all
  }

  func isDyed(_ act: Act) -> Bool { story.marks?.has(act) == true }

  /// A store through a mapping is noticed during some later call.
  func frames(of act: Act) -> [String] {
    if case .change(let operation, _) = act.kind, case .store = operation.kind { return [] }
    return act.sent == nil && act.file == nil
      ? [] : capture.origins?.frames(of: act.node, at: act.moment) ?? []
  }

  /// Whether a message is a reply that a decoder has paired with its request.
  private static func isPaired(_ message: CapturedMessage) -> Bool {
    message.role != .opaque && message.request != nil
  }

  private func action(of act: Act, to addresses: String) -> String {
    switch act.kind {
    case .read(let message): "reads \(quote(message, in: act)) from \(NodeID(message.sender))"
    case .send(let message) where message.isRequest && message.role != .opaque:
      "sends \(addresses) \(message.exchange(to: QuoteLength.full))"
        + (isDyed(act) ? "*" : "")
    case .send(let message): "sends \(addresses) \(quote(message, in: act))"
    case .change(let operation, _): change(operation, in: act)
    case .sync(let name, _): name.isEmpty ? "syncs a folder or its disk" : "syncs \(name)"
    case .volume(let event):
      switch event.kind {
      case .lock: "locks \(event.file)"
      case .lostLock: "loses its NFS lock on \(event.file)"
      case .staleName, .staleFile: "gets a stale answer about \(event.file) from its NFS cache"
      }
    case .log(let line):
      "logs: \(TextLayout.truncated(Self.message(of: line), to: RunCapture.Line.comparedLength))"
    case .start: "starts"
    case .exit(let text): String(text.trimmingPrefix("\(NodeID(act.node)) "))
    }
  }

  private func change(_ operation: CapturedDisk.Operation, in act: Act) -> String {
    switch operation.kind {
    case .write(let range), .store(let range):
      // A write over old data has only the bytes that it has changed.
      let size: String = StoryWords.count(range.count, noun: "byte")
      let what: String =
        act.bytes.count == range.count
        ? quote(act) : size + (act.bytes.isEmpty ? "" : " with \(quote(act))")
      return "writes \(what) to \(operation.name)"
    case .shortWrite(let range, let fitting):
      return "has room for \(fitting) of \(range.count) bytes in \(operation.name)"
    case .resize(let old, let new):
      return "\(new < old ? "truncates" : "extends") \(operation.name) from \(old) to \(new) bytes"
    case .rename(let old): return "renames \(old) to \(operation.name)"
    case .create: return "creates \(operation.name)"
    case .remove: return "removes \(operation.name)"
    case .beginSync, .sync, .failedSync: preconditionFailure("a sync is an act of its own")
    }
  }

  /// What became of an act, if that is not what usually does.
  func fate(of act: Act) -> String? {
    let isLate = { (moment: Moment) in moment.elapsed(since: act.moment) > Self.notable }
    if let loss = act.loss { return "lost at \(story.time(loss))" }
    switch act.kind {
    case .read(let message):
      return message.sent.event > 0 && act.moment.elapsed(since: message.sent) > Self.notable
        ? "sent at \(story.time(message.sent))" : nil
    case .send(let message) where !message.isRequest || message.role == .opaque:
      guard let read = message.received else { return isWhole ? "never read" : nil }
      return isLate(read) ? "read at \(story.time(read))" : nil
    // An NFS client flushes a file when it is closed, which is no act of the record.
    case .change(let operation, let write?) where !capture.volumes.has(operation.name):
      switch write.fate {
      case .synced(let moment): return isLate(moment) ? "synced at \(story.time(moment))" : nil
      case .writtenBack(let moment): return "not synced by \(story.time(moment))"
      case .unsynced, .lost: return isWhole ? "never synced" : nil
      }
    case .sync(_, let end):
      guard let end else { return isWhole ? "never returns" : nil }
      guard end.kind == .sync else { return "fails" }
      let isLong: Bool = end.moment.elapsed(since: act.moment) > Self.notableSync
      return isLong ? "until \(story.time(end.moment))" : nil
    default: return nil
    }
  }

  private func quote(_ message: CapturedMessage, in act: Act) -> String {
    let decoded: String? =
      story.decoded[ObjectIdentifier(message)] ?? (message.role == .opaque ? nil : message.text)
    return quote(
      act,
      as: decoded
        ?? (act.bytes.text != nil || act.bytes.count <= Self.longestWhole ? nil : message.text)
    )
  }

  private func quote(_ act: Act, as decoded: String? = nil) -> String {
    let mark: String = isDyed(act) ? "*" : ""
    if let decoded { return "`\(Quotation.fitting(decoded, into: QuoteLength.full))`" + mark }
    let bytes: ArraySlice<UInt8> = capture.masked(act.bytes)
    if let text = bytes.text {
      let lines: [Substring] = text.split(whereSeparator: \.isNewline)
      return quote(act, as: "\(PrintableText(lines.joined(separator: " | ")))")
    }
    guard bytes.count <= Self.longestWhole else { return "<\(bytes.count) binary bytes>" + mark }
    let groups: [String] = stride(from: 0, to: bytes.count, by: 4).map {
      bytes.dropFirst($0).prefix(4).hexadecimal
    }
    return "<\(groups.joined(separator: " "))>" + mark
  }

  /// A line without its leading timestamp, since a step has a time of its own.
  private static func message(of line: RunCapture.Line) -> String {
    guard
      let stamp = line.text.prefix(timestampReach).firstMatch(
        of: #/\d\d?:\d\d:\d\d\S*( UTC| \+0000\]?)?( \[\d+\])? /#)
    else { return line.text }
    return (line.text.hasPrefix("[") && !stamp.0.contains("]") ? "[" : "")
      + line.text[stamp.range.upperBound...]
  }
}

extension RunCapture {
  /// A program's own words, such as the name of a function, as a story may show them.
  func printable(_ text: String) -> String { "\(PrintableText(secrets.masking(text)))" }

  /// A write or a message can begin or end within a secret, and masking knows such a part by an ellipsis beside it.
  func masked(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    let dots: [UInt8] = Array("...".utf8)
    return secrets.masking(dots + bytes + dots).dropFirst(dots.count).dropLast(dots.count)
  }
}

extension ArraySlice<UInt8> {
  /// Nil for binary data.
  var text: String? { isText ? String(validating: self, as: UTF8.self) : nil }

  var hexadecimal: String { map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }
}
