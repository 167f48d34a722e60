import Determinism
import OrreryBase
import OrreryCapture
import Reporting

/// Selects the steps of a story; no rule has a quota, and steps that repeat each other are taken once.
///
/// The causal past of a violation is no use here, since heartbeats connect nearly all steps.
struct StepChoice {
  /// In the order in which they matter; the raw values are the names in a bundle.
  enum Rule: String, CaseIterable {
    /// It handles an operation or a request that shows the violation, or is among the last of a server that has failed.
    case witness
    case dyed
    /// A power loss or a failed sync has undone one of its changes.
    case lost
    /// It has an ID that first appeared beside the followed value, such as that of a transaction.
    case sameID = "same-id"
    /// It reads the last message that the failing server had from some peer.
    case lastHeard = "last-heard"
    /// It marks a change of state: it starts or ends a program, logs a line, or changes a shared volume.
    case log
  }

  /// An ID that more acts have identifies nothing.
  private static let widestSpread: Int = 40
  /// How far the messages of one operation are followed.
  private static let largestTree: Int = 200
  /// A line that a server logs more often while it serves a client, and also before any fault, is an access log.
  private static let mostStateChanges: Int = 8
  private static let lastSteps: Int = 3
  private static let mostKeySteps: Int = 3

  /// The rule that has chosen each step, by the step's place.
  private(set) var rules: SortedMap<Int, Rule> = SortedMap()
  /// The steps that send the requests which a reader should see first.
  private var leading: [Int] = []
  private let story: ServerStory
  private let record: StepRecord
  private let window: Range<Int>
  /// How often each shape of line was logged; only looked up.
  private let repeats: [String: Int]
  /// The shapes of the lines that were logged before any fault struck; only looked up.
  private let healthyShapes: Set<String>

  init(for story: ServerStory, among record: StepRecord) {
    (self.story, self.record, window) = (story, record, record.places(within: story.span))
    repeats = Dictionary(story.run.capture.lines.map { ($0.shape, 1) }, uniquingKeysWith: +)
    let firstFault: Moment = story.earlier.first?.moment ?? story.run.end
    healthyShapes = Set(story.run.capture.lines.filter { $0.moment <= firstFault }.map(\.shape))
    let served: [[Int]] = (story.calls + story.lastFailedCall).map(tree)
    for tree in served { take(tree, by: .witness, onceFor: Self.likeness) }
    // A retry is like its request, and must show all the same.
    take(
      story.calls.compactMap { story.requests(of: $0).last.flatMap(record.reader) }, by: .witness)
    let leads: RequestLeads = RequestLeads(in: story)
    leading = leads.main.compactMap(record.sender)
    take(leading + (story.tellingRequests + leads.others).compactMap(record.sender), by: .witness)
    let failing: [Int] = lastStepsOfFailingServers
    take(failing, by: .witness)
    let dyed: [Int] = (0..<window.upperBound).filter { place in
      story.run.isServer(record.steps[place].node)
        && record.steps[place].acts.contains { story.marks?.has($0) == true }
    }
    take(dyed, by: .dyed) {
      $0.acts.filter { story.marks?.has($0) == true }.map(\.verb.rawValue).withoutRepeats.joined()
    }
    let isLost = { (act: Act) in act.loss.map { $0 <= story.end } == true }
    take(window.reversed().filter { record.steps[$0].acts.contains(where: isLost) }, by: .lost) {
      step in
      step.acts.filter(isLost).map { "\($0.loss?.event ?? 0) \($0.verb) \($0.file ?? "")" }
        .withoutRepeats.joined()
    }
    let submission: CapturedMessage? = story.calls.first { $0.function == "submit" }
      .flatMap { story.requests(of: $0).first }
    take(
      sharingIDs(with: dyed.first ?? submission.flatMap(record.sender)), by: .sameID,
      onceFor: Self.likeness)
    take(
      (story.answers.compactMap(record.sender) + failing.suffix(1)).flatMap(lastHeard),
      by: .lastHeard)
    for (place, rule) in rules where rule == .dyed || rule == .lost {
      take(sequel(of: place), by: rule)
    }
    takeLogs()
  }

