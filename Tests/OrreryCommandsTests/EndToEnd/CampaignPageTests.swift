import Testing

/// `--output` of a campaign: every finding with its story, in one file.
@Suite(.needsAllFamilies) struct CampaignPageTests {
  /// A short run, since the reruns behind a story may take a thousand times its events.
  private static let campaign =
    "fuzz ledgers/defects/bk-deferred-ensemble-change --jobs 1 "
    + "--seeds 0x63dde6dc2816bd40..0x63dde6dc2816bd40"
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test func `a finding links to its story, also after a merge`() throws {
    #expect(try workbench.orrery("\(Self.campaign) --output a.html --results parts/").code == 1)
    #expect(try workbench.orrery("merge parts --output b.html").code == 1)
    for page in [try workbench.read("a.html"), try workbench.read("b.html")] {
      let signature = try #require(page.firstMatch(of: #/<a href="#(F-\w+)">story</#)).1
      #expect(page.contains("<article id=\"\(signature)\">") && page.contains("<li data-event="))
      let places = ["wide answers", "<article", "<h2>Properties", "Every property by name"]
        .compactMap { page.firstRange(of: $0)?.lowerBound }
      #expect(places.count == 4 && places == places.sorted())
    }
  }

  @Test func `without stories the page has no script`() throws {
    #expect(try workbench.orrery("\(Self.campaign) --output a.html --no-story").code == 1)
    let page = try workbench.read("a.html")
    #expect(page.contains(">details</a>") && !page.contains("<script"))
  }
}
