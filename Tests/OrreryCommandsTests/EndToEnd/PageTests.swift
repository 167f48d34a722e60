import Foundation
import Testing

/// `orrery report`: a page that says everything by itself, and a browser that can do more with it.
@Suite struct PageTests {
  private static let run = "raft/defects/raft-ack-before-fsync@0xf332ebe51dc1fa33"
  private static let browser = ["/usr/bin/chromium", "/usr/bin/google-chrome"].first {
    FileManager.default.isExecutableFile(atPath: $0)
  }

  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test func `a page tells the verdict and the story without its script, in the same bytes`() throws
  {
    let page = try workbench.orrery("report \(Self.run) -o -")
    #expect(page.code == 0)
    #expect(page.output.contains("<h1 class=\"fails\">") && !page.output.contains("<pre>"))
    #expect(page.output.contains("violates <b>durability</b>"))
    #expect(page.output.contains(#/<li data-event="\d+"><time>[\d.]+ ms</time> <span>n\d/#))
    #expect(page.output == (try workbench.orrery("report \(Self.run) -o -").output))
    // Two scripts and nothing that a protocol said between them.
    #expect(page.output.split(separator: "</script>").count == 3)
    // The namespace of SVG is a name, and is never fetched.
    #expect(!page.output.replacing("http://www.w3.org/2000/svg", with: "").contains("://"))
  }

  @Test(.needsAllFamilies) func `the cells of a change topic show rows`() throws {
    let run = "derived-data/defects/cdc-snapshot-overwrites-newer@0xf332ebe51dc1fa33"
    let page = try workbench.orrery("report \(run) --no-story -o -").output
    #expect(page.contains(#"1\u001fkey 3 = 1201 (version 20)"#))
  }

  @Test func `a history has a page, with the operations that no order fits`() throws {
    let history = """
      {:process 0, :type :invoke, :f :write, :value "</pre><script>alert(1)</script>"}
      {:process 0, :type :ok, :f :write, :value "</pre><script>alert(1)</script>"}
      {:process 1, :type :invoke, :f :read, :value nil}
      {:process 1, :type :ok, :f :read, :value nil}

      """
    try workbench.write(history, to: "h.edn")
    #expect(try workbench.orrery("report h.edn -o h.html").output == "wrote h.html\n")
    let page = try workbench.read("h.html")
    #expect(page.contains("h.edn: invalid, not linearizable"))
    #expect(page.contains("class=\"blamed\"") && page.contains("here it can only be"))
    #expect(!page.contains("<script"))
    let line =
      "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value nil}\n"
    try workbench.write(line, to: "v.edn")
    let valid = try workbench.orrery("check v.edn --output -")
    #expect(valid.code == 0 && valid.output.contains("An order that fits"))
  }

  @Test(.enabled(if: browser != nil, "no Chromium is installed here"))
  func `a browser shows the event that broke the property, and what led to it`() throws {
    #expect(try workbench.orrery("report \(Self.run)").output == "wrote report.html\n")
    let process = Process()
    process.executableURL = URL(fileURLWithPath: try #require(Self.browser))
    process.arguments = [
      "--headless=new", "--no-sandbox", "--disable-gpu", "--virtual-time-budget=5000", "--dump-dom",
      workbench.folder.appending(path: "report.html").absoluteString,
    ]
    let output = Pipe()
    (process.standardOutput, process.standardError) = (output, FileHandle.nullDevice)
    try process.run()
    let page = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    #expect(page.contains(#/<g class="row \w+ violation selected past"/#))
    #expect(page.contains(#/>caused by #\d+</#))
    #expect(page.contains("aria-current=\"true\""))
    // The servers' logs and terms at that event.
    #expect(page.contains("<th class=\"what\">Raft log</th>") && page.contains("<th>term</th>"))
  }
}
