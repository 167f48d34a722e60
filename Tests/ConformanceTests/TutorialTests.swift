import Testing

/// The tutorial's code is the example's: what a reader types is what the nightly run builds and runs.
@Suite struct TutorialTests {
  @Test func `every piece of code in the tutorial is a piece of the file that it names`() throws {
    let page = try Repository.text("docs/guides/swift-testing.md")
    let pieces = page.matches(of: /<!-- from: ([^ ]+) -->\n```swift\n((?:(?!```)[\s\S])*)```/)
    #expect(pieces.count >= 8)
    #expect(pieces.count == page.matches(of: /```swift/).count, "every piece names its file")
    for piece in pieces {
      let text = try Repository.text(String(piece.1))
      #expect(text.contains(String(piece.2)), "\(piece.1) has no such piece:\n\(piece.2)")
    }
  }

  @Test func `the smallest test is shown whole, and has one import and twenty lines at most`()
    throws
  {
    let test = try Repository.text("examples/swift-test/Tests/FailoverTests/FailoverTests.swift")
    #expect(try Repository.text("docs/guides/swift-testing.md").contains("```swift\n\(test)```"))
    #expect(test.ranges(of: "import ").count == 1 && test.count { $0 == "\n" } <= 20)
  }
}
