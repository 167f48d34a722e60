import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// What a fault did to the files of a node: the operations that led up to it, and what the program did next.
///
/// A bug of durability is an order: something is relied on, overwritten or removed before something else is synced.
struct FileDamage: Mechanism {
  typealias Operation = CapturedDisk.Operation

  /// The operations of one node that one fault has undone or failed, by their places.
  private struct Damage {
    let node: Int
    let impact: Impact
    let places: [Int]
  }

  private static let causes: [FaultKind] = [.powerLoss, .aimedCrash, .fullDisk, .syncError]

  let story: ServerStory

  var links: [Story.Link] {
    let chosen: [Damage] = chosen
    return chosen.isEmpty ? interruption : chosen.map(link)
  }

  /// The nodes whose files the failure may rest on.
  private var nodes: [Int] {
    let own: [Int] = story.failure.nodes.filter(run.isServer)
    let struck: [Int] = story.named.prefix(1).flatMap(\.impact.nodes)
    return
      (story.calls.isEmpty && !own.isEmpty
      ? own : [story.trail?.server].compactMap(\.self) + struck)
      .grouped { $0 }.map { $0[0] }
  }

  /// If the write of a datum was lost, the contents of other files play no part.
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

  private func damages(of node: Int) -> [Damage] {
    let all: [Operation] = operations(of: node)
    let own: [Impact] = story.earlier.filter {
      $0.nodes.contains(node) && Self.causes.contains($0.kind)
    }
    var found: [(place: Int, impact: Impact)] = []
    for (place, operation) in all.enumerated() where !operation.isScratch {
      guard let (kinds, moment) = operation.harm, moment <= story.end,
        let impact = own.last(where: {
          kinds.contains($0.kind) && $0.moment.instant <= moment.instant
        })
      else { continue }
      found.append((place, impact))
    }
    return found.grouped { $0.impact.entry }
      .map { Damage(node: node, impact: $0[0].impact, places: $0.map(\.place)) }
      .sorted { $0.impact.moment < $1.impact.moment }
  }

