import Determinism
import OrreryLinux
import OrreryPlatform
import Terminal

/// A kind of file that a command writes to a path of the user's choice, and the rule for what it may replace.
///
/// An output replaces or extends only an empty file, or one of its own kind. So a slip such as `--junit *.json5`, which
/// gives the first scenario to the option, loses nothing. Each option that names an output declares its kind, and is
/// checked before the command begins its work.
enum OutputKind: String {
  case junit = "a JUnit report"
  case sarif = "a SARIF report"
  case page = "an HTML report of Orrery"
  case picture = "an SVG picture of Orrery"
  case coverage = "an LCOV tracefile"
  case capture = "a packet capture"
  case bundle = "a bundle of a story"
  case results = "a results file"
  case baseline = "a list of known failures"
  case review = "a saved review"
  case capsule = "a capsule"
  case script = "a script of orrery study"
  /// People edit these, so only one that is still as `sealed` has returned it is replaced.
  case scenario = "an unedited scenario of this command"

  /// How much of a file is read to tell its kind; the header of a campaign may name a thousand scenarios.
  private static let mostBytes: Int = 1 << 20
  /// The security policy of Orrery's HTML pages, which tells them from those that people write.
  static let markOfPages: String =
    "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'"
  /// The backgrounds of Orrery's pictures, which do the same for those.
  private static let marksOfPictures: [String] = [
    #"<rect width="100%" height="100%" "#, #"style="background: #fff" class="chart""#,
  ]
  /// The first bytes of pcap in microseconds and in nanoseconds, and of pcapng.
  private static let captureMarks: [[UInt8]] = [
    [0xa1, 0xb2, 0xc3, 0xd4], [0xa1, 0xb2, 0x3c, 0x4d], [0x0a, 0x0d, 0x0d, 0x0a],
  ]

  private static let seal: String =
    "// Once you edit this file, Orrery will not replace it. Checksum: "

  /// Returns the text of a scenario with a last line that shows whether it has been edited.
  static func sealed(_ text: String) -> String {
    "\(text)\(seal)\(Digest(of: Array(text.utf8)).description.prefix(8))\n"
  }

  /// Refuses a path at which an output of this kind would destroy something.
  ///
  /// `text` is the output, if it is known already; a file that has that text loses nothing.
  func requireReplaceable(_ path: String, by text: String? = nil) throws(CommandFailure) {
    // The two differ where `..` follows a link or a missing folder.
    let places: [String] = [
      URL(fileURLWithPath: path).path, MachineLinks.resolved(MachinePath.absolute(path)),
    ]
    for place in places where !OutputFile.isStream(path) && MachinePath.isFile(place) {
      let head: [UInt8]? = Self.head(of: place)
      if let head, isOfKind(head) || text?.utf8.elementsEqual(head) == true { continue }
      let reason: String =
        head == nil ? "it cannot be read" : "it is there already, and is not \(rawValue)"
      throw CommandFailure(
        "\(Program.name): will not write \(path): \(reason)\n  name another file, or remove this one\n",
        code: .usage)
    }
  }

  private static func head(of path: String) -> [UInt8]? {
    let file: Descriptor = Descriptor(owning: open(path, O_RDONLY | O_CLOEXEC))
    var bytes: [UInt8] = Array(repeating: 0, count: mostBytes)
    let count: Int = withExtendedLifetime(file) { read(file.number, &bytes, mostBytes) }
    return count < 0 ? nil : Array(bytes.prefix(count))
  }

  private func isOfKind(_ head: [UInt8]) -> Bool {
    // A capture is no text, and the head may end within a character.
    let whole: String = (try? FileText.decode(head)) ?? String(decoding: head, as: UTF8.self)
    let text: Substring = whole.drop(while: \.isWhitespace)
    guard !text.isEmpty else { return true }
    let has = { (part: String) -> Bool in text.utf8.contains(part.utf8) }
    return switch self {
    case .junit: Self.root(ofMarkup: text).hasPrefix("testsuite")
    case .page: Self.root(ofMarkup: text) == "html" && has(Self.markOfPages)
    case .picture: Self.root(ofMarkup: text) == "svg" && Self.marksOfPictures.contains(where: has)
    case .sarif: text.hasPrefix("{") && text.contains(/"\$schema"\s*:\s*"[^"]*sarif/)
    case .coverage: text.hasPrefix("SF:") || text.hasPrefix("TN:")
    case .capture:
      Self.captureMarks.contains { head.starts(with: $0) || head.starts(with: $0.reversed()) }
    case .bundle: text.hasPrefix(#"{"kind":"story","#)
    case .results: ResultsFile.isBeginning(String(text.prefix { !$0.isNewline }))
    case .baseline: BaselineList.isBeginning(text)
    case .review: SavedReview.isBeginning(text)
    case .capsule: has("orrery") && text.contains(/\n\s*"?capsule"?\s*:\s*\{/)
    case .script: text.hasPrefix("# \(Program.name) study ")
    case .scenario:
      text
        == Self.sealed(
          String(text.prefix(upTo: text.firstRange(of: Self.seal)?.lowerBound ?? text.endIndex)))
    }
  }

  /// The name of the outermost element of XML or HTML, which a document type names too; empty for other text.
  private static func root(ofMarkup text: Substring) -> String {
    text.prefixMatch(of: /(?si)(?:<\?.*?\?>\s*|<!--.*?-->\s*)*<(?:!doctype\s+)?(\w+)/)?.1
      .lowercased() ?? ""
  }
}

extension ParsedArguments {
  /// The files that the given options name as outputs, each with its kind.
  var outputs: [(path: String, kind: OutputKind)] {
    command.options.compactMap { option in
      guard let kind = option.outputKind, case .text(let path)? = values[option.name] else {
        return nil
      }
      return (path, kind)
    }
  }
}
