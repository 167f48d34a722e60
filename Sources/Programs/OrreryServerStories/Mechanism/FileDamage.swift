import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// Tells what a fault did to the files of a node, with the operations that led up to it and those that followed.
///
/// A durability bug is a wrong order: something is relied on, overwritten or removed before something else is synced.
struct FileDamage: Mechanism {
  /// How many of the last failed or undone file operations are checked for leaving a partial write or a hole.
  ///
  /// Each check scans the later operations.
  private static let mostHarmed: Int = 64
  /// How many file operations before or after a fault are summarised into lines, of which only a few are listed.
  private static let nearby: Int = 200
  /// How many of the file operations after those that a fault undid or failed are searched for further writes to the
  /// damaged file.
  private static let followingOperations: Int = 400
  /// How many lines of file activity are listed between the first undone operation and the power loss.
  private static let mostActivities: Int = 9
  /// How many lines of file activity are listed before a fault that ended a process and undid nothing.
  private static let activitiesBeforeStop: Int = 5
  /// How many examples of one kind the failure report takes: names of damaged files, or entries about the first file
  /// operations that a fault hit, those that were lost, or those that followed.
  private static let mostExamples: Int = 3
  /// How many entries of each kind the failure report adds as context for a damaged file: earlier file operations,
  /// later changes to that file, and restarts of its node.
  private static let mostForContext: Int = 2

  typealias Operation = CapturedDisk.Operation

  /// The file operations of one node that one fault undid or failed, as indices into `operations(of:)`.
  private struct Damage {
    let node: Int
    let impact: Impact
    let indices: [Int]
  }

  let story: ServerStory

  var links: [Story.Link] {
    let chosen: [Damage] = chosen
    return chosen.isEmpty ? interruption : chosen.map(link)
  }

  /// The nodes whose files are examined for damage that may explain the failure.
  ///
  /// They are the failing servers if no client operation shows the violation. Otherwise they are the server that
  /// received the value which the violation is about, and the targets of the main suspected fault.
  private var nodes: [Int] {
    let own: [Int] = story.failure.nodes.filter(run.isServer)
    let struck: [Int] = story.named.prefix(1).flatMap(\.impact.nodes)
    return
      (story.calls.isEmpty && !own.isEmpty
      ? own : [story.trail?.server].compactMap(\.self) + struck)
      .grouped { $0 }.map { $0[0] }
  }

  /// The file operations of a node that are relevant to the failure.
  ///
  /// If the node lost its write of the value that the violation is about, writes to other files are left out.
  private func operations(of node: Int) -> [Operation] {
    let all: [Operation] = run.capture.disk(of: node).operations
    guard let trail = story.trail, trail.server == node, trail.hasLostWrite else { return all }
    let names: [String] = trail.writes.map(\.write.file.name) + [""]
    return all.filter {
      switch $0.kind {
      case .rename, .remove, .resize: true
      default: names.contains($0.name)
      }
    }
  }

  /// The damage that each fault did to the files of a node, in order.
  private func damages(of node: Int) -> [Damage] {
    let all: [Operation] = operations(of: node)
    let own: [Impact] = story.earlier.filter { $0.nodes.contains(node) }
    var found: [(index: Int, impact: Impact)] = []
    for (index, operation) in all.enumerated() where !operation.isScratch {
      // No sync would have saved a write from a wipe.
      guard let (isCause, moment) = operation.harm, moment <= story.end,
        let impact = own.last(where: {
          isCause($0.member.fault) && $0.moment.instant <= moment.instant
        }), impact.kind != .wipe
      else { continue }
      found.append((index, impact))
    }
    return found.grouped { $0.impact.entry }
      .map { Damage(node: node, impact: $0[0].impact, indices: $0.map(\.index)) }
      .sorted { $0.impact.moment < $1.impact.moment }
  }

  /// The file damage to report: that of the main suspected fault, and earlier damage that the restart after that fault
  /// may merely have revealed.
  private var chosen: [Damage] {
    guard let deciding = story.named.first?.impact else { return [] }
    let all: [Damage] = nodes.flatMap(damages)
    let own: Damage? = all.first { $0.impact.entry == deciding.entry }
    let isAboutData: Bool =
      !story.failure.isLiveness || !deciding.stops || hasComplaint
      || deciding.nodes.contains(where: story.failure.nodes.contains)
    guard isAboutData else { return [] }
    guard deciding.stops, story.check?.isEnoughAlone != true else {
      return [own].compactMap(\.self)
    }
    let earlier: [Damage] = all.filter {
      $0.impact.moment < deciding.moment && deciding.nodes.contains($0.node)
    }
    let lasting: Damage? =
      earlier.last { story.name(of: $0.impact) != nil }
      ?? earlier.last { isLasting($0, until: deciding.moment) }
    return [lasting, own].compactMap(\.self)
  }