  /// That of the deciding fault, and an earlier one if the deciding fault may only have made the program read it.
  private var chosen: [Damage] {
    guard let deciding = story.named.first?.impact else { return [] }
    let all: [Damage] = nodes.flatMap(damages)
    let own: Damage? = all.first { $0.impact.entry == deciding.entry }
    let isAboutData: Bool =
      !story.failure.isSilence || !deciding.stops || hasComplaint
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

  /// Whether the last errors speak of files or data.
  private var hasComplaint: Bool {
    let words: [String] = ["corrupt", "malformed", "checksum", "file", "disk", "crc", "truncat"]
    return run.capture.lines.filter { ($0.isError || $0.isComplaint) && $0.moment <= story.end }
      .suffix(8).map { $0.text.lowercased() }.contains { words.contains(where: $0.contains) }
  }

  /// Whether it left a part of a write, or a hole, in a file that was not cut back or removed by some moment.
  private func isLasting(_ damage: Damage, until end: Moment) -> Bool {
    let all: [Operation] = operations(of: damage.node)
    return damage.places.suffix(64).contains { place in
      all[place].leavesRemains
        && !all[(place + 1)...].prefix { $0.moment < end }.contains { $0.discards(all[place]) }
    }
  }

  private func link(about damage: Damage) -> Story.Link {
    let all: [Operation] = operations(of: damage.node)
    let (node, impact): (NodeID, Impact) = (NodeID(damage.node), damage.impact)
    let first: Int = damage.places[0]
    let loss: Moment? = all[first].loss?.moment
    let last: Int = loss.flatMap { loss in all.lastIndex { $0.moment < loss } } ?? first
    let names: [String] = damage.places.map { all[$0].name }.grouped { $0 }.map { $0[0] }
    let shown: [Step] = excerpt(
      of: FileActivity.all(in: all[first...last], untilPowerLoss: loss != nil))
    let sequel: ArraySlice<Operation> = all[(last + 1)...].prefix(400).prefix {
      $0.moment <= story.end
    }
    let fault: [Step] = [loss].compactMap { $0.map { ($0, "LOSES POWER (\(title(of: impact)))") } }
    let before: [Step] = lines(all[..<first].suffix(200)).suffix(2)
    // What is appended behind a hole or a torn write makes it last.
    let own: [Step] = lines(sequel.filter { $0.name == names[0] }[...], isAfterStop: loss != nil)
    let after: [Step] = (lines(sequel, isAfterStop: loss != nil).prefix(3) + own.prefix(2))
      .grouped(by: \.moment.serial).map { $0[0] }
    let events: [Step] = before + shown + fault + after
    let deed: String = loss == nil ? "fails operations on" : "undoes unsynced changes to"
    return link(
      "\(title(of: impact)) \(deed) \(Sentence.list(Array(names.prefix(3)))). "
        + (reordering(in: all[first...last]) ?? "") + "Around that time, \(node)",
      events: events + landmarks(of: damage.node, among: events))
  }

  /// Of many lines the outermost, and then the losses and the changes of names.
  private func excerpt(of all: [FileActivity]) -> [Step] {
    let places: [Int] = Array(all.indices)
    var ranked: [Int] = Array(places.prefix(3) + places.suffix(1))
    ranked += places.filter { all[$0].isLost }.prefix(3)
    ranked += places.filter { all[$0].discards } + places
    let kept: [Int] = ranked.grouped { $0 }.prefix(9).map { $0[0] }
    return kept.map { place in
      let isBeforeGap: Bool = place + 1 < all.count && !kept.contains(place + 1)
      return (all[place].moment, all[place].words + (isBeforeGap ? " ..." : ""))
    }
  }

  /// A later change to another file or name that survived, although an earlier one was lost.
  private func reordering(in operations: ArraySlice<Operation>) -> String? {
    guard let lost = operations.first, lost.loss != nil,
      !operations.contains(where: { $0.kind == .failedSync(dropsPages: true) })
    else { return nil }
    let kept: [Operation] = operations.filter {
      $0.loss == nil && $0.noun != nil && !$0.isScratch && ($0.name != lost.name || $0.range == nil)
    }
    guard let later = (kept.first { $0.range == nil } ?? kept.first)?.noun, let noun = lost.noun
    else { return nil }
    return "The \(noun) was not synced before the \(later), which survived. "
  }

  /// What a process had just done to its files when a fault ended it.
  private var interruption: [Story.Link] {
    let isAboutWorkers: Bool =
      story.failure.isSilence || story.trail?.datum.call.function == "submit"
    guard let impact = story.named.first?.impact, impact.stops, story.failure.test == nil,
      let node = nodes.first(where: impact.nodes.contains), run.isServer(node),
      node == story.trail?.server ?? node,
      !isAboutWorkers || story.failure.nodes.contains(node)
    else { return [] }
    let all: [Operation] = operations(of: node)
    let before: ArraySlice<Operation> = all.prefix { $0.moment < impact.moment }
    guard before.last?.moment.event ?? 0 > 0 else { return [] }
    let events: [Step] =
      lines(before.suffix(200)).suffix(5) + [(impact.moment, "IS STOPPED (\(title(of: impact)))")]
      + lines(all[before.endIndex...].prefix(200), isAfterStop: true).prefix(3)
    return [
      link(
        "\(title(of: impact)) undoes no change to a file. Around that time, \(NodeID(node))",
        events: events + landmarks(of: node, among: events))
    ]
  }

  /// Its restarts, and its acknowledgement of the datum.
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
      }.prefix(2).map { ($0.moment, "starts again") }
  }

  /// What is lost after a stop must not be taken for a loss of that fault.
  private func lines(_ operations: ArraySlice<Operation>, isAfterStop: Bool = false) -> [Step] {
    FileActivity.all(in: operations).map {
      ($0.moment, isAfterStop && $0.isLost ? $0.deed + " [a later fault undoes that]" : $0.words)
    }
  }
}

extension CapturedDisk.Operation {
  /// The faults that could have done it harm, and when; nil if none has.
  fileprivate var harm: (kinds: [FaultKind], moment: Moment)? {
    switch kind {
    case .shortWrite: ([.fullDisk], moment)
    case .failedSync: ([.syncError], moment)
    default: loss.map { ([.powerLoss, .aimedCrash], $0.moment) }
    }
  }

  fileprivate var leavesRemains: Bool {
    switch kind {
    case .shortWrite(_, let fitting): fitting > 0
    case .failedSync(let dropsPages): dropsPages
    case .write(let range): loss?.bytes ?? .max < range.count
    default: false
    }
  }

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

  /// Nil unless it is a change.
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
