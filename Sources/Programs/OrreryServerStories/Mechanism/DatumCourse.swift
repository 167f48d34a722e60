import Reporting
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit

/// Traces a lost or duplicated job or message through the system, and compares its path with those of healthy ones.
///
/// A path is a series of stages: the messages that carried the item, and the workers' reports about it.
struct DatumCourse: Mechanism {
  /// How many examples of one kind are taken: missing or unusual stages, acknowledgements, or requests after a restart.
  private static let mostExamples: Int = 3
  /// How long before a lost or duplicated job or message another must have been submitted to be preferred as a healthy
  /// example for comparison.
  ///
  /// Those that were submitted closer to it may have shared its fate, so they are compared last.
  private static let healthyDistance: Nanoseconds = .seconds(1)
  /// How many of the first events (messages and worker reports) in a job's or queued item's history the report prefers,
  /// and how many of the first repeats of one event it keeps.
  ///
  /// Two show that an event repeats.
  private static let firstStages: Int = 2
  /// How many of the workers' reports on a job are listed first: a start and an end for each of two executions.
  private static let mostReports: Int = 4
  /// How many commands of a pipelined batch of requests the report names, besides the first one, which it quotes.
  private static let mostPipelined: Int = 4
  /// How many of a restarted worker's first network messages are searched for examples of how it recovers.
  private static let messagesAfterRestart: Int = 50

  /// One thing that happened to a job or queued item: a network message carried it, or a worker reported on it.
  private struct Stage {
    /// A key that is equal for the corresponding stage of another job or queued item.
    let kind: String
    let node: Int
    let moment: Moment
    let text: String
    /// Whether the stage is a worker's report, such as the start of a job, and not a message.
    let isReport: Bool
    /// The first words of the request, by which the report names it within a pipelined batch; empty if this is a
    /// worker's report on a job and not a network message.
    var shape: String = ""
    /// The parts of this stage's network messages that the failure report quotes.
    var quotes: [String] = []
  }

  /// How many healthy jobs or queued items a lost or duplicated one is compared with.
  ///
  /// A kind of message or worker report counts as usual only if it occurred for all of them.
  private static let neighbours: Int = 3
  /// How many events (messages and worker reports) the report lists from the history of a lost or duplicated job or
  /// queued item.
  private static let mostLines: Int = 8
  /// How soon after a broker's delivery a consumer's message must be sent to count as its acknowledgement.
  ///
  /// That covers a consumer which does not wait for its work to finish.
  private static let prompt: Nanoseconds = .milliseconds(100)

  let story: ServerStory

  var links: [Story.Link] {
    guard let datum = story.trail?.datum, !story.failure.isLiveness,
      ["submit", "enqueue"].contains(datum.call.function) || run.isAboutDuplicate
    else { return [] }
    let models: [(name: String, stages: [Stage])] = healthy(near: datum.call).map {
      ($0.name, stages(of: $0))
    }
    // Digits match by chance, but not at the same stage of every datum.
    let usual: [Stage] = (models.first?.stages ?? []).filter { stage in
      models.allSatisfy { $0.stages.contains { $0.kind == stage.kind } }
    }
    let own: [Stage] = stages(of: datum).filter { stage in
      !datum.hasOnlyDigits || stage.isReport || usual.contains { $0.kind == stage.kind }
        || stage.quotes.contains(where: datum.mention.isIn)
    }
    guard let last = own.last else { return [] }
    let ending: String = run.isAboutDuplicate ? "" : ", after which no message is seen to carry it"
    let course: Story.Link = link(
      "the course of \(datum.name)\(ending)", events: lines(of: own, beside: usual) + faults)
    guard !run.isAboutDuplicate else { return [course] }
    let missing: [Stage] = usual.filter { stage in !own.contains { $0.kind == stage.kind } }
      .grouped(by: \.kind).map { $0[0] }
    let contrast: [Story.Link] = models.prefix(missing.isEmpty ? 0 : 1).map { model in
      link(
        "\(datum.name) never reaches these stages, which \(model.name) went through",
        events: missing.prefix(Self.mostExamples).map { ($0.moment, $0.text) })
    }
    return [course] + contrast + followUp(of: datum, after: last)
  }

