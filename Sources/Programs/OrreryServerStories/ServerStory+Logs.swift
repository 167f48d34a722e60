import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Terminal

/// The choice of the log lines that a failure report quotes.
extension ServerStory {
  /// How many distinct logged errors are candidates for the report's timeline.
  private static let mostErrors: Int = 5
  /// How many last lines of a failing server are shown if it logged no error.
  private static let lastLines: Int = 2

  private typealias Line = RunCapture.Line

  /// How many characters of a log line are quoted, searched and compared; the message comes first, and details follow.
  fileprivate static let lineLength: Int = 200

  /// Phrases that servers log when they discard data, change their role or recover, grouped by their meaning.
  private static let turningPointPhrases: [[String]] = [
    ["flushing old", "discarded", "rewind", "diverg"],
    ["rolled back", "rolling back", "starting rollback"],
    ["corrupt", "truncat"], ["switch-master"],
    ["master mode enabled", "promote", "transition to primary"],
    ["replicaof", "demot", "stepping down", "stepped down"], ["lease expired", "expiring session"],
    ["recovered", "redo done", "loaded from", "crash recovery"],
  ]
  /// A line that is logged within this time after a fault, or before a failure, is taken to be about it.
  private static let reach: Nanoseconds = .seconds(15)

  /// The timeline entry that quotes a log line, followed by `ending`.
  private func step(_ line: Line, ending: String = "") -> Step {
    (
      line.moment,
      "\(NodeID(line.node)) logs: \(TextLayout.truncated(line.message, to: Self.lineLength))\(ending)"
    )
  }

  /// How often a line comes; lines of one shape may differ in their numbers.
  private func repeats(of alike: [Line]) -> String {
    let isSame: Bool = alike.allSatisfy { $0.message == alike[0].message }
    return repeats(alike.map(\.moment), as: isSame ? "times" : "such lines")
  }

  /// The timeline entries for the two lines that violate an invariant.
  var statementSteps: [Step] { failure.contradictingLines.map { step($0) } }

  /// The log lines from the part of the run that the report covers, without the frames of stack traces.
  private var lines: [Line] {
    let span: ClosedRange<Moment> = span
    return run.capture.lines.filter {
      $0.moment.event > 0 && span.contains($0.moment) && !$0.isFrame
    }
  }

  /// The timeline entries for server log lines that mention the value which the violation is about, the last first.
  ///
  /// Without such a value, they are for the lines that mention what a failed test's assertion names.
  var datumLogSteps: [Step] {
    guard let datum = trail?.datum else {
      return lines.filter { run.isServer($0.node) && clue?.name.isIn($0.text) == true }.map {
        step($0)
      }
    }
    return lines.reversed().filter {
      run.isServer($0.node)
        && (!datum.hasOnlyDigits && datum.index(in: ArraySlice($0.text.utf8)) != nil
          || datum.mention.isIn($0.text))
    }.map { step($0) }
  }

  /// The timeline entries for log lines that report a rollback, a failover or a recovery after the suspected faults.
  ///
  /// For each set of known phrases with one meaning, the first line that has one of them is taken, preferably from the
  /// server that received the value which the violation is about.
  var turningPointSteps: [Step] {
    guard let start = named.map(\.impact.moment).min(), !failure.isLiveness else { return [] }
    let last: Moment = named.map(\.impact.moment).max() ?? start
    // A later restart has a recovery of its own.
    let stops: [Impact] = earlier.filter { $0.stops && last < $0.moment }
    let lines: [Line] = lines.filter { line in
      run.isServer(line.node) && start <= line.moment
        && !stops.contains { $0.nodes.contains(line.node) && $0.moment < line.moment }
    }
    let texts: [ArraySlice<UInt8>] = lines.map {
      ArraySlice($0.text.prefix(Self.lineLength).lowercased().utf8)
    }
    return Self.turningPointPhrases.compactMap { group in
      let words: [[UInt8]] = group.map { Array($0.utf8) }
      let all: [Line] = zip(lines, texts)
        .filter { _, text in words.contains { text.place(of: $0) != nil } }.map(\.0)
      return (all.first { $0.node == trail?.server } ?? all.first).map { step($0) }
    }
  }

