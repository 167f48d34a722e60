import Determinism
import Histories
import ProtocolKit
import Testing

@testable import Exploration
@testable import Reporting
@testable import Simulation

/// The data and the plots of a run's page, from runs that never happened.
struct RunPageTests {
  @Test func `what a protocol says stays text, in the story and in the data`() throws {
    let markup = "</script><img src=x>"
    var run = ScriptedRun(clients: 1)
    let write = run.ask(1, at: 4, Invocation(process: ProcessID(0), function: markup))
    run.learn(2, at: 4, from: 1, sentBy: 1, write, .ok(.none))
    _ = run.fault(.crash(CrashFault(node: NodeID(2))), from: 2, to: 4)
    run.message(3, markup, from: 4, to: 1, sentBy: 2, .told(Sentence(markup)))
    run.detail = Sentence(markup)
    let story = try #require(Story(run.record))
    let page = RunPage(run.record, story: story, replay: markup).html
    #expect(!page.contains("<img") && page.split(separator: "</script>").count == 3)
    #expect(page.contains("&lt;img src=x&gt;") && page.contains("\\u003cimg src=x>"))
  }

  @Test func `a partition shades its smaller side, and an open fault lasts to the end`() {
    var run = ScriptedRun()
    let cut = CutFault(shape: .split, group: [NodeID(0), NodeID(2)], others: [NodeID(1)])
    let begin = run.fault(.cut(cut), from: 1, to: 5)
    _ = run.fault(.crash(CrashFault(node: NodeID(2))), from: 2, to: 90)
    run.end(5, of: begin)
    run.timer(7, at: 1)
    let bands = FaultBand.all(in: run.record, story: nil)
    #expect(bands.map(\.kind) == [.network, .down] && bands.map(\.lanes) == [[1], [2]])
    #expect(bands.map(\.to) == [3, nil] && bands.map(\.ends) == [5_000, 7_000])
  }

  @Test func `a death outlasts the heal, in the story and on the page`() throws {
    var run = ScriptedRun()
    let begin = run.fault(.death(DeathFault(node: NodeID(2))), from: 1, to: 5)
    run.end(5, of: begin)
    run.add(5, .heal, at: 1)
    run.message(7, from: 1, to: 3, sentBy: begin, .told("n3 is missed"))
    let story = try #require(Story(run.record))
    #expect(story.happened.first?.text == "F1 stops n3 permanently.")
    #expect(story.faults.map(\.ends_ns) == [10_000_000_000])
    #expect(!story.diagram.rows.contains { $0.note == "ends" })
    let band = try #require(FaultBand.all(in: run.record, story: story).first)
    #expect(band.kind == .down && band.lanes == [2] && band.to == nil && band.ends == 7_000)
  }

  @Test func `every lane of the largest cluster has a letter of its own`() {
    var run = ScriptedRun(servers: 256)
    for node in 1...256 { run.message(Int64(node), from: 257 - node, to: node, sentBy: 0) }
    let data = PageData(run.record, story: nil, diary: nil)
    #expect(data.lane.utf16.map { Int($0) - 48 } == Array(0..<256))
    #expect(data.sender.utf16.map { Int($0) - 48 } == (1...256).reversed())
  }

  @Test func `percentiles are nearest ranks of the operations that succeeded`() {
    var run = ScriptedRun(clients: 1)
    for latency in Int64(1)...201 {
      let read = run.ask(
        latency * 1_000, at: 4, Invocation(process: ProcessID(0), function: "read"))
      let result: Completion = latency > 200 ? .fail : .ok(.none)
      run.learn(latency * 1_001, at: 4, from: 1, sentBy: 0, read, result)
    }
    let cells = ["read", "200", "0", "1", "100 ms", "198 ms", "200 ms"]
    let html = PerformancePlots(run.record, faults: []).html
    #expect(html.contains(cells.map { "<td>\($0)</td>" }.joined()))
    #expect(html.contains(">1 ms</text>") && html.contains(">1 s</text>"))
  }

  @Test func `a long run lists the events before its violation, and no more`() {
    var run = ScriptedRun()
    let count = PageData.mostEvents + 500
    for number in 1...count { run.timer(Int64(number), at: 1, cause: UInt64(number - 1)) }
    let data = PageData(run.record, story: nil, diary: nil)
    #expect(data.first == 501 && data.time.count == PageData.mostEvents && data.violation == count)
    #expect(data.time[0] == 501_000 && data.cause[0] == 1)
  }
}
