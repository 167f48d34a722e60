import Terminal

/// Lays a story out for people: sections of plain lines, no wider than asked for.
public struct StoryText {
  let story: Story
  let width: Int
  private let hasDiagram: Bool
  private let isASCII: Bool
  /// Where the events are that a story leaves out.
  package var restOfEvents: String = "replay --log shows all"

  /// The narrowest layout; narrower screens wrap it.
  private static let leastWidth = 40

  /// Prepares the layout of a story.
  public init(_ story: Story, width: Int, hasDiagram: Bool = true, isASCII: Bool = false) {
    self.story = story
    self.width = max(Self.leastWidth, width)
    self.hasDiagram = hasDiagram
    self.isASCII = isASCII
  }

  /// The lines from the headline to the legend of the picture.
  public var lines: [StyledLine] {
    let sections = [headline, clients, happened, why, needed] + (hasDiagram ? [picture] : [])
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

  private var clients: [StyledLine] {
    guard !story.clients.isEmpty else { return [] }
    let rows = story.clients.map { seen in
      let end = seen.answered_ns.map { "  \(story.diagram.time($0))" } ?? ""
      return [
        "  " + seen.node, seen.text, "invoked \(story.diagram.time(seen.asked_ns))",
        seen.answered_ns == nil
          ? "no reply" : "returned \(StoryWords.abridged(seen.answer))\(end)",
        seen.is_impossible ? "<- impossible" : "",
      ]
    }
    let lines = TextLayout.columns(rows).map {
      TextLayout.truncated($0.trimmingBlanks, to: width)
    }
    return [heading("WHAT CLIENTS SAW", remark: story.key.map { "key \($0)" } ?? "")] + plain(lines)
  }

  private var happened: [StyledLine] {
    var lines = [heading("WHAT HAPPENED")]
    if story.is_cut {
      lines += plain(hanging("      ", text: "(selected events; \(restOfEvents))"))
    }
    let timeWidth = story.happened.map { StoryWords.milliseconds($0.ns).count }.max() ?? 0
    for (number, step) in story.happened.enumerated() {
      let time = TextLayout.paddedLeft(StoryWords.milliseconds(step.ns), to: timeWidth)
      let head =
        TextLayout.paddedLeft("\(number + 1).", to: 5)
        + (story.diagram.is_untimed == true ? " " : " \(time) ms  ")
      lines += plain(hanging(head, text: step.text))
    }
    return lines
  }

  private var why: [StyledLine] {
    [heading("WHY THIS IS WRONG", remark: "property \(story.property)")]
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
      let span =
        "\(StoryWords.milliseconds(fault.begins_ns)) to \(StoryWords.milliseconds(fault.ends_ns)) ms"
      lines += plain(hanging("  \(fault.name) ", text: "\(fault.text), \(span)"))
    }
    return lines
  }
}
