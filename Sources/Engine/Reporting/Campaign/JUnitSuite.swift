/// A `testsuite` as Jenkins's junit-10.xsd defines it, with counts that follow from its cases.
struct JUnitSuite {
  /// Something inside a case.
  struct Element {
    enum Kind: String {
      case failure, error, skipped
      case output = "system-out"
    }

    let kind: Kind
    let xml: String

    init(_ kind: Kind, type: String? = nil, message: String, text: String = "") {
      self.kind = kind
      guard kind != .output else {
        let lines = [type ?? "", message, text].filter { !$0.isEmpty }
        xml = "<system-out>\(escaped(lines.joined(separator: "\n")))</system-out>"
        return
      }
      let head =
        "<\(kind)\(type.map { " type=\"\(escaped($0))\"" } ?? "") message=\"\(escaped(message))\""
      xml = text.isEmpty ? "\(head)/>" : "\(head)>\(escaped(text))</\(kind)>"
    }
  }

  /// A `testcase`; one with nothing but output has passed.
  struct Case {
    let name: String
    let elements: [Element]
    /// Its `classname`, if that is not the name of its suite.
    var group: String?
  }

  let name: String
  let cases: [Case]
  var output: String?

  var xml: String {
    let head =
      "  <testsuite name=\"\(escaped(name))\" tests=\"\(cases.count)\" "
      + "failures=\"\(count(.failure))\" errors=\"\(count(.error))\" skipped=\"\(count(.skipped))\">"
    let tail = output.map { ["    \(Element(.output, message: $0).xml)"] } ?? []
    return ([head] + cases.flatMap(lines) + tail + ["  </testsuite>"]).joined(separator: "\n")
  }

  private func count(_ kind: Element.Kind) -> Int {
    cases.count { $0.elements.contains { $0.kind == kind } }
  }

  private func lines(of test: Case) -> [String] {
    let head =
      "    <testcase classname=\"\(escaped(test.group ?? name))\" name=\"\(escaped(test.name))\""
    guard !test.elements.isEmpty else { return [head + "/>"] }
    return [head + ">"] + test.elements.map { "      \($0.xml)" } + ["    </testcase>"]
  }
}

/// A text that is safe between quotes and between tags; in an attribute a line break would become a blank.
private func escaped(_ text: String) -> String {
  HTMLPage.escaped(text).replacing("\n", with: "&#10;")
}