  /// The few steps to read first: the main requests, and those about the violation in which something was lost or late.
  ///
  /// A lost write without dye is mostly another's, and no lead is better than a wrong one.
  func key(by words: StepWords) -> [Int] {
    let near: [Int] = rules.filter { [.witness, .dyed, .sameID].contains($1) }.map { $0.0 }
    let with = { (isTelling: (Act) -> Bool) in
      near.filter { record.steps[$0].acts.contains(where: isTelling) }
    }
    let isOdd = { (act: Act) in act.verb != .sync && words.fate(of: act) != nil }
    let odd: [Int] =
      with { words.isDyed($0) && $0.loss != nil } + with { words.isDyed($0) && isOdd($0) }
      + with(isOdd)
    let leads: [Int] = leading + odd.withoutRepeats.prefix(Self.mostKeySteps - 1)
    let all: [Int] = leads.isEmpty ? [] : leads + story.answers.compactMap(record.sender)
    return Array(all.withoutRepeats.filter { rules[$0] != nil }.prefix(Self.mostKeySteps))
  }

  /// The chosen places, those that matter most first; of the lines of a log, errors and then the rarest.
  var ranked: [Int] {
    let ranks: [(rank: (Int, Int, Int), place: Int)] = rules.map { place, rule in
      let lines: [RunCapture.Line] = rule == .log ? record.steps[place].acts.compactMap(\.line) : []
      let rarity: Int = lines.map { $0.isError ? 0 : repeats[$0.shape] ?? 0 }.min() ?? 0
      return ((Rule.allCases.firstIndex(of: rule) ?? 0, rarity, -place), place)
    }
    return ranks.sorted { $0.rank < $1.rank }.map(\.place).filter { !repeatsItsSenders($0) }
  }

  /// Whether a step only reads what chosen steps send; their rows already say if that was read late.
  private func repeatsItsSenders(_ place: Int) -> Bool {
    record.steps[place].acts.allSatisfy {
      $0.read.flatMap(record.sender).flatMap { rules[$0] } != nil
    }
  }

  private mutating func take(
    _ places: [Int], by rule: Rule,
    onceFor kind: (StepRecord.Step) -> String = { "\($0.moment.serial)" }
  ) {
    var known: Set<String> = []
    for place in places where record.steps[place].moment <= story.end {
      let step: StepRecord.Step = record.steps[place]
      guard known.insert("\(step.node) \(kind(step))").inserted else {
        continue
      }
      rules[place] = rules[place] ?? rule
    }
  }

  /// What steps share that differ only in their numbers and their peers.
  private static func likeness(of step: StepRecord.Step) -> String {
    step.acts.map { "\($0.verb) \(($0.read ?? $0.sent)?.kindOfText ?? "")" }.withoutRepeats.joined()
  }

  /// The servers' steps that read or answer an operation's requests, and those that their messages reach meanwhile.
  private func tree(of call: CapturedRun.Call) -> [Int] {
    let requests: [CapturedMessage] = story.requests(of: call)
    let replies: [Int] = requests.compactMap { $0.reply.flatMap(record.sender) }
    let last: Int = replies.last ?? window.upperBound - 1
    var (all, next): ([Int], Int) = (requests.compactMap(record.reader), 0)
    while next < min(all.count, Self.largestTree) {
      for place in successors(of: all[next], through: last)
      where !all.contains(place) && story.run.isServer(record.steps[place].node)
        && record.steps[place].hasOutput
      {
        all.append(place)
      }
      next += 1
    }
    return replies + all
  }

  /// The readers of what a step sends; if it sends nothing, as when it waits for a connection, its node's next step.
  private func successors(of place: Int, through last: Int) -> [Int] {
    let sent: [CapturedMessage] = record.steps[place].acts.compactMap(\.sent)
    guard sent.isEmpty else { return sent.compactMap(record.reader).filter { $0 <= last } }
    let later: ArraySlice<StepRecord.Step> = record.steps.prefix(last + 1).dropFirst(place + 1)
    return later.firstIndex { $0.node == record.steps[place].node }.map { [$0] } ?? []
  }

  /// The node's change of a file right after a step's last sync, from which another thread's step may have parted it.
  private func sequel(of place: Int) -> [Int] {
    guard case .sync(_, let end?)? = record.steps[place].acts.last?.kind else { return [] }
    return record.steps[(place + 1)...].lazy.enumerated()
      .prefix { $1.moment.elapsed(since: end.moment) <= StepRecord.longestGap }
      .filter {
        $1.node == record.steps[place].node && end.moment < $1.moment && $1.acts[0].file != nil
      }
      .prefix(1).map { place + 1 + $0.offset }
  }

