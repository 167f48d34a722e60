import Determinism
import Terminal

/// Lays a story out for people: sections of plain lines, no wider than asked for.
package struct StoryText {
  let story: Story
  let width: Int
  private let hasDiagram: Bool
  private let isASCII: Bool
  /// Where the events are that a story leaves out.
  package var restOfEvents: String = "replay --log shows all"
  /// Whether the reruns that test a fault come with their commands, which name the scenario.
  package var showsRerunCommands: Bool = true

  /// The narrowest layout; narrower screens wrap it.
  private static let leastWidth = 40
  /// A timeline of up to this many steps is read whole.
  private static let shortTimeline: Int = 8
  private static let faultTitle: String = "DECIDING FAULT"
  private static let stallTitle: String = "DECIDING STALL"

  /// Prepares the layout of a story.
  package init(_ story: Story, width: Int, hasDiagram: Bool = true, isASCII: Bool = false) {
    self.story = story
    self.width = max(Self.leastWidth, width)
    self.hasDiagram = hasDiagram
    self.isASCII = isASCII
  }

  /// The lines from the headline to the legend of the picture.
  package var lines: [StyledLine] {
    joined(
      [
        headline, roles, cycle, clients, cause(titled: Self.faultTitle), keySteps, happened,
        mechanism, why,
        needed,
      ]
        + (hasDiagram ? [picture] : []))
  }

  /// The lines that explain a failed test to a reader who has seen its failure.
  ///
  /// Without servers they tell only of the stalls that the failure needs, and without faults they have no picture.
  package func linesAboutTest(hasServers: Bool) -> [StyledLine] {
    guard hasServers else {
      return joined([
        cause(titled: Self.stallTitle), story.cause?.stalls?.isEmpty == false ? happened : [],
      ])
    }
    let hasFaults: Bool = !story.faults.isEmpty || story.cause?.fault != nil
    let title: String = hasFaults || story.cause?.stalls == nil ? Self.faultTitle : Self.stallTitle
    return joined(
      [cause(titled: title), roles, keySteps, happened, mechanism]
        + (hasDiagram && hasFaults ? [picture] : []))
  }

  private func joined(_ sections: [[StyledLine]]) -> [StyledLine] {
    let lines = sections.filter { !$0.isEmpty }.joined(separator: [StyledLine(text: "")])
    return lines.map { line in
      let text = line.text.onOneLine
      return StyledLine(
        text: isASCII ? String(text.map { $0.isASCII ? $0 : "?" }) : text, style: line.style)
    }
  }

  func plain(_ texts: [String]) -> [StyledLine] { texts.map { StyledLine(text: $0) } }

  func heading(_ title: String, remark: String = "") -> StyledLine {
    let room = max(2, min(36, width - remark.count) - title.count)
    let gap = remark.isEmpty ? "" : String(repeating: " ", count: room)
    return StyledLine(text: TextLayout.truncated(title + gap + remark, to: width), style: .bold)
  }

  /// Text below a first part of a line, such as a number.
  func hanging(_ head: String, text: String) -> [String] {
    let parts = TextLayout.wrap(text, width: width - head.count)
    let indent = String(repeating: " ", count: head.count)
    return parts.enumerated().map { ($0.offset == 0 ? head : indent) + $0.element }
  }

  private var headline: [StyledLine] {
    TextLayout.wrap(story.headline, width: width).map { StyledLine(text: $0, style: .failure) }
  }

  /// Which nodes have which role.
  private var roles: [StyledLine] {
    let items: [[String]] = (story.roles ?? []).map { role in
      if let names = role.node_names {
        // A line may break between named nodes, of which there can be many.
        let labels: [String] = zip(role.nodes, names).map { "\($0) (\($1))" }
        return labels.dropLast().map { $0 + "," } + labels.suffix(1).map { "\($0): \(role.name)" }
      }
      let isRange: Bool = role.nodes.count > 2 && Self.areConsecutive(role.nodes)
      let nodes: String =
        isRange
        ? "\(role.nodes[0]) to \(role.nodes[role.nodes.count - 1])" : Sentence.list(role.nodes)
      return [role.nodes == [role.name] ? nodes : "\(nodes): \(role.name)"]
    }
    let head: String = "NODES  "
    let words: [String] = items.enumerated().flatMap { number, item -> [String] in
      item.dropLast() + item.suffix(1).map { number + 1 < items.count ? $0 + ";" : $0 }
    }
    let lines: [String] = TextLayout.wrap(words: words, width: width - head.count)
    return plain(
      lines.enumerated().flatMap { number, line in
        hanging(TextLayout.padded(number == 0 ? head : "", to: head.count), text: line)
      })
  }

  private static func areConsecutive(_ nodes: [String]) -> Bool {
    let numbers: [Int] = nodes.compactMap { Int($0.drop { !$0.isNumber }) }
    return numbers.count == nodes.count
      && zip(numbers, numbers.dropFirst()).allSatisfy { $0 + 1 == $1 }
  }

  private var cycle: [StyledLine] {
    guard let cycle = story.cycle else { return [] }
    let links: [CycleLink] = cycle.map {
      CycleLink(
        title: "\($0.transaction) of \(story.clients[$0.client].node)", kind: $0.kind, text: $0.text
      )
    }
    return [heading("THE CYCLE", remark: "each must come before the next")]
      + plain(CycleDrawing(links, width: width - 2).lines.map { "  " + $0 })
  }

  /// A table if it fits; otherwise each result stands below its request, so that none is cut off.
  private var clients: [StyledLine] {
    guard !story.clients.isEmpty else { return [] }
    let rows = story.clients.map { seen in
      let end = seen.answered_ns.map { "returned \(seen.result)  \(story.diagram.time($0))" }
      return [
        "  " + seen.node, seen.request, "invoked \(story.diagram.time(seen.asked_ns))",
        end ?? "no reply", seen.is_impossible ? "<- impossible" : "",
      ]
    }
    let table = TextLayout.columns(rows).map(\.trimmingBlanks)
    let lines = table.allSatisfy { $0.count <= width } ? table : story.clients.flatMap(paragraph)
    return [heading("WHAT CLIENTS SAW", remark: story.key.map { "key \($0)" } ?? "")] + plain(lines)
  }

  private func paragraph(about seen: Story.Observation) -> [String] {
    let column: Int = story.clients.map(\.node.count).max() ?? 0
    let end: String? = seen.answered_ns.map {
      "returned at \(story.diagram.time($0)): \(seen.result)"
    }
    let outcome: String =
      "invoked at \(story.diagram.time(seen.asked_ns)), \(end ?? "no reply")"
      + (seen.is_impossible ? " <- impossible" : "")
    return hanging("  \(TextLayout.padded(seen.node, to: column))  ", text: seen.request)
      + hanging(TextLayout.padded("", to: column + 6), text: outcome)
  }

  /// After an ablation its table gives the verdict.
  private func cause(titled title: String) -> [StyledLine] {
    guard let cause = story.cause, story.needed == nil || cause.stalls != nil else { return [] }
    let remark: String =
      cause.reruns > 0 ? "tested in \(StoryWords.count(cause.reruns, noun: "rerun"))" : "not tested"
    // A command is not wrapped, so that it can be copied.
    let trials: [String] = (cause.trials ?? []).flatMap {
      hanging("  ", text: $0.text) + (showsRerunCommands ? ["    " + $0.replay] : [])
    }
    return [heading(title, remark: remark)] + plain(hanging("  ", text: cause.text) + trials)
  }

  private var shownSteps: [Story.Step] { story.happened.filter { $0.weight != .minor } }

  private var keySteps: [StyledLine] {
    let lines: [StyledLine] = rows { $0.weight == .key }
    guard !lines.isEmpty, shownSteps.count > Self.shortTimeline else { return [] }
    return [heading("LOOK FIRST AT", remark: "of the steps below")] + lines
  }

  /// The lines of some steps of the timeline, with their numbers in it.
  private func rows(of isWanted: (Story.Step) -> Bool) -> [StyledLine] {
    let (scale, steps): (TimeScale, [Story.Step]) = (story.diagram.scale, shownSteps)
    let timeWidth: Int = steps.map { scale.time($0.ns).count }.max() ?? 0
    return zip(1..., steps).filter { isWanted($1) }.flatMap { number, step -> [StyledLine] in
      let time: String = TextLayout.paddedLeft(scale.time(step.ns), to: timeWidth)
      let head: String =
        TextLayout.paddedLeft("\(number).", to: 5)
        + (story.diagram.is_untimed == true ? " " : " \(time)  ")
      return plain(hanging(head, text: step.text))
    }
  }

  private var happened: [StyledLine] {
    var lines = [heading("WHAT HAPPENED")]
    if story.is_cut {
      lines += plain(hanging("      ", text: "(selected events; \(restOfEvents))"))
    }
    lines += rows { _ in true }
    if case let rest = story.happened.count - shownSteps.count, rest > 0 {
      let count: String = StoryWords.count(rest, noun: "further step")
      lines += plain(hanging("      ", text: "(the HTML report and --json have \(count))"))
    }
    if let rest = story.cause?.text, story.needed != nil, story.cause?.stalls == nil, !rest.isEmpty
    {
      lines += plain(hanging("      ", text: rest))
    }
    return lines
  }

  private var mechanism: [StyledLine] {
    guard let links = story.mechanism, !links.isEmpty else { return [] }
    let scale: TimeScale = story.diagram.scale
    let timeWidth: Int = links.flatMap(\.events).map { scale.time($0.ns).count }.max() ?? 0
    let lines: [String] = links.flatMap { link in
      hanging("  - ", text: link.text)
        + link.events.flatMap {
          hanging(TextLayout.paddedLeft(scale.time($0.ns), to: timeWidth + 6) + "  ", text: $0.text)
        }
    }
    return [heading("MECHANISM", remark: "observed, not tested")] + plain(lines)
  }

  private var why: [StyledLine] {
    guard !story.why.isEmpty else { return [] }
    return [heading("WHY THIS IS WRONG", remark: "property \(story.property)")]
      + plain(hanging("  ", text: story.why.joined(separator: " ")))
  }

  private var picture: [StyledLine] {
    let drawing = DiagramText(story.diagram, width: width - 1).lines
    guard !drawing.isEmpty else { return [] }
    let legend = [
      "o invocation  ", "* event  ", "T timer  ", "# leadership change  ", "X lost  ",
      "! violation",
    ]
    var lines = [heading("IN A PICTURE")] + plain(drawing) + [StyledLine(text: "")]
    lines += plain(
      TextLayout.wrap(words: legend, width: width - 2).map { "  \($0)".trimmingBlanks })
    for fault in story.faults {
      let scale = story.diagram.scale
      let span = "\(scale.number(of: fault.begins_ns)) to \(scale.time(fault.ends_ns))"
      lines += plain(hanging("  \(fault.name) ", text: "\(fault.text), \(span)"))
    }
    return lines
  }
}
