import Terminal

extension StoryText {
  /// A row for each cause, and one line about everything else.
  var needed: [StyledLine] {
    guard let needed = story.needed else { return [] }
    let rows = needed.decided
    let column = rows.map(\.verdict.count).max() ?? 0
    var texts = rows.flatMap { row in
      hanging(
        "  \(TextLayout.padded(row.verdict, to: column))  ",
        text: "\(row.text): \(needed.evidence(of: row))")
    }
    texts += hanging("  ", text: needed.summary)
    if texts.isEmpty { texts = ["  No fault could be blamed."] }
    let runs = StoryWords.count(needed.runs, noun: "run")
    return [heading("NEEDED FOR THE FAILURE", remark: "tested in \(runs)")] + plain(texts)
  }
}
