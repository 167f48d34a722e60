import Determinism
package import OrreryCapture
package import ProtocolKit
import Text

/// Reads the test cases of a JUnit report in one pass; from a file that is cut off, it reads the complete cases.
package struct JUnitReader {
  /// Further cases are not read, which bounds the size of a run's outcome.
  private static let mostTests: Int = 10_000
  /// So many bytes of an attribute are decoded and masked, and so many characters are kept.
  ///
  /// The first is far larger, so that the cut cannot split a secret in the part that is kept.
  private static let decodedBytes: Int = 8_000
  private static let keptCharacters: Int = 1_000
  private static let entities: [(name: String, text: String)] = [
    ("lt", "<"), ("gt", ">"), ("amp", "&"), ("quot", "\""), ("apos", "'"),
  ]

  private var rest: ArraySlice<UInt8>
  private let secrets: Secrets
  /// The cases that have been read, each with the name of the innermost `testsuite` around it.
  private var cases: [(result: TestResult, suite: String)] = []
  /// Whether the file is a report, with or without tests.
  package private(set) var isReport: Bool = false

  package init(_ bytes: [UInt8], hiding secrets: Secrets = Secrets()) {
    self.secrets = secrets
    rest = bytes[...]
    var open: TestResult?
    var suites: [String] = []
    while cases.count < Self.mostTests, take(through: "<") != nil {
      if rest.starts(with: "!--".utf8) || rest.starts(with: "![CDATA[".utf8) {
        _ = take(through: rest.starts(with: "!--".utf8) ? "-->" : "]]>")
        continue
      }
      guard let (name, attributes, isEmpty) = tag() else { return }
      let value = { (key: String) -> String in attributes.first { $0.key == key }?.value ?? "" }
      if ["testsuites", "testsuite", "testcase"].contains(name) { isReport = true }
      if name == "testsuite", !isEmpty { suites.append(value("name")) }
      if name == "/testsuite" { _ = suites.popLast() }
      if name == "testcase" {
        // GoogleTest and CTest mark a disabled test in this way alone.
        let hasRun: Bool = !["notrun", "disabled"].contains(value("status"))
        open = TestResult(
          value("name"), in: value("classname"), status: hasRun ? .passed : .skipped)
      } else if ["failure", "error", "skipped"].contains(name), open?.status != .failed {
        open?.status = name == "skipped" ? .skipped : .failed
        open?.message = value("message")
      }
      if name == "/testcase" || name == "testcase" && isEmpty, let test = open.take() {
        cases.append((test, suites.last ?? ""))
      }
    }
  }

  /// The cases in the order of the file.
  ///
  /// Where cases of different suites have the same class and name, as under `node --test`, the suite joins the class.
  package var tests: [TestResult] {
    var suites: SortedMap<String, [String]> = SortedMap()
    let key = { (result: TestResult) -> String in "\(result.group)\n\(result.name)" }
    for (result, suite) in cases where suites[key(result)]?.contains(suite) != true {
      suites[key(result), default: []].append(suite)
    }
    return cases.map { result, suite in
      guard suites[key(result)]?.count != 1 else { return result }
      let group: String = [result.group, suite].filter { !$0.isEmpty }.joined(separator: ".")
      return TestResult(result.name, in: group, status: result.status, message: result.message)
    }
  }

  /// Consumes the bytes through a mark, and returns those before it; without the mark it consumes all, and returns nil.
  private mutating func take(through mark: String) -> ArraySlice<UInt8>? {
    let end: Int? = rest.place(of: Array(mark.utf8))
    defer { rest = rest[(end.map { $0 + mark.utf8.count } ?? rest.endIndex)...] }
    return end.map { rest[..<$0] }
  }

  /// Consumes a tag after its `<`; nil if the file ends inside it.
  private mutating func tag()
    -> (name: String, attributes: [(key: String, value: String)], isEmpty: Bool)?
  {
    var (name, attributes): (String?, [(key: String, value: String)]) = (nil, [])
    while let end = rest.firstIndex(where: "\"'>".utf8.contains) {
      let (head, sign): (ArraySlice<UInt8>, UInt8) = (rest[..<end], rest[end])
      let isEmpty: Bool = head.last == UInt8(ascii: "/")
      let words: [String] = head.dropLast(isEmpty ? 1 : 0)
        .split { $0 <= 32 || $0 == UInt8(ascii: "=") }.map { String(decoding: $0, as: UTF8.self) }
      name = name ?? words.first
      rest = rest[(end + 1)...]
      guard sign != UInt8(ascii: ">") else { return (name ?? "", attributes, isEmpty) }
      guard let value = take(through: String(Unicode.Scalar(sign))) else { return nil }
      let (key, text): (String, String) = (
        words.last ?? "", Self.unescaped(value.prefix(Self.decodedBytes))
      )
      attributes.append(
        (key, key == "status" ? text : String(secrets.masking(text).prefix(Self.keptCharacters))))
    }
    return nil
  }

  private static func unescaped(_ bytes: ArraySlice<UInt8>) -> String {
    let parts: [String] = bytes.split(
      separator: UInt8(ascii: "&"), omittingEmptySubsequences: false
    )
    .map { String(decoding: $0, as: UTF8.self) }
    return parts.dropFirst().reduce(parts[0]) { text, part in
      guard let name = part.before(";"), let tail = part.after(";") else {
        return "\(text)&\(part)"
      }
      let code: UInt32? =
        name.following("#x").map { UInt32($0, radix: 16) }
        ?? name.following("#").flatMap { UInt32($0) }
      let meaning: String? =
        entities.first { $0.name == name }?.text
        ?? code.flatMap(Unicode.Scalar.init).map(String.init)
      return text + (meaning ?? "&\(name);") + tail
    }
  }
}
