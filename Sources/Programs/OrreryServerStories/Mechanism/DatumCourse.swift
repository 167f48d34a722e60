import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit

/// How a lost or duplicated job or message fared, beside its neighbours that came through.
struct DatumCourse: Mechanism {
  /// Something that happened to a datum; `kind` is the same for the same stage of another.
  private struct Stage {
    let kind: String
    let node: Int
    let moment: Moment
    let text: String
    let isReport: Bool
  }

  private static let neighbours: Int = 3
  private static let mostLines: Int = 8
  /// How soon a consumer answers a delivery, unless it waits for its work.
  private static let prompt: Int64 = 100_000_000

  let story: ServerStory

  var links: [Story.Link] {
    guard let datum = story.trail?.datum, !story.failure.isSilence,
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
      !datum.isFaint || stage.isReport || usual.contains { $0.kind == stage.kind }
        || TestClue.names(datum.name, in: stage.text)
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
        events: missing.prefix(3).map { ($0.moment, $0.text) })
    }
    return [course] + contrast + sequel(of: datum, after: last)
  }

  /// The nearest data that were written once and, if they are jobs, ran once.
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
      $0.begins.instant + .seconds(1) < call.begins.instant
    }
    let ordered =
      Array(earlier.reversed()) + Array(all.suffix(all.count - earlier.count).reversed())
    return ordered.prefix(Self.neighbours)
      .compactMap { Datum(writtenBy: $0, in: run) }
  }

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
        isReport: false)
    }
    let reports: [Stage] = run.calls.filter {
      run.isServer($0.node) && $0.operation.invocation.key == datum.call.operation.written
    }.map {
      Stage(kind: $0.function, node: $0.node, moment: $0.begins, text: $0.report, isReport: true)
    }
    return (messages + reports).sorted { $0.moment < $1.moment }
  }

  /// The acknowledgements of a message that a broker has pushed, which name it only by a tag.
  private func answers(to message: CapturedMessage) -> [CapturedMessage] {
    guard message.role == .oneWay, !message.isRequest, let received = message.received else {
      return []
    }
    return run.messages(on: run.capture.flows[message.flow]).lazy
      .filter {
        received < $0.sent && $0.sent.time - received.time < Self.prompt && $0.role == .oneWay
      }
      .prefix(3).prefix { $0.shape != message.shape }.map(\.self)
  }

  /// A pipeline is one line; of many lines, the reports and what is unusual are kept, and then the outermost.
  private func lines(of stages: [Stage], beside usual: [Stage]) -> [Step] {
    let isUsual = { (stage: Stage) -> Bool in usual.contains { $0.kind == stage.kind } }
    let folded: [Stage] = stages.grouped { "\($0.kind) \($0.node)" }.flatMap {
      $0.prefix(2) + $0.dropFirst(2).suffix(1)
    }
    let batches: [[Stage]] = folded.sorted { $0.moment < $1.moment }.grouped {
      [$0.moment.event, $0.moment.serial]
    }
    var ranked: [[Stage]] = Array(batches.filter { $0[0].isReport }.prefix(4))
    ranked += batches.prefix(2)
    ranked += batches.suffix(1)
    ranked += batches.filter { !$0.allSatisfy(isUsual) }.prefix(3)
    ranked += batches.reversed()
    return ranked.grouped { [$0[0].moment.event, $0[0].moment.serial] }.prefix(Self.mostLines).map {
      group in
      let rest: [String] = group[0].dropFirst().prefix(4).map {
        "`\($0.kind.drop { $0 != " " }.dropFirst())`"
      }
      return (
        group[0][0].moment, group[0][0].text + (rest.isEmpty ? "" : ", with \(Sentence.list(rest))")
      )
    }
  }

  private var faults: [Step] {
    story.named.prefix(1).map(\.impact).map { impact in
      let nodes: [String] = impact.isOfConnections ? [] : impact.nodes.map { "\(NodeID($0))" }
      return (
        story.telling(hitOf: impact).flatMap { impact.isOfInstant ? $0.moment : nil }
          ?? impact.moment,
        "\(title(of: impact)): \(impact.kind)"
          + (nodes.isEmpty ? "" : " of \(Sentence.list(nodes))")
      )
    }
  }

  /// That the workers went on without it.
  private func sequel(of datum: Datum, after last: Stage) -> [Story.Link] {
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
    }.prefix(50).grouped(by: \.shape).prefix(3).map { ($0[0].sent, words(for: $0[0])) }
    return [
      link(
        "\(rest). \(NodeID(last.node)), which had it last, starts anew at \(time(start))",
        events: recovery)
    ]
  }

  /// A blocking pop is answered long after it was sent.
  private func words(forReply reply: CapturedMessage) -> String {
    "\(NodeID(reply.sender)) answers \(reply.initiative.quoted(to: 50)) of \(reply.address) with "
      + reply.quoted(to: 70)
      + (reply.received == nil ? ", which \(reply.address) never reads" : "")
  }

  private func words(for message: CapturedMessage) -> String {
    "\(NodeID(message.sender)) sends \(message.address) \(message.exchange(to: 70))"
  }
}