  /// Whether the last logged errors mention files or damaged data.
  private var hasComplaint: Bool {
    let words: [String] = ["corrupt", "malformed", "checksum", "file", "disk", "crc", "truncat"]
    return run.capture.lines.filter { ($0.isError || $0.isComplaint) && $0.moment <= story.end }
      .suffix(ServerStory.lastErrors).map { $0.text.lowercased() }.contains {
        words.contains(where: $0.contains)
      }
  }

  /// Whether some damage left a partial write or a hole in a file that was not truncated or removed before `end`.
  private func isLasting(_ damage: Damage, until end: Moment) -> Bool {
    let all: [Operation] = operations(of: damage.node)
    return damage.indices.suffix(Self.mostHarmed).contains { index in
      all[index].leavesRemains
        && !all[(index + 1)...].prefix { $0.moment < end }.contains { $0.discards(all[index]) }
    }
  }

  /// The observation about one fault's damage to files, with the file operations before, during and after it.
  private func link(about damage: Damage) -> Story.Link {
    let all: [Operation] = operations(of: damage.node)
    let (node, impact): (NodeID, Impact) = (NodeID(damage.node), damage.impact)
    let first: Int = damage.indices[0]
    let loss: Moment? = all[first].loss?.moment
    let last: Int = loss.flatMap { loss in all.lastIndex { $0.moment < loss } } ?? first
    let names: [String] = damage.indices.map { all[$0].name }.grouped { $0 }.map { $0[0] }
    let shown: [Step] = excerpt(
      of: FileActivity.all(in: all[first...last], untilPowerLoss: loss != nil))
    let followUp: ArraySlice<Operation> = all[(last + 1)...].prefix(Self.followingOperations).prefix
    {
      $0.moment <= story.end
    }
    let fault: [Step] = [loss].compactMap { $0.map { ($0, "LOSES POWER (\(title(of: impact)))") } }
    let before: [Step] = lines(all[..<first].suffix(Self.nearby)).suffix(Self.mostForContext)
    // What is appended behind a hole or a torn write makes it last.
    let own: [Step] = lines(followUp.filter { $0.name == names[0] }[...], isAfterStop: loss != nil)
    let after: [Step] =
      (lines(followUp, isAfterStop: loss != nil).prefix(Self.mostExamples)
      + own.prefix(Self.mostForContext))
      .grouped(by: \.moment.serial).map { $0[0] }
    let events: [Step] = before + shown + fault + after
    let action: String = loss == nil ? "fails operations on" : "undoes unsynced changes to"
    return link(
      "\(title(of: impact)) \(action) \(Sentence.list(Array(names.prefix(Self.mostExamples)))). "
        + (strandedWrites(in: all[first...last]) ?? "") + (reordering(in: all[first...last]) ?? "")
        + "Around that time, \(node)",
      events: events + landmarks(of: damage.node, among: events))
  }

  /// The timeline entries for a selection of file activities: the first and the last, then lost ones, then renames,
  /// removals and resizes.
  private func excerpt(of all: [FileActivity]) -> [Step] {
    let indices: [Int] = Array(all.indices)
    var ranked: [Int] = Array(indices.prefix(Self.mostExamples) + indices.suffix(1))
    ranked += indices.filter { all[$0].isLost }.prefix(Self.mostExamples)
    ranked += indices.filter { all[$0].discards } + indices
    let kept: [Int] = ranked.grouped { $0 }.prefix(Self.mostActivities).map { $0[0] }
    return kept.map { index in
      let isBeforeGap: Bool = index + 1 < all.count && !kept.contains(index + 1)
      return (all[index].moment, all[index].words + (isBeforeGap ? " ..." : ""))
    }
  }

  /// A sentence which says that the writes after an undone rename are no longer found under the new name; nil if
  /// there were none.
  private func strandedWrites(in operations: ArraySlice<Operation>) -> String? {
    guard let rename = operations.first, case .rename = rename.kind, rename.loss != nil,
      operations.contains(where: { $0.name == rename.name && $0.range != nil })
    else { return nil }
    return
      "Without the rename, \(rename.name) lacks what was written to it afterwards, even if that was synced. "
  }

  /// A sentence which says that a later change to another file survived although an earlier one was lost; nil if none
  /// did.
  private func reordering(in operations: ArraySlice<Operation>) -> String? {
    guard let lost = operations.first, lost.loss != nil,
      !operations.contains(where: { $0.kind == .failedSync(dropsPages: true) })
    else { return nil }
    // A write does not survive in a file whose creation is undone.
    let vanished: [String] = operations.filter { $0.kind == .create && $0.loss != nil }.map(\.name)
    let kept: [Operation] = operations.filter {
      $0.loss == nil && $0.noun != nil && !$0.isScratch && !vanished.contains($0.name)
        && ($0.name != lost.name || $0.range == nil)
    }
    guard let later = (kept.first { $0.range == nil } ?? kept.first)?.noun, let noun = lost.noun
    else { return nil }
    return "The \(noun) was not synced before the \(later), which survived. "
  }

