import Determinism
import Histories
import Testing

/// Files with what people put around and between their events.
struct HandEditedFileTests {
  private static let samples: [(HistoryFormat, String)] = [
    (.edn, "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read}"),
    (
      .json,
      #"{"process":0,"type":"invoke","f":"read"}"# + "\n" + #"{"process":0,"type":"ok","f":"read"}"#
    ),
    (
      .json,
      #"[{"process":0,"type":"invoke","f":"read"},"# + "\n"
        + #"{"process":0,"type":"ok","f":"read"}]"#
    ),
    (.log, "0 :invoke :read nil\n0 :ok :read nil"), (.violin, "[1] call pop\n[1] return empty"),
    (.polylin, "# deque\npop_front -1 1 2"), (.fptlin, "# queue\n0 1 2 ENQ 4"),
    (.dbcop, "[x:=1]\n---"), (.awdit, "w 1 2\nr 1 2"), (.plume, "w(1,2,0,0)\nr(1,2,0,0)"),
  ]

  @Test(arguments: samples, ["# from the lab", "// from the lab", "; from the lab", "#lab"])
  func `comment lines are passed over`(sample: (HistoryFormat, String), comment: String) throws {
    let text = comment + "\n" + sample.1.replacing("\n", with: "\n\(comment)\n")
    let file = try HistoryReader.readFile(Array(text.utf8))
    #expect(file.format == sample.0)
    #expect(file.history.eventCount == 2)
    #expect(
      file.suggestedModel == (try HistoryReader.readFile(Array(sample.1.utf8)).suggestedModel))
  }

  @Test func `the tag of an event is no comment`() throws {
    let text = "#op {:process 0 :type :invoke :f :read}\n#a.b/op\n{:process 0 :type :ok :f :read}"
    #expect(try HistoryReader.read(text).eventCount == 2)
  }

  @Test(arguments: samples)
  func `lines may end in carriage returns`(sample: (HistoryFormat, String)) throws {
    #expect(
      try HistoryReader.read("# old\r" + sample.1.replacing("\n", with: "\r")).eventCount == 2)
  }

  @Test(arguments: samples.filter { $0.0 != .log })
  func `a Markdown fence is named`(sample: (HistoryFormat, String)) {
    let error = #expect(throws: HistoryError.self) {
      try HistoryReader.read("```text\n\(sample.1)\n```")
    }
    #expect(error?.message.contains("Markdown") == true)
  }

  @Test(arguments: [
    #"{"process":0,"type":"invoke","f":"read",}"#, #"{"process":0,"type":"invoke","f":"read"},"#,
    #"{"process":0,"type":"invoke","f":"write","value":[1, ]}"#,
  ])
  func `a trailing comma is named`(text: String) {
    let error = #expect(throws: HistoryError.self) { try HistoryReader.read(text) }
    #expect(error?.message.contains("trailing comma") == true)
  }

  @Test func `the values of Violin are any words, and only its header names the object`() throws {
    let text = "# @object atomic-stack\n# no queue\n[1] call push(0x7f.a, -2)\n[1] return # done"
    let file = try HistoryReader.readFile(Array(text.utf8))
    #expect(file.suggestedModel == "stack")
    #expect(file.history.operations[0].invocation.input == .list([.text("0x7f.a"), .integer(-2)]))
  }

  @Test func `columns far into a line count characters`() throws {
    let event =
      "{:process 0 :type :invoke :f :write :value \"\u{E4}\"} {:process 0 :type :ok :f :write} "
    let file = try HistoryReader.readFile(Array((";\n" + String(repeating: event, count: 20)).utf8))
    let place = EventLocator(try #require(file.places)).place(ofEvent: 38)
    #expect(place?.line == 2)
    #expect(place?.column == 19 * event.count + 1)
  }

  @Test func `a fault lasts from when the nemesis has acted until it heals`() throws {
    let nemesis = { (function: String) in "{:process :nemesis :type :info :f :\(function)}" }
    let read = "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read}"
    let text = [
      nemesis("kill"), read, nemesis("kill"), read, nemesis("start"), read, nemesis("pause"), read,
    ]
    #expect(try HistoryReader.readFile(Array(text.joined().utf8)).faultWindows == [2..<4, 6..<8])
  }

  @Test func `a history in UTF-16 is read, and refused for that reason without its mark`() throws {
    let text = "{:process 0 :type :invoke :f :write :value \"é\"}\r\n"
    let wide: [UInt8] = text.utf16.flatMap { [UInt8($0), 0] }
    #expect(
      try HistoryReader.read([0xff, 0xfe] + wide).operations == HistoryReader.read(text).operations)
    let error = #expect(throws: HistoryError.self) { try HistoryReader.read(wide) }
    #expect(error?.message == "the file is binary, or UTF-16 without a byte order mark")
  }

  @Test func `a day that the calendar lacks is not the same instant as a day of the next month`()
    throws
  {
    let value = { (day: String) in
      try HistoryReader.read("{:process 0 :type :invoke :f :write :value #inst \"\(day)\"}")
        .operations[0].invocation
    }
    #expect(try value("2026-02-30") != value("2026-03-02"))
    #expect(try value("2026-03-02T00:00Z") == value("2026-03-02"))
  }
}