  /// Healthy jobs or queued items to compare with the lost or duplicated one that the operation `call` wrote.
  ///
  /// They were written successfully, preferably some time before it, and if they are jobs they ran exactly once.
  private func healthy(near call: CapturedRun.Call) -> [Datum] {
    var reports: [Value: [String]] = [:]
    for report in run.calls where run.isServer(report.node) {
      reports[report.operation.invocation.key, default: []].append(report.function)
    }
    let all: [CapturedRun.Call] = run.calls.filter {
      $0.function == call.function && $0.hasSucceeded && $0.id != call.id
        && ($0.function != "submit"
          || [["done"], ["start", "done"]].contains(reports[$0.operation.written]))
    }
    // Those just before it may have shared its fate.
    let earlier: [CapturedRun.Call] = all.filter {
      $0.begins.instant + Self.healthyDistance < call.begins.instant
    }
    let ordered =
      Array(earlier.reversed()) + Array(all.suffix(all.count - earlier.count).reversed())
    return ordered.prefix(Self.neighbours)
      .compactMap { Datum(writtenBy: $0, in: run) }
  }

  /// The messages that carried a job or queued item and the workers' reports on it, in order of time.
  private func stages(of datum: Datum) -> [Stage] {
    let carriers: [CapturedMessage] = run.capture.messages.filter {
      datum.call.begins < $0.sent && ($0 === datum.carrier || datum.isIn($0))
    }
    let exchanges: [CapturedMessage] = carriers.flatMap { [$0] + answers(to: $0) }
      .grouped { ObjectIdentifier($0.initiative) }.map { $0[0] }
    let messages: [Stage] = exchanges.map { message in
      let first: CapturedMessage = message.initiative
      return Stage(
        kind: "\(run.role(of: first.sender)) \(first.shape)",
        node: first.isRequest ? first.sender : first.recipient,
        moment: message.sent,
        text: message === first ? words(for: first) : words(forReply: message),
        isReport: false, shape: first.shape, quotes: quotes(of: message))
    }
    let reports: [Stage] = run.calls.filter {
      run.isServer($0.node) && $0.operation.invocation.key == datum.call.operation.written
    }.map {
      Stage(kind: $0.function, node: $0.node, moment: $0.begins, text: $0.report, isReport: true)
    }
    return (messages + reports).sorted { $0.moment < $1.moment }
  }

  /// A consumer's acknowledgements of a message that a broker has pushed to it.
  ///
  /// An acknowledgement names the message only by a delivery tag, so it is matched by being sent soon afterwards.
  private func answers(to message: CapturedMessage) -> [CapturedMessage] {
    guard message.role == .oneWay, !message.isRequest, let received = message.received else {
      return []
    }
    return run.messages(on: run.capture.flows[message.flow]).lazy
      .filter {
        received < $0.sent && $0.sent.elapsed(since: received) < Self.prompt && $0.role == .oneWay
      }
      .prefix(Self.mostExamples).prefix { $0.shape != message.shape }.map(\.self)
  }

  /// The report entries for the most telling events (`stages`) in the history of a job or queued item, with one entry
  /// for pipelined requests.
  ///
  /// It prefers workers' reports, the first and last events, and kinds of event that healthy items (`usual`) lack.
  private func lines(of stages: [Stage], beside usual: [Stage]) -> [Step] {
    let isUsual = { (stage: Stage) -> Bool in usual.contains { $0.kind == stage.kind } }
    let folded: [Stage] = stages.grouped { "\($0.kind) \($0.node)" }.flatMap {
      $0.prefix(Self.firstStages) + $0.dropFirst(Self.firstStages).suffix(1)
    }
    let batches: [[Stage]] = folded.sorted { $0.moment < $1.moment }.grouped {
      [$0.moment.event, $0.moment.serial]
    }
    var ranked: [[Stage]] = Array(batches.filter { $0[0].isReport }.prefix(Self.mostReports))
    ranked += batches.prefix(Self.firstStages)
    ranked += batches.suffix(1)
    ranked += batches.filter { !$0.allSatisfy(isUsual) }.prefix(Self.mostExamples)
    ranked += batches.reversed()
    return ranked.grouped { [$0[0].moment.event, $0[0].moment.serial] }.prefix(Self.mostLines).map {
      group in
      let rest: [String] = group[0].dropFirst().prefix(Self.mostPipelined).map {
        "`\($0.shape)`"
      }
      return (
        group[0][0].moment, group[0][0].text + (rest.isEmpty ? "" : ", with \(Sentence.list(rest))")
      )
    }
  }

