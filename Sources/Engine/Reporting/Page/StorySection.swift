import Determinism
import Exploration
import Histories
import ProtocolKit
import Simulation

/// The parts of a story as HTML, for the pages of runs and of campaigns.
enum StorySection {
  /// The steps and the verdict as text, and the data from which the script adds the diagram and the state.
  static func explorer(_ story: Story?, data: PageData) -> String {
    let unit: String =
      story?.diagram.is_untimed == true
      ? " data-untimed"
      : (story?.diagram.scale ?? TimeScale(upTo: data.end * 1_000)).isInSeconds
        ? " data-seconds" : ""
    return """
      \(story.map(cycle) ?? "")<div class="lab"\(unit)>
      <div class="steps">\(story.map(steps) ?? "")</div>
      <noscript><p>The diagram, the events and the state of the nodes need JavaScript.</p></noscript>
      \(data.element)
      </div>
      """
  }

  /// The dependency cycle of an isolation anomaly, which says more at a glance than its steps.
  private static func cycle(of story: Story) -> String {
    guard let cycle = story.cycle else { return "" }
    let links: [CycleLink] = cycle.map { edge in
      let seen: Story.Observation = story.clients[edge.client]
      return CycleLink(
        title: "\(seen.node): \(seen.request) \u{2192} \(seen.result)", kind: edge.kind,
        text: edge.text)
    }
    return "<div class=\"wide cycle\">\(CycleChart(links).svg)</div>\n"
  }

  private static func steps(of story: Story) -> String {
    let items = story.happened.map { step in
      let time = story.diagram.is_untimed == true ? "" : story.diagram.time(step.ns)
      let weight: String = step.weight.map { " class=\"\($0)\"" } ?? ""
      return "<li data-event=\"\(step.event)\"\(weight)><time>\(time)</time> "
        + "<span>\(HTMLPage.escaped(step.text))</span></li>"
    }
    let trials: [String] = (story.cause?.trials ?? []).map {
      // No command of pytest leaves faults out.
      let command: String =
        PluginReference(in: $0.replay) == nil ? "<pre>\(HTMLPage.escaped($0.replay))</pre>\n" : ""
      return "<p>\(HTMLPage.escaped($0.text))</p>\n" + command
    }
    return """
      \(story.cause.map { "<p class=\"why\">\(HTMLPage.escaped($0.text))</p>\n" } ?? "")\
      \(trials.joined())\
      \(story.is_cut ? "<p class=\"dim\">Earlier events are left out.</p>" : "")
      <ol>
      \(items.joined(separator: "\n"))
      </ol>
      \(mechanism(of: story))\(why(of: story))
      """
  }

  /// The story of a mere outage violates nothing, and has no reasons.
  private static func why(of story: Story) -> String {
    guard !story.why.isEmpty else { return "" }
    return "<p class=\"why\"><b>Violates \(HTMLPage.escaped(story.property)).</b> "
      + "\(HTMLPage.escaped(story.why.joined(separator: " ")))</p>"
  }

  private static func mechanism(of story: Story) -> String {
    (story.mechanism ?? []).map { link -> String in
      let events: [String] = link.events.map {
        "<br><time>\(story.diagram.time($0.ns))</time> \(HTMLPage.escaped($0.text))"
      }
      return "<p class=\"why\">\(HTMLPage.escaped(link.text))\(events.joined())</p>\n"
    }.joined()
  }

  /// The operations on which the verdict rests, with the longest valid order if none fits them all.
  static func clients(_ story: Story, of record: RunRecord) -> String {
    let rows = story.clients.map { seen in
      let end = seen.answered_ns.map(story.diagram.time) ?? "never"
      let answer = seen.result + (seen.is_impossible ? " (impossible)" : "")
      return (
        kind: seen.is_impossible ? "violated" : "operation",
        cells: [seen.node, seen.request, story.diagram.time(seen.asked_ns), end, answer]
      )
    }
    let headings = ["client", "operation", "invoked", "completed", "result"]
    return HTMLPage.section(
      "Client operations" + (story.key.map { " on key \($0)" } ?? ""),
      content: chart(of: record) + HTMLPage.table(rows, headings: headings))
  }

  private static func chart(of record: RunRecord) -> String {
    guard let explanation = record.evidence?.explanation,
      let essential = record.evidence?.essential
    else { return "" }
    var clients: [OperationID: String] = [:]
    for event in record.recorder.events {
      for case .asks(let operation, _) in event.details { clients[operation] = "\(event.node)" }
    }
    let chart = OperationChart(
      of: explanation, resting: essential.operations, in: record.history, clients: clients)
    return "<div class=\"wide\">\(chart.svg)</div>\n<p class=\"dim\">A bar runs from invocation to "
      + "completion. Numbered points give the longest valid linearization.</p>\n"
  }

  /// Which faults the violation needs.
  static func blame(_ story: Story) -> String {
    guard let needed = story.needed else { return "" }
    let rows = needed.decided.map {
      (kind: "trial", cells: [$0.text, $0.verdict, needed.evidence(of: $0)])
    }
    let summary = needed.summary.isEmpty ? [] : [needed.summary]
    let headings = ["fault", "verdict", "evidence"]
    return HTMLPage.section(
      "Faults needed for the failure",
      content: HTMLPage.table(rows, headings: headings) + HTMLPage.paragraphs(summary))
  }
}