  /// For a fault that ended a process and undid nothing, an observation on what the process had just done to its files.
  private var interruption: [Story.Link] {
    let isAboutWorkers: Bool =
      story.failure.isLiveness || story.trail?.datum.call.function == "submit"
    guard let impact = story.named.first?.impact, impact.stops, impact.kind != .wipe,
      story.failure.test == nil,
      let node = nodes.first(where: impact.nodes.contains), run.isServer(node),
      node == story.trail?.server ?? node,
      !isAboutWorkers || story.failure.nodes.contains(node)
    else { return [] }
    let all: [Operation] = operations(of: node)
    let before: ArraySlice<Operation> = all.prefix { $0.moment < impact.moment }
    guard before.last?.moment.event ?? 0 > 0 else { return [] }
    let events: [Step] =
      lines(before.suffix(Self.nearby)).suffix(Self.activitiesBeforeStop) + [
        (impact.moment, "IS STOPPED (\(title(of: impact)))")
      ]
      + lines(all[before.endIndex...].prefix(Self.nearby), isAfterStop: true).prefix(
        Self.mostExamples)
    return [
      link(
        "\(title(of: impact)) undoes no change to a file. Around that time, \(NodeID(node))",
        events: events + landmarks(of: node, among: events))
    ]
  }

  /// Timeline entries for orientation among file operations: the node's restarts, and its acknowledgement of the value
  /// that the violation is about.
  private func landmarks(of node: Int, among events: [Step]) -> [Step] {
    guard let first = events.map(\.moment).min(), let last = events.map(\.moment).max() else {
      return []
    }
    let replies: [Step] = [story.trail].compactMap(\.self)
      .filter { $0.server == node && $0.datum.call.hasSucceeded }
      .map { ($0.service.upperBound, "ACKNOWLEDGES \($0.datum.name)") }
    return replies
      + run.capture.states.filter {
        $0.node == node && $0.state == .starting && (first...last).contains($0.moment)
      }.prefix(Self.mostForContext).map { ($0.moment, "starts again") }
  }

  /// The failure report's entries for some file operations, with consecutive operations on one file merged.
  ///
  /// `isAfterStop` says that they follow the power loss being described, so a lost one is attributed to a later fault.
  private func lines(_ operations: ArraySlice<Operation>, isAfterStop: Bool = false) -> [Step] {
    FileActivity.all(in: operations).map {
      ($0.moment, isAfterStop && $0.isLost ? $0.action + " [a later fault undoes that]" : $0.words)
    }
  }
}

extension CapturedDisk.Operation {
  /// Which faults can have failed or undone this operation, and when that happened; nil if it was unharmed.
  fileprivate var harm: (isCause: (Fault) -> Bool, moment: Moment)? {
    switch kind {
    case .shortWrite: ({ $0.kind == .fullDisk }, moment)
    case .failedSync: ({ $0.kind == .syncError }, moment)
    default: loss.map { loss in ({ $0.losesPower }, loss.moment) }
    }
  }

  /// Whether a full disk, a failed sync or a power loss left a partial write or a hole in this operation's file.
  fileprivate var leavesRemains: Bool {
    switch kind {
    case .shortWrite(_, let fitting): fitting > 0
    case .failedSync(let dropsPages): dropsPages
    case .write(let range): loss?.bytes ?? .max < range.count
    default: false
    }
  }

  /// Whether this operation removes, renames or shrinks the file of an `earlier` operation, or overwrites what that one
  /// wrote from its first byte.
  fileprivate func discards(_ earlier: Self) -> Bool {
    guard name == earlier.name else { return false }
    return switch kind {
    case .remove, .rename: true
    case .resize(let old, let new): new < old
    case .write(let range):
      earlier.range?.overlaps(range.prefix(1)) == true
        && range.lowerBound <= earlier.range?.lowerBound ?? 0
    default: false
    }
  }

  /// The operation as a noun phrase, such as `write to log`; nil if it changes nothing.
  var noun: String? {
    switch kind {
    case .write, .store: "write to \(name)"
    case .resize(let old, let new): "\(new < old ? "truncation" : "extension") of \(name)"
    case .rename: "rename to \(name)"
    case .create: "creation of \(name)"
    case .remove: "removal of \(name)"
    case .shortWrite, .failedSync, .beginSync, .sync: nil
    }
  }
}