  /// A timeline entry for the main suspected fault, to be listed within the item's path; empty if there is no such
  /// fault.
  private var faults: [Step] {
    story.named.prefix(1).map(\.impact).map { impact in
      let nodes: [String] = impact.isOfConnections ? [] : impact.nodes.map { "\(NodeID($0))" }
      return (
        story.shownHit(of: impact).flatMap { impact.isOfInstant ? $0.moment : nil }
          ?? impact.moment,
        "\(title(of: impact)): \(impact.kind)"
          + (nodes.isEmpty ? "" : " of \(Sentence.list(nodes))")
      )
    }
  }

  /// A statement for the failure report that the workers went on to finish later jobs but never the lost job `datum`,
  /// even after a restart.
  ///
  /// `last` is the last message or worker report about that job.
  private func followUp(of datum: Datum, after last: Stage) -> [Story.Link] {
    guard datum.call.function == "submit" else { return [] }
    let since: Moment = max(last.moment, story.named.first?.impact.moment ?? last.moment)
    let count: Int = run.calls.count { $0.function == "done" && since < $0.begins }
    let rest: String =
      "until the run ends at \(time(run.end)), workers finish "
      + "\(StoryWords.count(count, noun: "later job")), and never \(datum.name)"
    guard run.isServer(last.node),
      let start = run.capture.states.first(where: {
        $0.node == last.node && $0.state == .starting && last.moment < $0.moment
      })?.moment
    else { return [link(rest)] }
    let recovery: [Step] = run.capture.messages.lazy.filter {
      start < $0.sent && [$0.sender, $0.recipient].contains(last.node) && $0.request == nil
        && $0.role != .handshake && $0.received != nil
    }.prefix(Self.messagesAfterRestart).grouped(by: \.shape).prefix(Self.mostExamples).map {
      ($0[0].sent, words(for: $0[0]))
    }
    return [
      link(
        "\(rest). \(NodeID(last.node)), which had it last, starts anew at \(time(start))",
        events: recovery)
    ]
  }

  /// The text that the failure report quotes of a message and of its request or reply.
  private func quotes(of message: CapturedMessage) -> [String] {
    guard message.request == nil else {
      return [
        message.initiative.quoted(to: QuoteLength.beforeReply),
        message.quoted(to: QuoteLength.listed),
      ]
    }
    let reply: CapturedMessage? = message.received == nil ? nil : message.reply
    return [
      ([message] + [reply].compactMap(\.self)).map { $0.quoted(to: QuoteLength.listed) }.joined(
        separator: " -> ")
    ]
  }

  /// A clause about a reply, to be listed at the reply's own time, since a blocking pop is answered long after it is
  /// sent.
  private func words(forReply reply: CapturedMessage) -> String {
    "\(NodeID(reply.sender)) answers \(reply.initiative.quoted(to: QuoteLength.beforeReply)) of \(reply.address) with "
      + reply.quoted(to: QuoteLength.listed)
      + (reply.received == nil ? ", which \(reply.address) never reads" : "")
  }

  /// A clause about a request and its reply.
  private func words(for message: CapturedMessage) -> String {
    "\(NodeID(message.sender)) sends \(message.address) \(message.exchange(to: QuoteLength.listed))"
  }
}