  /// The timeline entries for distinct logged errors, taken alternately from just after the main suspected fault and
  /// from just before the failure.
  ///
  /// Warnings count too, unless the same warning was logged during the boot.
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
      failure.isLiveness || !calls.isEmpty ? (first, last) : (last, first)
    var known: Set<String> = []
    let chosen: [Line] = (0..<max(one.count, other.count))
      .flatMap { one.dropFirst($0).prefix(1) + other.dropFirst($0).prefix(1) }
      .filter { known.insert($0.shape).inserted }
    guard
      !chosen.isEmpty || !calls.isEmpty || failure.isLiveness || !failure.contradictingLines.isEmpty
    else {
      return lines.filter { failure.nodes.contains($0.node) && run.isServer($0.node) }.suffix(
        Self.lastLines
      ).map { step($0) }
    }
    let (since, shapes): (Moment, [String]) = (span.lowerBound, all.map(\.shape))
    return chosen.prefix(Self.mostErrors).map { line in
      let shape: String = line.shape
      let alike: [Line] = zip(all, shapes).filter { $1 == shape && since <= $0.moment }.map(\.0)
      return step(line, ending: repeats(of: alike))
    }
  }

  /// The timeline entries for lines that a failing node or an application first logs after the main suspected fault,
  /// and then repeats, whatever their words or their level.
  var newRefrainSteps: [Step] {
    guard let onset = named.first?.impact.moment else { return [] }
    // A test's runner repeats its errors in a report, which the headline quotes.
    let nodes: [Int] = (failure.nodes + run.applications).filter { $0 != failure.test?.node }
    let quoted: [Moment] = errorSteps.map(\.moment)
    return run.capture.lines.filter {
      nodes.contains($0.node) && !$0.isFrame && $0.moment <= end
        && !$0.text.allSatisfy(\.isWhitespace)
    }
    .grouped(by: \.shape).filter { alike in
      // The lines of one step are one event, such as a traceback, however alike they are.
      onset <= alike[0].moment && alike.contains { $0.moment.event != alike[0].moment.event }
        && !alike.contains { quoted.contains($0.moment) }
    }
    .map { step($0[0], ending: repeats(of: $0)) }
  }

  /// The distinct errors logged soon after the main suspected fault, by the failing nodes and the nodes that it
  /// affected.
  private func errors(afterFaultIn all: [Line]) -> [Line] {
    guard let impact = named.first?.impact else { return [] }
    let flow: CapturedFlow? = shownHit(of: impact)?.flow.map { run.capture.flows[$0] }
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

  /// The distinct errors that the failing nodes and the servers logged before the failure, the last first.
  ///
  /// There are none if the violation is about a lost value, since it is not known when the value was lost.
  private func errors(beforeFailureIn all: [Line]) -> [Line] {
    guard trail == nil || failure.isLiveness else { return [] }
    let isOwnOnly: Bool = failure.isLiveness || failure.nodes.contains(where: run.isServer)
    // What a server survived before the named faults says little about its end.
    let fault: Instant? =
      isOwnOnly && !failure.isLiveness ? named.map(\.impact.moment.instant).min() : nil
    let start: Instant = fault ?? failure.period.lowerBound
    return distinct(
      all.reversed().filter {
        failure.nodes.contains($0.node)
          ? start <= $0.moment.instant
            && (failure.isLiveness || end.instant <= $0.moment.instant + Self.reach)
          : !isOwnOnly && run.isServer($0.node) && start <= $0.moment.instant
            && ($0.isError || end.instant <= $0.moment.instant + Self.reach)
      })
  }

  /// Each distinct line once, with errors before warnings, and within both the failing nodes' lines first.
  private func distinct(_ lines: [Line]) -> [Line] {
    var known: Set<String> = []
    let rank = { (line: Line) -> Int in
      (line.isError ? 0 : 2) + (failure.nodes.contains(line.node) ? 0 : 1)
    }
    return lines.filter { known.insert($0.shape).inserted }.sorted { rank($0) < rank($1) }
  }
}

extension RunCapture.Line {
  /// How far into a line its timestamp is looked for; a later time of day is part of the message.
  private static let timestampReach: Int = 80

  /// The line's node and its text without numbers, which all repeats of one error on one node share.
  fileprivate var shape: String {
    "\(node) \(Highlights.template(of: String(text.prefix(ServerStory.lineLength))))"
  }

  /// The line without its leading timestamp, since a timeline entry has a time of its own.
  fileprivate var message: String {
    guard
      let stamp = text.prefix(Self.timestampReach).firstMatch(
        of: #/\d\d?:\d\d:\d\d\S*( UTC| \+0000\]?)?( \[\d+\])? /#)
    else { return text }
    return (text.hasPrefix("[") && !stamp.0.contains("]") ? "[" : "")
      + text[stamp.range.upperBound...]
  }
}
