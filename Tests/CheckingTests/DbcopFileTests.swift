import Determinism
import Histories
import Testing

@testable import CheckerAudit

/// dbcop's JSON and binary files mean what its text does.
struct DbcopFileTests {
  private static let binary: [UInt8] = DbcopFile.bytes(of: DbcopFile.sample)

  /// The transactions of `DbcopFile.sample`.
  private static let expected: [String] = [
    "0 ok [[:w 1 5] [:r 2 nil]]", "1 ok [[:r 1 5]]", "0 fail [[:w 2 6]]",
  ]

  private func transactions(in bytes: [UInt8]) throws -> [String] {
    let file = try HistoryReader.readFile(bytes)
    #expect(file.format == .dbcop && !file.hasRealTimeOrder)
    return file.history.operations.map { operation in
      let process = operation.invocation.process.number
      guard case .ok(let steps) = operation.completion else {
        return "\(process) fail \(operation.invocation.input)"
      }
      return "\(process) ok \(steps)"
    }
  }

  @Test func `failed events are left out, and 0 is the initial value`() throws {
    #expect(try transactions(in: Self.binary) == Self.expected)
  }

  @Test func `a carriage return is a number, and zeros are no store without a header`() throws {
    var bytes = DbcopFile.bytes(of: [[([(true, 13, .max, true)], true)]])
    bytes.replaceSubrange(0..<40, with: [UInt8](repeating: 0, count: 40))
    #expect(try transactions(in: bytes) == ["0 ok [[:w 13 18446744073709551615]]"])
  }

  @Test(arguments: [
    """
    {"params": {"id": 0}, "info": "", "data": [
      [{"events": [{"Write": {"variable": 1, "version": 5}}, {"Read": {"variable": 2, "version": null}}],
        "committed": true}, {"events": [{"Write": {"variable": 2, "version": 6}}], "committed": false}],
      [{"events": [{"Read": {"variable": 1, "version": 5}}], "committed": true}]]}
    """,
    """
    [[{"events": [["w", 1, 5], ["r", 2, 0]], "committed": true},
      {"events": [["w", 2, 6]], "committed": false}], [{"committed": true, "events": [["r", 1, 5]]}]]
    """,
    """
    {"data": [[
      {"events": [{"write": true, "variable": 1, "value": 5, "success": true},
                  {"write": false, "variable": 2, "value": 0, "success": true}], "success": true},
      {"events": [{"write": true, "variable": 2, "value": 6, "success": false}], "success": false}],
     [{"events": [{"write": false, "variable": 1, "value": 5, "success": true},
                  {"write": false, "variable": 2, "value": 0, "success": false}], "success": true}]]}
    """,
  ])
  func `each of the forms of JSON is read`(text: String) throws {
    #expect(try transactions(in: Array(text.utf8)) == Self.expected)
  }

  @Test(arguments: [
    (#"[[{"events": []}]]"#, #"1:3: an object with "committed""#),
    (#"[[{"events": [["x", 1, 1]], "committed": true}]]"#, "1:15: this event is neither"),
    (#"[[{"events": [["w", 1, null]], "committed": true}]]"#, "1:24: a version is a number"),
    (#"[[{"events": [], "committed": "yes"}]]"#, #"1:31: "committed" is true or false"#),
    (#"[[{"events": [["w", 1, 1], ["r", "1", 1]]}]]"#, "1:34: some variables are numbers"),
    (#"{"data": [1]}"#, "1:11: an array of transactions"),
  ])
  func `malformed JSON is refused at its place`(text: String, complaint: String) {
    let error = #expect(throws: HistoryError.self) { try HistoryReader.read(text) }
    #expect(error?.description.hasPrefix(complaint) == true, "\(error?.description ?? "")")
  }

  @Test func `a binary file that is cut off or goes on is refused`() {
    let cut = (16..<Self.binary.count).map { Array(Self.binary[..<$0]) }
    for bytes in cut + [Self.binary + [0]] {
      let error = #expect(throws: HistoryError.self) { try HistoryReader.read(bytes) }
      #expect(error?.message.contains("dbcop's is damaged at byte") == true, "\(bytes.count)")
    }
  }

  @Test(arguments: [
    (40, "bytes of text"), (110, "sessions"), (118, "transactions"), (126, "events"),
  ])
  func `a count beyond the file is refused at its place`(place: Int, things: String) {
    var bytes = Self.binary
    bytes.replaceSubrange(place..<place + 8, with: [UInt8](repeating: 0xFF, count: 8))
    let error = #expect(throws: HistoryError.self) { try HistoryReader.read(bytes) }
    #expect(error?.message.contains("byte \(place): \(UInt64.max) \(things) do not") == true)
  }
}
