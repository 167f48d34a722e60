import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Terminal

/// The log lines that have a part in a story.
extension ServerStory {
  private typealias Line = RunCapture.Line

  /// What servers say when they discard data, change their role, or recover; one line of each group is enough.
  private static let turns: [[String]] = [
    ["flushing old", "discarded", "rewind", "diverg"],
    ["rolled back", "rolling back", "starting rollback"],
    ["corrupt", "truncat"], ["switch-master"],
    ["master mode enabled", "promote", "transition to primary"],
    ["replicaof", "demot", "stepping down", "stepped down"], ["lease expired", "expiring session"],
    ["recovered", "redo done", "loaded from", "crash recovery"],
  ]
  /// How long after a fault, or before a failure, a line is taken to be about it.
  private static let reach: Nanoseconds = .seconds(15)

  private func step(_ line: Line, ending: String = "") -> Step {
    (
      line.moment,
      "\(NodeID(line.node)) logs: \(TextLayout.truncated(line.message, to: 200))\(ending)"
    )
  }

  private var lines: [Line] {
    let span: ClosedRange<Moment> = span
    return run.capture.lines.filter {
      $0.moment.event > 0 && span.contains($0.moment) && !$0.isFrame
    }
  }

  /// The last lines about the datum, or the first about what a test's assertion names.
  var datumLogSteps: [Step] {
    guard let datum = trail?.datum else {
      return lines.filter { run.isServer($0.node) && clue?.isIn($0.text) == true }.map { step($0) }
    }
    return lines.reversed().filter {
      run.isServer($0.node)
        && (!datum.isFaint && datum.place(in: ArraySlice($0.text.utf8)) != nil
          || TestClue.names(datum.name, in: $0.text))
    }.map { step($0) }
  }

  /// Of each group the first line after the deciding fault at the datum's server, or else at any.
  var turnSteps: [Step] {
    guard let start = named.map(\.impact.moment).min(), !failure.isSilence else { return [] }
    let last: Moment = named.map(\.impact.moment).max() ?? start
    // A later restart has a recovery of its own.
    let stops: [Impact] = earlier.filter { $0.stops && last < $0.moment }
    let lines: [Line] = lines.filter { line in
      run.isServer(line.node) && start <= line.moment
        && !stops.contains { $0.nodes.contains(line.node) && $0.moment < line.moment }
    }
    let texts: [ArraySlice<UInt8>] = lines.map { ArraySlice($0.text.prefix(200).lowercased().utf8) }
    return Self.turns.compactMap { group in
      let words: [[UInt8]] = group.map { Array($0.utf8) }
      let all: [Line] = zip(lines, texts)
        .filter { _, text in words.contains { text.place(of: $0) != nil } }.map(\.0)
      return (all.first { $0.node == trail?.server } ?? all.first).map { step($0) }
    }
  }

  /// Each distinct error once: what followed the deciding fault and what led up to the failure, in turns.
  ///
  /// A complaint counts where there is no error, unless the boot has it too.
  var errorSteps: [Step] {
    let routine: Set<String> = Set(
      run.capture.lines.filter { $0.moment.event == 0 && $0.isComplaint }.map(\.shape))
    // A test's runner repeats its errors in a report, which the headline quotes.
    let all: [Line] = run.capture.lines.filter {
      $0.moment.event > 0 && $0.moment <= end && $0.node != failure.test?.node
        && ($0.isError || $0.isComplaint && !routine.contains($0.shape))
    }
    let (first, last): ([Line], [Line]) = (errors(afterFaultIn: all), errors(beforeFailureIn: all))
    let (one, other): ([Line], [Line]) =
      failure.isSilence || !calls.isEmpty ? (first, last) : (last, first)
    var known: Set<String> = []
    let chosen: [Line] = (0..<max(one.count, other.count))
      .flatMap { one.dropFirst($0).prefix(1) + other.dropFirst($0).prefix(1) }
      .filter { known.insert($0.shape).inserted }
    guard !chosen.isEmpty || !calls.isEmpty || failure.isSilence else {
      return lines.filter { failure.nodes.contains($0.node) && run.isServer($0.node) }.suffix(2).map
      { step($0) }
    }
    let (since, shapes): (Moment, [String]) = (span.lowerBound, all.map(\.shape))
    return chosen.prefix(5).map { line in
      let shape: String = line.shape
      let alike: [Line] = zip(all, shapes).filter { $1 == shape && since <= $0.moment }.map(\.0)
      return step(line, ending: repeats(alike.map(\.moment)))
    }
  }

  private func errors(afterFaultIn all: [Line]) -> [Line] {
    guard let impact = named.first?.impact else { return [] }
    let flow: CapturedFlow? = telling(hitOf: impact)?.flow.map { run.capture.flows[$0] }
    let nodes: [Int] =
      failure.nodes + (flow.map { [$0.key.client, $0.key.server] } ?? impact.nodes)
    // What follows another fault at the same nodes may be about that one.
    let next: Impact? = earlier.first { other in
      impact.period.upperBound < other.moment.instant && !other.isOfClock
        && failure.nodes.contains { other.meets($0, in: run) }
    }
    let limit: Instant = min(
      impact.period.upperBound + Self.reach, next?.moment.instant ?? end.instant)
    return distinct(
      all.filter {
        nodes.contains($0.node) && impact.moment <= $0.moment && $0.moment.instant <= limit
      })
  }

  /// Those of the failing nodes and of the servers; a lost datum has no time at which it failed.
  private func errors(beforeFailureIn all: [Line]) -> [Line] {
    guard trail == nil || failure.isSilence else { return [] }
    let isOwnOnly: Bool = failure.isSilence || failure.nodes.contains(where: run.isServer)
    // What a server survived before the named faults says little about its end.
    let fault: Instant? =
      isOwnOnly && !failure.isSilence ? named.map(\.impact.moment.instant).min() : nil
    let start: Instant = fault ?? failure.period.lowerBound
    return distinct(
      all.reversed().filter {
        failure.nodes.contains($0.node)
          ? start <= $0.moment.instant
            && (failure.isSilence || end.instant <= $0.moment.instant + Self.reach)
          : !isOwnOnly && run.isServer($0.node) && start <= $0.moment.instant
            && ($0.isError || end.instant <= $0.moment.instant + Self.reach)
      })
  }

  /// Errors come before complaints, and of each the failing nodes' own come first.
  private func distinct(_ lines: [Line]) -> [Line] {
    var known: Set<String> = []
    let rank = { (line: Line) -> Int in
      (line.isError ? 0 : 2) + (failure.nodes.contains(line.node) ? 0 : 1)
    }
    return lines.filter { known.insert($0.shape).inserted }.sorted { rank($0) < rank($1) }
  }
}

extension RunCapture.Line {
  /// The same for the repeats of one error on one node.
  fileprivate var shape: String { "\(node) \(Highlights.template(of: String(text.prefix(200))))" }

  /// Its text after the time of day, since a step has a time of its own.
  fileprivate var message: String {
    guard
      let stamp = text.prefix(80).firstMatch(
        of: #/\d\d?:\d\d:\d\d\S*( UTC| \+0000\]?)?( \[\d+\])? /#)
    else { return text }
    return (text.hasPrefix("[") && !stamp.0.contains("]") ? "[" : "")
      + text[stamp.range.upperBound...]
  }
}