  private var lastStepsOfFailingServers: [Int] {
    let lines: [Moment] = story.failure.contradictingLines.map(\.moment)
    let own: [Int] = (0..<window.upperBound).filter {
      story.failure.nodes.contains(record.steps[$0].node)
        && story.run.isServer(record.steps[$0].node)
    }
    guard lines.isEmpty else {
      return own.filter { record.steps[$0].acts.contains { lines.contains($0.moment) } }
    }
    return story.calls.isEmpty && !story.failure.isLiveness ? own.suffix(Self.lastSteps) : []
  }

  /// The steps with an ID that no output had before those of a step; if some of these are dyed, only they count.
  private func sharingIDs(with first: Int?) -> [Int] {
    let outputs = { (place: Int) in record.steps[place].acts.filter { $0.read == nil } }
    guard let first else { return [] }
    var born: Set<ArraySlice<UInt8>> = Set(
      outputs(first).filter { story.marks?.has($0) != false }.flatMap(\.ids))
    for place in 0..<first where !born.isEmpty { born.subtract(outputs(place).flatMap(\.ids)) }
    var holders: [ArraySlice<UInt8>: [Int]] = [:]
    for place in first..<window.upperBound
    where !born.isEmpty && story.run.isServer(record.steps[place].node) {
      for id in record.steps[place].acts.flatMap(\.ids) where born.contains(id) {
        holders[id, default: []].append(place)
      }
    }
    return holders.values.filter { $0.count <= Self.widestSpread }.flatMap(\.self).sorted()
  }

  private func lastHeard(before place: Int) -> [Int] {
    var peers: Set<Int> = []
    return (0...place).reversed().filter { earlier in
      record.steps[earlier].node == record.steps[place].node
        && record.steps[earlier].acts.compactMap(\.read?.sender).count {
          story.run.isServer($0) && peers.insert($0).inserted
        } > 0
    }
  }

  private func isRoutine(_ line: RunCapture.Line, of step: StepRecord.Step) -> Bool {
    !line.isError && repeats[line.shape] ?? 0 > Self.mostStateChanges
      && healthyShapes.contains(line.shape)
      && step.acts.contains { $0.peer.map(story.run.isServer) == false }
  }

  /// A line that repeats is folded to its first and its last.
  private mutating func takeLogs() {
    var alike: SortedMap<String, [Int]> = SortedMap()
    for place in window {
      for act in record.steps[place].acts {
        switch act.kind {
        case .log(let line)
        where story.isWorthShowing(line) && !isRoutine(line, of: record.steps[place]):
          alike[line.shape, default: []].append(place)
        case .start where act.moment.time < ServerStory.firstInstant.count: break
        case .exit where act.node == story.failure.test?.node: break
        case .start, .exit, .volume: alike["\(act.node) \(act.verb)", default: []].append(place)
        case .change(let operation, _) where story.run.capture.volumes.has(operation.name):
          alike["\(act.node) \(operation.name)", default: []].append(place)
        default: break
        }
      }
    }
    take(alike.values.flatMap { $0.prefix(1) + $0.suffix(1) }, by: .log)
  }
}

extension Act {
  /// How far into a message or a write IDs are looked for.
  private static let searchedBytes: Int = 512

  /// Its numbers, and its words that end in one, such as `job-7`.
  fileprivate var ids: [ArraySlice<UInt8>] {
    let head: ArraySlice<UInt8> = bytes.prefix(Self.searchedBytes)
    guard head.isText else { return [] }
    let words: [ArraySlice<UInt8>] = head.split {
      !$0.isDigit && !"-_".utf8.contains($0) && !Character(Unicode.Scalar($0)).isLetter
    }
    return head.split { !$0.isDigit }
      + words.filter { $0.last?.isDigit == true && $0.first?.isDigit == false }
  }
}

extension CapturedMessage {
  /// Binary messages of an unknown protocol are told apart by their sizes.
  var kindOfText: String { role == .opaque && bytes.text == nil ? "\(bytes.count)" : shape }
}

extension RunCapture.Line {
  /// How many characters of a log line are quoted and compared; the message comes first, and details follow.
  static let comparedLength: Int = 200

  /// The line's node and its text without numbers, which all its repeats share.
  var shape: String {
    "\(node) \(Highlights.template(of: String(text.prefix(Self.comparedLength))))"
  }
}
