import Testing

/// The wrong lines by which campaigns are scored: what they replace must still be there.
struct PlantedLineTests {
  /// A wrong line: the text that it replaces, and where.
  struct PlantedLine: Sendable, CustomStringConvertible {
    let slug: String
    let file: String
    var original: [String] = []

    var description: String { slug }
  }

  private static let all = Repository.files(
    below: "scripts/measure/planted-lines", ending: ".txt"
  ).flatMap { list in
    var file = ""
    var lines: [PlantedLine] = []
    for line in list.text.split(separator: "\n") {
      if line.hasPrefix("file ") {
        file = String(line.dropFirst(5))
      } else if line.hasPrefix("- ") {
        lines[lines.count - 1].original.append(String(line.dropFirst(2)))
      } else if !line.hasPrefix("+"), !line.hasPrefix("#"), let end = line.firstIndex(of: ":") {
        lines.append(PlantedLine(slug: String(line[..<end]), file: file))
      }
    }
    return lines
  }

  @Test func `there are enough of them to score by`() {
    #expect(Self.all.count >= 90)
    #expect(Set(Self.all.map(\.slug)).count == Self.all.count)
  }

  @Test(arguments: all)
  func `what a wrong line replaces stands in the code once`(line: PlantedLine) throws {
    let text = try #require(Repository.file(line.file)?.text)
    let original = line.original.joined(separator: "\n")
    #expect(text.split(separator: original, omittingEmptySubsequences: false).count == 2)
  }
}
